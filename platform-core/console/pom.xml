<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.millrace</groupId><artifactId>millrace-platform-core</artifactId><version>0.1.0-SNAPSHOT</version></parent>
  <artifactId>millrace-console</artifactId>
  <name>Millrace web console</name>
  <properties>
    <!-- The web console's libraries, unmodified: templates (BSD-3-Clause), charts (MIT) and the SQL editor (MIT). -->
    <lit.version>3.3.2</lit.version>
    <uplot.version>1.6.30</uplot.version>
    <codemirror.version>5.65.21</codemirror.version>
  </properties>
  <dependencies>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-api</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-kafka-api</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-admin</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>millrace-caller</artifactId></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>osgi.core</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>lit-html</artifactId><version>${lit.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><version>${uplot.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>codemirror</artifactId><version>${codemirror.version}</version><scope>provided</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin><groupId>biz.aQute.bnd</groupId><artifactId>bnd-maven-plugin</artifactId></plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>libraries</id>
            <phase>process-resources</phase>
            <goals><goal>unpack</goal></goals>
            <configuration>
              <outputDirectory>${project.build.directory}/libraries</outputDirectory>
              <artifactItems>
                <artifactItem><groupId>org.webjars.npm</groupId><artifactId>lit-html</artifactId><version>${lit.version}</version>
                  <includes>**/lit-html.js,**/directive.js,**/directive-helpers.js,**/async-directive.js,**/directives/keyed.js,**/directives/live.js,**/directives/ref.js,**/directives/repeat.js,**/LICENSE</includes>
                  <excludes>**/development/**,**/node/**</excludes></artifactItem>
                <artifactItem><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><version>${uplot.version}</version>
                  <includes>**/uPlot.esm.js,**/uPlot.min.css,**/LICENSE</includes></artifactItem>
                <artifactItem><groupId>org.webjars.npm</groupId><artifactId>codemirror</artifactId><version>${codemirror.version}</version>
                  <includes>**/lib/codemirror.*,**/mode/sql/sql.js,**/addon/hint/show-hint.*,**/addon/edit/matchbrackets.js,**/addon/display/placeholder.js,**/LICENSE</includes></artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
