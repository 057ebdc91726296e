<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.millrace</groupId><artifactId>millrace-distribution</artifactId><version>0.1.0-SNAPSHOT</version></parent>
  <artifactId>millrace-plugin-testkit</artifactId>
  <name>Millrace test kit for plugin authors</name>
  <dependencies>
    <!-- The version that plugins run against. It must match src/main/dev/pom.xml, which plugin authors get. -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.clients.version}</version></dependency>
  </dependencies>
</project>
