<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.millrace</groupId><artifactId>millrace</artifactId><version>0.1.0-SNAPSHOT</version></parent>
  <artifactId>millrace-broker-bundle</artifactId>
  <packaging>pom</packaging>
  <name>Millrace broker modules</name>
  <!-- Three modules, one bundle: the server module packages the classes of the other two. -->
  <modules>
    <module>storage</module>
    <module>quorum</module>
    <module>server</module>
  </modules>
  <dependencies>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-api</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.wire.version}</version></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer</artifactId><version>${jazzer.version}</version><scope>test</scope></dependency>
  </dependencies>
  <profiles>
    <!-- Shared as sources rather than as a test jar, which the quick build would have to compile. -->
    <profile>
      <id>test-fixtures</id>
      <activation>
        <file><exists>${basedir}/src/test/java</exists></file>
        <property><name>!quick</name></property>
      </activation>
      <build>
        <testResources>
          <testResource><directory>src/test/resources</directory></testResource>
          <testResource><directory>../src/test-fixtures/resources</directory></testResource>
        </testResources>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId><artifactId>build-helper-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>test-fixtures</id><goals><goal>add-test-source</goal></goals>
                <configuration><sources><source>${project.parent.basedir}/src/test-fixtures/java</source></sources></configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- ./mvnw -q -Pbenchmarks -pl broker-bundle/storage -am test-compile exec:exec@benchmarks -Dbench=Validation -->
    <profile>
      <id>benchmarks</id>
      <dependencies>
        <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version><scope>test</scope></dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin><groupId>org.codehaus.mojo</groupId><artifactId>build-helper-maven-plugin</artifactId></plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <id>default-testCompile</id>
                <configuration>
                  <proc>full</proc>
                  <annotationProcessorPaths combine.children="append">
                    <path><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></path>
                  </annotationProcessorPaths>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
