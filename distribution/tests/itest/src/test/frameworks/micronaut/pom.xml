<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.micronaut.platform</groupId><artifactId>micronaut-parent</artifactId><version>4.10.8</version><relativePath/></parent>
  <groupId>sample</groupId><artifactId>micronaut</artifactId><version>1.0</version>
  <properties>
    <jdk.version>21</jdk.version>
    <release.version>21</release.version>
    <exec.mainClass>sample.Totals</exec.mainClass>
  </properties>
  <dependencies>
    <dependency><groupId>io.micronaut.kafka</groupId><artifactId>micronaut-kafka-streams</artifactId></dependency>
    <dependency><groupId>io.micronaut</groupId><artifactId>micronaut-http-server-netty</artifactId></dependency>
    <dependency><groupId>io.micronaut</groupId><artifactId>micronaut-jackson-databind</artifactId></dependency>
    <dependency><groupId>io.micronaut</groupId><artifactId>micronaut-management</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin><groupId>io.micronaut.maven</groupId><artifactId>micronaut-maven-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
