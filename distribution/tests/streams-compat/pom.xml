<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.millrace</groupId><artifactId>millrace-distribution</artifactId><version>0.1.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>millrace-streams-compat</artifactId>
  <name>The tests of Apache Kafka Streams, run against Millrace's engine</name>
  <dependencies>
    <!-- Only so that the distribution is assembled first. -->
    <dependency>
      <groupId>io.millrace</groupId><artifactId>millrace-assembly</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-hosted</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-streams-test-utils</artifactId><version>${kafka.api.version}</version><scope>test</scope></dependency>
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
    <!-- Downloads Kafka's own tests and the libraries that they need. -->
    <profile>
      <id>compat</id>
      <activation><property><name>it.test</name></property></activation>
      <properties>
        <hamcrest.version>3.0</hamcrest.version>
        <mockito.version>5.25.0</mockito.version>
        <byte-buddy-agent.version>1.18.18</byte-buddy-agent.version>
        <objenesis.version>3.7</objenesis.version>
        <log4j.version>2.26.1</log4j.version>
      </properties>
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
                    <artifactItem><groupId>org.apache.kafka</groupId><artifactId>kafka-streams</artifactId><version>${kafka.api.version}</version><classifier>test</classifier></artifactItem>
                    <artifactItem><groupId>org.apache.kafka</groupId><artifactId>kafka-streams-test-utils</artifactId><version>${kafka.api.version}</version><classifier>test</classifier></artifactItem>
                    <artifactItem><groupId>org.apache.kafka</groupId><artifactId>kafka-streams-integration-tests</artifactId><version>${kafka.api.version}</version><classifier>test</classifier></artifactItem>
                    <artifactItem><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.api.version}</version><classifier>test</classifier></artifactItem>
                    <artifactItem><groupId>org.apache.kafka</groupId><artifactId>kafka-server-common</artifactId><version>${kafka.api.version}</version><classifier>test</classifier></artifactItem>
                    <artifactItem><groupId>org.apache.kafka</groupId><artifactId>kafka-server-common</artifactId><version>${kafka.api.version}</version></artifactItem>
                    <artifactItem><groupId>org.hamcrest</groupId><artifactId>hamcrest</artifactId><version>${hamcrest.version}</version></artifactItem>
                    <artifactItem><groupId>org.mockito</groupId><artifactId>mockito-core</artifactId><version>${mockito.version}</version></artifactItem>
                    <artifactItem><groupId>org.mockito</groupId><artifactId>mockito-junit-jupiter</artifactId><version>${mockito.version}</version></artifactItem>
                    <artifactItem><groupId>net.bytebuddy</groupId><artifactId>byte-buddy-agent</artifactId><version>${byte-buddy-agent.version}</version></artifactItem>
                    <artifactItem><groupId>org.objenesis</groupId><artifactId>objenesis</artifactId><version>${objenesis.version}</version></artifactItem>
                    <artifactItem><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-api</artifactId><version>${log4j.version}</version></artifactItem>
                    <artifactItem><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-core</artifactId><version>${log4j.version}</version></artifactItem>
                    <artifactItem><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-slf4j2-impl</artifactId><version>${log4j.version}</version></artifactItem>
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
