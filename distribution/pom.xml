<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.millrace</groupId><artifactId>millrace</artifactId><version>0.1.0-SNAPSHOT</version></parent>
  <artifactId>millrace-distribution</artifactId>
  <packaging>pom</packaging>
  <name>Millrace distribution</name>
  <modules>
    <module>command/launcher</module>
    <module>command/cli</module>
    <module>command/maven</module>
    <module>command/capture</module>
    <module>demo/postgres</module>
    <module>demo/order-stats</module>
    <module>demo/runner</module>
    <module>testkit</module>
    <module>assembly</module>
    <module>tests/kafka-peer</module>
    <module>tests/structure</module>
    <module>tests/streams-compat</module>
    <module>tests/groups-compat</module>
    <module>tests/itest</module>
    <module>tests/benchmarks</module>
  </modules>
</project>
