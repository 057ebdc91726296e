<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.millrace</groupId><artifactId>millrace-distribution</artifactId><version>0.1.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>millrace-itest</artifactId>
  <name>Millrace integration tests: the forked distribution, stock clients, a real PostgreSQL</name>
  <properties>
    <apicurio.version>2.6.13.Final</apicurio.version>
    <millrace.home>${project.basedir}/../../assembly/target/millrace</millrace.home>
  </properties>
  <dependencies>
    <!-- Only so that the distribution is assembled first. -->
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-assembly</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-postgres</artifactId><scope>test</scope></dependency>
    <!-- For using the broker's log store directly, without a node. -->
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-broker</artifactId><scope>test</scope></dependency>
    <!-- Only so that its libraries are available. They run in a separate process. -->
    <dependency>
      <groupId>io.millrace</groupId><artifactId>millrace-kafka-peer</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- The API bundle comes first on the class path, so clients in the test process have kafka.clients.version. -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.wire.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-plugin-testkit</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <!-- The API that the test plugins are compiled against. -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>connect-api</artifactId><version>${kafka.api.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-streams</artifactId><version>${kafka.api.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>osgi.core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.xerial</groupId><artifactId>sqlite-jdbc</artifactId><version>${sqlite-jdbc.version}</version><scope>test</scope></dependency>
    <!-- The tests' drivers for MariaDB and MySQL. They are not shipped. -->
    <dependency><groupId>org.mariadb.jdbc</groupId><artifactId>mariadb-java-client</artifactId><version>3.5.11</version><scope>test</scope></dependency>
    <dependency><groupId>com.mysql</groupId><artifactId>mysql-connector-j</artifactId><version>26.10.0</version><scope>test</scope></dependency>
    <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers-postgresql</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- Unmodified Kafka Connect plugins to install, as published by their vendors. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>plugins</id>
            <phase>process-test-resources</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <artifactItems>
                <artifactItem><groupId>org.apache.kafka</groupId><artifactId>connect-file</artifactId><version>${kafka.api.version}</version></artifactItem>
                <artifactItem><groupId>org.apache.kafka</groupId><artifactId>connect-mirror</artifactId><version>${kafka.api.version}</version>
                  <outputDirectory>${project.build.directory}/plugins/connect-mirror</outputDirectory></artifactItem>
                <artifactItem><groupId>org.apache.kafka</groupId><artifactId>connect-mirror-client</artifactId><version>${kafka.api.version}</version>
                  <outputDirectory>${project.build.directory}/plugins/connect-mirror</outputDirectory></artifactItem>
                <artifactItem><groupId>com.github.jcustenborder.kafka.connect</groupId><artifactId>kafka-connect-transform-common</artifactId>
                  <version>0.1.0.14</version>
                  <outputDirectory>${project.build.directory}/plugins/kafka-connect-transform-common</outputDirectory></artifactItem>
                <artifactItem><groupId>com.github.jcustenborder.kafka.connect</groupId><artifactId>connect-utils</artifactId><version>0.3.148</version>
                  <outputDirectory>${project.build.directory}/plugins/kafka-connect-transform-common</outputDirectory></artifactItem>
                <artifactItem><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>33.8.0-jre</version>
                  <outputDirectory>${project.build.directory}/plugins/kafka-connect-transform-common</outputDirectory></artifactItem>
                <artifactItem><groupId>io.debezium</groupId><artifactId>debezium-connector-postgres</artifactId><version>${debezium.version}</version>
                  <classifier>plugin</classifier><type>tar.gz</type></artifactItem>
                <!-- Older than the bundled Debezium, because users keep the plugins that they have installed. -->
                <artifactItem><groupId>io.debezium</groupId><artifactId>debezium-connector-mysql</artifactId><version>3.6.1.Final</version>
                  <classifier>plugin</classifier><type>tar.gz</type></artifactItem>
                <artifactItem><groupId>io.debezium</groupId><artifactId>debezium-connector-mariadb</artifactId><version>3.6.1.Final</version></artifactItem>
                <artifactItem><groupId>org.mongodb.kafka</groupId><artifactId>mongo-kafka-connect</artifactId><version>2.0.1</version>
                  <classifier>all</classifier></artifactItem>
                <artifactItem><groupId>org.apache.kafka</groupId><artifactId>connect-test-plugins</artifactId><version>${kafka.api.version}</version></artifactItem>
                <!-- An Avro converter and its dependencies, as a directory of jars like those on a worker's plugin path. -->
                <artifactItem><groupId>io.apicurio</groupId><artifactId>apicurio-registry-utils-converter</artifactId><version>${apicurio.version}</version>
                  <outputDirectory>${project.build.directory}/plugins/apicurio-converter</outputDirectory></artifactItem>
                <artifactItem><groupId>io.apicurio</groupId><artifactId>apicurio-registry-serdes-avro-serde</artifactId><version>${apicurio.version}</version>
                  <outputDirectory>${project.build.directory}/plugins/apicurio-converter</outputDirectory></artifactItem>
                <artifactItem><groupId>io.apicurio</groupId><artifactId>apicurio-registry-serde-common</artifactId><version>${apicurio.version}</version>
                  <outputDirectory>${project.build.directory}/plugins/apicurio-converter</outputDirectory></artifactItem>
                <artifactItem><groupId>io.apicurio</groupId><artifactId>apicurio-registry-schema-resolver</artifactId><version>${apicurio.version}</version>
                  <outputDirectory>${project.build.directory}/plugins/apicurio-converter</outputDirectory></artifactItem>
                <artifactItem><groupId>io.apicurio</groupId><artifactId>apicurio-registry-client</artifactId><version>${apicurio.version}</version>
                  <outputDirectory>${project.build.directory}/plugins/apicurio-converter</outputDirectory></artifactItem>
                <artifactItem><groupId>io.apicurio</groupId><artifactId>apicurio-registry-common</artifactId><version>${apicurio.version}</version>
                  <outputDirectory>${project.build.directory}/plugins/apicurio-converter</outputDirectory></artifactItem>
                <artifactItem><groupId>io.apicurio</groupId><artifactId>apicurio-common-rest-client-jdk</artifactId><version>0.1.18.Final</version>
                  <outputDirectory>${project.build.directory}/plugins/apicurio-converter</outputDirectory></artifactItem>
                <artifactItem><groupId>io.apicurio</groupId><artifactId>apicurio-common-rest-client-common</artifactId><version>0.1.18.Final</version>
                  <outputDirectory>${project.build.directory}/plugins/apicurio-converter</outputDirectory></artifactItem>
                <artifactItem><groupId>org.apache.avro</groupId><artifactId>avro</artifactId><version>1.12.0</version>
                  <outputDirectory>${project.build.directory}/plugins/apicurio-converter</outputDirectory></artifactItem>
                <artifactItem><groupId>javax.ws.rs</groupId><artifactId>javax.ws.rs-api</artifactId><version>2.1.1</version>
                  <outputDirectory>${project.build.directory}/plugins/apicurio-converter</outputDirectory></artifactItem>
                <artifactItem><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId><version>2.17.2</version>
                  <outputDirectory>${project.build.directory}/plugins/apicurio-converter</outputDirectory></artifactItem>
                <artifactItem><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><version>2.17.2</version>
                  <outputDirectory>${project.build.directory}/plugins/apicurio-converter</outputDirectory></artifactItem>
                <artifactItem><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-annotations</artifactId><version>2.17.2</version>
                  <outputDirectory>${project.build.directory}/plugins/apicurio-converter</outputDirectory></artifactItem>
              </artifactItems>
              <outputDirectory>${project.build.directory}/plugins</outputDirectory>
              <stripVersion>true</stripVersion>
            </configuration>
          </execution>
          <execution>
            <!-- Old Kafka clients, which run in forked processes. -->
            <id>clients</id>
            <phase>process-test-resources</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <artifactItems>
                <artifactItem><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.wire.version}</version>
                  <destFileName>kafka-clients-newest.jar</destFileName></artifactItem>
                <artifactItem><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>3.9.1</version></artifactItem>
                <artifactItem><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>2.5.1</version></artifactItem>
              </artifactItems>
              <outputDirectory>${project.build.directory}/clients</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables><millrace.tiers>(${gate.tags}) | (${e2e.tags})</millrace.tiers></systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <failIfNoSpecifiedTests>true</failIfNoSpecifiedTests>
          <environmentVariables><MILLRACE_OPTS>${test.jvm}</MILLRACE_OPTS></environmentVariables>
          <systemPropertyVariables>
            <millrace.home>${millrace.home}</millrace.home>
            <kafka.peer.libs>${project.basedir}/../kafka-peer/target/libs</kafka.peer.libs>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <id>compat</id>
      <dependencies>
        <!-- Only so that Kafka's tests of groups finish first. Beside their three clusters, logins time out on two cores. -->
        <dependency>
          <groupId>io.millrace</groupId><artifactId>millrace-groups-compat</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
