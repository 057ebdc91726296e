<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.millrace</groupId><artifactId>millrace-connect-bundles</artifactId><version>0.1.0-SNAPSHOT</version></parent>
  <artifactId>millrace-copy</artifactId>
  <name>Millrace database copy</name>
  <description>Not a bundle: the CDC plugin packs it.</description>
  <dependencies>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-database</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-api</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-kafka-api</artifactId></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>osgi.core</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId></dependency>
    <dependency>
      <groupId>io.debezium</groupId><artifactId>mysql-binlog-connector-java</artifactId><version>0.41.5</version>
      <exclusions><exclusion><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-postgres</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
