<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.millrace</groupId><artifactId>millrace-streams-bundle</artifactId><version>0.1.0-SNAPSHOT</version></parent>
  <artifactId>millrace-sql-grammar</artifactId>
  <name>Millrace SQL grammar</name>
  <dependencies>
    <dependency><groupId>org.antlr</groupId><artifactId>antlr4-runtime</artifactId><version>${antlr.version}</version></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.antlr</groupId><artifactId>antlr4-maven-plugin</artifactId><version>${antlr.version}</version>
        <configuration>
          <listener>false</listener>
          <treatWarningsAsErrors>true</treatWarningsAsErrors>
        </configuration>
        <executions><execution><goals><goal>antlr4</goal></goals></execution></executions>
      </plugin>
      <plugin>
        <!-- Generated code is not linted. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
        <configuration><compilerArgs combine.self="override"><arg>-nowarn</arg></compilerArgs></configuration>
      </plugin>
    </plugins>
  </build>
</project>
