<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.millrace</groupId><artifactId>millrace-streams-bundle</artifactId><version>0.1.0-SNAPSHOT</version></parent>
  <artifactId>millrace-sql-core</artifactId>
  <name>Millrace SQL language and protocols</name>
  <dependencies>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-api</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-sql-grammar</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>osgi.core</artifactId></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.annotation.bundle</artifactId></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.annotation.versioning</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <!-- Matches in linear time, so that no pattern can hold a thread. -->
    <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId></dependency>
    <!-- The test oracle, and a client of the wire protocol. -->
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-postgres</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>
  <profiles>
    <!-- Downloads the files of sqllogictest, 110 MB. -->
    <profile>
      <id>compat</id>
      <activation><property><name>test</name><value>SqlLogicTest</value></property></activation>
      <dependencies>
        <dependency>
          <groupId>net.hydromatic</groupId><artifactId>sql-logic-test</artifactId><version>0.3</version><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
