<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.millrace</groupId><artifactId>millrace-distribution</artifactId><version>0.1.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>millrace-cli</artifactId>
  <name>Millrace command line</name>
  <dependencies>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-launcher</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-admin</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-backup</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <!-- Only its streaming parser is used, which depends only on jackson-core. -->
    <dependency>
      <groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-csv</artifactId><version>${jackson.version}</version>
      <exclusions><exclusion><groupId>com.fasterxml.jackson.core</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- Provided by the Kafka bundle, which bin/millrace puts on the class path of commands but never of a node. -->
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-kafka-api</artifactId><scope>provided</scope></dependency>
    <!-- Provided in lib/sql, which bin/millrace puts on the class path of `millrace sql` only. -->
    <dependency><groupId>org.jline</groupId><artifactId>jline</artifactId><version>${jline.version}</version><scope>provided</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest><addDefaultImplementationEntries>true</addDefaultImplementationEntries></manifest>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
