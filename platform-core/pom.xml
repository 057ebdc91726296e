<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.millrace</groupId><artifactId>millrace</artifactId><version>0.1.0-SNAPSHOT</version></parent>
  <artifactId>millrace-platform-core</artifactId>
  <packaging>pom</packaging>
  <name>Millrace platform core</name>
  <modules>
    <module>test-support</module>
    <module>api</module>
    <module>kafka-api</module>
    <module>table</module>
    <module>admin</module>
    <module>backup</module>
    <module>s3</module>
    <module>kernel</module>
    <module>remote</module>
    <module>schemas</module>
    <module>caller</module>
    <module>proxy</module>
    <module>console</module>
  </modules>
</project>
