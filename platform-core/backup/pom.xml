<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.millrace</groupId><artifactId>millrace-platform-core</artifactId><version>0.1.0-SNAPSHOT</version></parent>
  <artifactId>millrace-backup</artifactId>
  <name>Millrace library for backups</name>
  <description>Not a bundle: the kernel embeds it, and the CLI uses it.</description>
  <dependencies>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-api</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-kafka-api</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
