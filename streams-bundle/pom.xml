<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.millrace</groupId><artifactId>millrace</artifactId><version>0.1.0-SNAPSHOT</version></parent>
  <artifactId>millrace-streams-bundle</artifactId>
  <packaging>pom</packaging>
  <name>Millrace stream processing</name>
  <modules>
    <module>engine</module>
    <module>kafka-streams</module>
    <module>sql-grammar</module>
    <module>sql-core</module>
    <module>sql</module>
  </modules>
</project>
