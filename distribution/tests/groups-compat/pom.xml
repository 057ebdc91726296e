<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.millrace</groupId><artifactId>millrace-distribution</artifactId><version>0.1.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>millrace-groups-compat</artifactId>
  <name>Apache Kafka's tests of groups, run against Millrace's nodes</name>
  <dependencies>
    <!-- Only so that the distribution is assembled first. -->
    <dependency>
      <groupId>io.millrace</groupId><artifactId>millrace-assembly</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.millrace</groupId><artifactId>millrace-kafka-peer</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
    </dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-streams</artifactId><version>${kafka.api.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.mockito</groupId><artifactId>mockito-core</artifactId><version>5.25.0</version><scope>test</scope></dependency>
    <dependency><groupId>org.hamcrest</groupId><artifactId>hamcrest</artifactId><version>3.0</version><scope>test</scope></dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId><artifactId>kafka-test-common-runtime</artifactId><version>${kafka.api.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId><artifactId>kafka-test-common-internal-api</artifactId><version>${kafka.api.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId><artifactId>kafka-test-common-util</artifactId><version>${kafka.api.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables><millrace.home>${project.basedir}/../../assembly/target/millrace</millrace.home></systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <!-- Downloads Kafka's own tests. -->
    <profile>
      <id>compat</id>
      <activation><property><name>it.test</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>kafka-tests</id>
                <phase>process-test-resources</phase>
                <goals><goal>copy</goal></goals>
                <configuration>
                  <artifactItems>
                    <artifactItem><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.api.version}</version><classifier>test</classifier></artifactItem>
                    <artifactItem><groupId>org.apache.kafka</groupId><artifactId>kafka-clients-integration-tests</artifactId><version>${kafka.api.version}</version><classifier>test</classifier></artifactItem>
                    <artifactItem><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>${kafka.api.version}</version><classifier>test</classifier></artifactItem>
                    <artifactItem><groupId>org.apache.kafka</groupId><artifactId>kafka-server</artifactId><version>${kafka.api.version}</version><classifier>test</classifier></artifactItem>
                    <artifactItem><groupId>org.apache.kafka</groupId><artifactId>kafka-server-common</artifactId><version>${kafka.api.version}</version><classifier>test</classifier></artifactItem>
                    <artifactItem><groupId>org.apache.kafka</groupId><artifactId>kafka-group-coordinator</artifactId><version>${kafka.api.version}</version><classifier>test</classifier></artifactItem>
                    <artifactItem><groupId>org.apache.kafka</groupId><artifactId>kafka-metadata</artifactId><version>${kafka.api.version}</version><classifier>test</classifier></artifactItem>
                    <artifactItem><groupId>org.apache.kafka</groupId><artifactId>kafka-tools</artifactId><version>${kafka.api.version}</version><classifier>test</classifier></artifactItem>
                    <artifactItem><groupId>org.apache.kafka</groupId><artifactId>kafka-streams</artifactId><version>${kafka.api.version}</version><classifier>test</classifier></artifactItem>
                    <artifactItem><groupId>org.apache.kafka</groupId><artifactId>kafka-streams-integration-tests</artifactId><version>${kafka.api.version}</version><classifier>test</classifier></artifactItem>
                    <artifactItem><groupId>org.apache.kafka</groupId><artifactId>kafka-streams-test-utils</artifactId><version>${kafka.api.version}</version></artifactItem>
                    <!-- One of the tests uses its assertions. -->
                    <artifactItem><groupId>junit</groupId><artifactId>junit</artifactId><version>4.13.2</version></artifactItem>
                  </artifactItems>
                  <outputDirectory>${project.build.directory}/kafka-tests</outputDirectory>
                  <!-- A new version replaces the old file. -->
                  <stripVersion>true</stripVersion>
                  <overWriteReleases>true</overWriteReleases>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
