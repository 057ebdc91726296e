<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.millrace</groupId>
  <artifactId>millrace</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Millrace</name>
  <description>Event streaming in one process: a Kafka-protocol broker, connectors and stream jobs, hot-swappable.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <modules>
    <module>platform-core</module>
    <module>broker-bundle</module>
    <module>connect-bundles</module>
    <module>streams-bundle</module>
    <module>distribution</module>
  </modules>

  <properties>
    <skipTests>false</skipTests>
    <!-- To run a single integration test: -DskipUnitTests -Dit.test=NAME. -->
    <skipUnitTests>${skipTests}</skipUnitTests>
    <!-- Lets the build pass modules that lack the named test. distribution/tests/itest still fails on an unknown name. -->
    <failsafe.failIfNoSpecifiedTests>false</failsafe.failIfNoSpecifiedTests>
    <test.jvm>-XX:-UsePerfData</test.jvm>
    <!-- The two tiers of CI. The gate runs every test that is in neither the e2e tier nor a named suite. -->
    <gate.tags>!e2e &amp; !faults &amp; !compat &amp; !timing &amp; !search</gate.tags>
    <e2e.tags>e2e &amp; !timing</e2e.tags>
    <test.suite/>
    <test.tags>${gate.tags}</test.tags>
    <unit.tags>${test.tags}</unit.tags>
    <integration.tags>${test.tags}</integration.tags>
    <test.options/>
    <format>check</format>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-21T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>

    <!-- The version of Kafka Connect and Kafka Streams for plugins and jobs. Stored connectors may require it of a converter. -->
    <kafka.api.version>4.3.1</kafka.api.version>
    <!-- The client that they and the node use. Before 4.3.2, a consumer can fail when it loses its brokers (KAFKA-20312). -->
    <kafka.clients.version>4.3.2</kafka.clients.version>
    <!-- The version that Kafka Streams is built with. -->
    <rocksdb.version>10.1.3</rocksdb.version>
    <!-- The broker's private wire codecs. -->
    <kafka.wire.version>4.4.0</kafka.wire.version>
    <!-- Newer than the versions that kafka-clients declares, which have known denial-of-service vulnerabilities. -->
    <lz4.version>1.17.1</lz4.version>
    <snappy.version>1.1.10.13</snappy.version>
    <jose4j.version>0.9.7</jose4j.version>
    <re2j.version>1.9</re2j.version>
    <hash4j.version>0.32.0</hash4j.version>
    <yammer-metrics.version>2.2.0</yammer-metrics.version>
    <zstd.version>1.6.0-3</zstd.version>
    <!-- 3.8 changes a released default; see CONTRIBUTING.md. -->
    <debezium.version>3.7.1.Final</debezium.version>
    <postgresql.version>42.7.15</postgresql.version>
    <!-- Only for tests: users install the drivers of their databases. -->
    <sqlite-jdbc.version>3.55.0.0</sqlite-jdbc.version>
    <!-- A later major version would not open an existing demo's data directory. -->
    <embedded-postgres.version>18.7.0</embedded-postgres.version>
    <jackson.version>2.23.1</jackson.version>
    <jackson.annotations.version>2.23</jackson.annotations.version>
    <antlr.version>4.13.2</antlr.version>
    <jline.version>4.7.1</jline.version>
    <picocli.version>4.7.7</picocli.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <felix.framework.version>8.1.0</felix.framework.version>
    <felix.scr.version>2.3.0</felix.scr.version>
    <osgi.core.version>8.0.0</osgi.core.version>
    <osgi.bundle.annotations.version>2.0.0</osgi.bundle.annotations.version>
    <osgi.versioning.annotations.version>1.1.2</osgi.versioning.annotations.version>
    <bnd.version>7.5.0</bnd.version>
    <junit.version>6.1.3</junit.version>
    <jmh.version>1.37</jmh.version>
    <!-- The version that connect-runtime declares. -->
    <maven.artifact.version>3.9.15</maven.artifact.version>
    <!-- Newer than the version that Maven's libraries declare: 3.6.0 has CVE-2025-67030. -->
    <plexus-utils.version>3.8.0</plexus-utils.version>
    <jazzer.version>0.30.0</jazzer.version>
    <archunit.version>1.5.1</archunit.version>
    <assertj.version>3.27.7</assertj.version>
    <micrometer.version>1.18.1</micrometer.version>
    <!-- The version that Micrometer is built with. -->
    <prometheus.version>1.10.0</prometheus.version>
    <errorprone.version>2.54.0</errorprone.version>
    <spotless.version>3.12.0</spotless.version>
    <palantir-java-format.version>2.103.0</palantir-java-format.version>
    <testcontainers.version>2.0.5</testcontainers.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.millrace</groupId><artifactId>millrace-api</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>millrace-kafka-api</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>millrace-table</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>millrace-admin</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>millrace-backup</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>millrace-kernel</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>millrace-console</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>millrace-caller</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>millrace-proxy</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>millrace-schemas</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>millrace-broker-storage</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>millrace-broker-quorum</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>millrace-broker</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>millrace-remote</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>millrace-connect</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>millrace-jdbc</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>millrace-database</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>millrace-copy</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>millrace-cdc</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>millrace-streams</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>millrace-hosted</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>millrace-launcher</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>millrace-cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>millrace-maven</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>millrace-postgres</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>millrace-order-stats</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>millrace-demo</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>${lz4.version}</version></dependency>
      <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><version>${snappy.version}</version></dependency>
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>${re2j.version}</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd.version}</version></dependency>
      <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-annotations</artifactId><version>${jackson.annotations.version}</version></dependency>
      <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId><version>${jackson.version}</version></dependency>
      <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><version>${jackson.version}</version></dependency>
      <dependency><groupId>com.fasterxml.jackson.datatype</groupId><artifactId>jackson-datatype-jdk8</artifactId><version>${jackson.version}</version></dependency>
      <dependency><groupId>com.fasterxml.jackson.datatype</groupId><artifactId>jackson-datatype-jsr310</artifactId><version>${jackson.version}</version></dependency>
      <dependency><groupId>com.fasterxml.jackson.module</groupId><artifactId>jackson-module-blackbird</artifactId><version>${jackson.version}</version></dependency>
      <dependency>
        <groupId>org.codehaus.plexus</groupId><artifactId>plexus-utils</artifactId>
        <version>${plexus-utils.version}</version>
      </dependency>
      <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><version>${postgresql.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-core</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.framework</artifactId><version>${felix.framework.version}</version></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>osgi.core</artifactId><version>${osgi.core.version}</version><scope>provided</scope></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.annotation.bundle</artifactId><version>${osgi.bundle.annotations.version}</version><scope>provided</scope></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.annotation.versioning</artifactId><version>${osgi.versioning.annotations.version}</version><scope>provided</scope></dependency>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version><scope>test</scope></dependency>
      <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers-postgresql</artifactId><version>${testcontainers.version}</version><scope>test</scope></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-enforcer-plugin</artifactId><version>3.8.0</version>
        <inherited>false</inherited>
        <executions>
          <execution>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                  <message>Millrace needs Maven 3.10 or later; run ./mvnw, which downloads it</message>
                </requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-assembly-plugin</artifactId><version>3.8.0</version></plugin>
        <!-- With exportAntProperties, 3.2.0 logs a warning for every Maven property in every module. -->
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId><version>3.1.0</version></plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>build-helper-maven-plugin</artifactId><version>3.9.1</version></plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version>
          <configuration>
            <showWarnings>true</showWarnings>
            <proc>none</proc>
            <compilerArgs>
              <arg>-Xlint:all,-processing,-serial,-classfile,-requires-automatic,-this-escape,-options,-exports</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId><version>3.7.0</version>
          <configuration>
            <skipTests>${skipUnitTests}</skipTests>
            <trimStackTrace>false</trimStackTrace>
            <argLine>--sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED ${test.jvm} ${test.options}</argLine>
            <groups>${unit.tags}</groups>
            <systemPropertyVariables>
              <millrace.root>${maven.multiModuleProjectDirectory}</millrace.root>
              <millrace.suite>${test.suite}</millrace.suite>
            </systemPropertyVariables>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId><version>3.7.0</version>
          <configuration>
            <trimStackTrace>false</trimStackTrace>
            <argLine>--sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED ${test.jvm} ${test.options}</argLine>
            <groups>${integration.tags}</groups>
            <systemPropertyVariables>
              <millrace.root>${maven.multiModuleProjectDirectory}</millrace.root>
              <millrace.suite>${test.suite}</millrace.suite>
            </systemPropertyVariables>
          </configuration>
          <executions>
            <execution><goals><goal>integration-test</goal><goal>verify</goal></goals></execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version>
        </plugin>
        <plugin>
          <!-- A module becomes a bundle by declaring this plugin. Module-specific instructions go into its bnd.bnd. -->
          <groupId>biz.aQute.bnd</groupId><artifactId>bnd-maven-plugin</artifactId><version>${bnd.version}</version>
          <extensions>true</extensions>
          <executions>
            <execution>
              <id>jar</id>
              <goals><goal>jar</goal></goals>
              <configuration>
                <bnd><![CDATA[
-noextraheaders: true
-reproducible: true
-snapshot: SNAPSHOT
]]></bnd>
              </configuration>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
  <profiles>
    <!-- If Maven runs on an older Java (mvnw avoids that), find a JDK 25 for compiling and testing. -->
    <profile>
      <id>toolchain</id>
      <activation><jdk>(,25)</jdk></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-toolchains-plugin</artifactId><version>3.3.0</version>
            <executions>
              <execution>
                <goals><goal>select-jdk-toolchain</goal></goals>
                <configuration><version>[25,)</version></configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>lint</id>
      <activation><property><name>!skipLint</name></property></activation>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <annotationProcessorPaths>
                  <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
                </annotationProcessorPaths>
                <compilerArgs combine.children="append">
                  <!-- Error Prone needs javac's internals. These flags apply to a forked javac; .mvn/jvm.config has them for javac inside Maven. -->
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
                  <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
                  <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>-Xplugin:ErrorProne -XepDisableAllWarnings -XepExcludedPaths:.*/(?:${lint.older}) ${lint.checks}</arg>
                </compilerArgs>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <!-- Files that predate the linter are excluded from it. -->
                <id>lint</id>
                <phase>initialize</phase>
                <goals><goal>run</goal></goals>
                <configuration>
                  <exportAntProperties>true</exportAntProperties>
                  <target>
                    <loadfile property="lint.older" srcFile="${maven.multiModuleProjectDirectory}/.mvn/lint/older-files.txt">
                      <filterchain><prefixlines prefix="|"/><striplinebreaks/><tokenfilter><replaceregex pattern="^\|" replace=""/></tokenfilter></filterchain>
                    </loadfile>
                    <loadresource property="format.excluded">
                      <concat>
                        <fileset dir="${maven.multiModuleProjectDirectory}/.mvn/lint" includes="older-files.txt,unformatted-files.txt"/>
                      </concat>
                      <filterchain>
                        <tokenfilter><replaceregex pattern="^.*?/src/" replace="src/"/></tokenfilter>
                        <suffixlines suffix=","/><striplinebreaks/>
                      </filterchain>
                    </loadresource>
                    <loadfile property="lint.checks" srcFile="${maven.multiModuleProjectDirectory}/.mvn/lint/checks.txt">
                      <filterchain><prefixlines prefix="-Xep:"/><suffixlines suffix=":ERROR "/><striplinebreaks/></filterchain>
                    </loadfile>
                    <!-- Classes of a build without the linter would count as up to date. -->
                    <delete quiet="true">
                      <fileset dir="${project.build.directory}" includes="classes/**/*.class,test-classes/**/*.class" erroronmissingdir="false">
                        <depend targetdir="${project.build.directory}"><mapper type="merge" to="linted"/></depend>
                      </fileset>
                    </delete>
                  </target>
                </configuration>
              </execution>
              <execution>
                <id>linted</id>
                <phase>process-test-classes</phase>
                <goals><goal>run</goal></goals>
                <configuration><target><touch file="${project.build.directory}/linted"/></target></configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <!-- To format: ./mvnw compile -Dformat=apply -->
            <groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId><version>${spotless.version}</version>
            <configuration>
              <java>
                <includes><include>src/*/java/**/*.java</include></includes>
                <excludes><exclude>${format.excluded}</exclude></excludes>
                <palantirJavaFormat><version>${palantir-java-format.version}</version></palantirJavaFormat>
              </java>
            </configuration>
            <executions>
              <execution><id>format</id><phase>process-sources</phase><goals><goal>${format}</goal></goals></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- The profile that ./millrace uses, together with -DskipLint: no tests, no archive, no startup recording. -->
    <profile>
      <id>quick</id>
      <activation><property><name>quick</name></property></activation>
      <properties>
        <maven.test.skip>true</maven.test.skip>
        <assembly.skipAssembly>true</assembly.skipAssembly>
      </properties>
    </profile>
    <profile>
      <id>tests</id>
      <activation>
        <file><exists>${basedir}/src/test/java</exists></file>
        <property><name>!quick</name></property>
      </activation>
      <dependencies>
        <dependency><groupId>io.millrace</groupId><artifactId>millrace-test-support</artifactId><version>${project.version}</version><scope>test</scope></dependency>
      </dependencies>
    </profile>
    <!-- Most tests and their nodes run too briefly for the C2 compiler to pay off. A test that is run by name may be a benchmark, so it gets the default JVM. -->
    <profile>
      <id>whole-build</id>
      <activation><property><name>!it.test</name></property></activation>
      <properties><test.jvm>-XX:-UsePerfData -XX:TieredStopAtLevel=1</test.jvm></properties>
    </profile>
    <profile>
      <id>e2e</id>
      <properties><test.suite>e2e</test.suite><test.tags>${e2e.tags}</test.tags></properties>
    </profile>
    <!-- The named suites; CONTRIBUTING.md describes them. -->
    <profile>
      <id>faults</id>
      <properties><test.suite>faults</test.suite><test.tags>faults</test.tags></properties>
    </profile>
    <profile>
      <id>compat</id>
      <properties><test.suite>compat</test.suite><test.tags>compat</test.tags></properties>
    </profile>
    <profile>
      <id>timing</id>
      <properties>
        <test.suite>timing</test.suite>
        <test.tags>timing</test.tags>
        <test.jvm>-XX:-UsePerfData</test.jvm>
        <test.options>-Djunit.jupiter.execution.parallel.enabled=false</test.options>
      </properties>
    </profile>
    <profile>
      <id>search</id>
      <properties>
        <test.suite>search</test.suite>
        <test.tags>search | (seeded &amp; !faults &amp; !compat &amp; !timing)</test.tags>
        <!-- Simulating thousands of clusters takes long enough for C2 to pay off. -->
        <test.jvm>-XX:-UsePerfData</test.jvm>
        <test.options>-Dseeds.factor=10 -Dmillrace.fuzz.seconds=15</test.options>
      </properties>
    </profile>
    <!-- A test that is selected by name runs regardless of its suite. -->
    <profile>
      <id>named-test</id>
      <activation><property><name>test</name></property></activation>
      <properties><unit.tags>any() | none()</unit.tags><test.jvm>-XX:-UsePerfData</test.jvm></properties>
    </profile>
    <profile>
      <id>named-integration-test</id>
      <activation><property><name>it.test</name></property></activation>
      <properties><integration.tags>any() | none()</integration.tags></properties>
    </profile>
    <!-- JMH benchmarks are in src/jmh/java of the module that they measure. -->
    <profile>
      <id>benchmarks</id>
      <properties><bench>.*</bench></properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.codehaus.mojo</groupId><artifactId>build-helper-maven-plugin</artifactId>
              <executions>
                <execution>
                  <id>benchmarks</id><goals><goal>add-test-source</goal></goals>
                  <configuration><sources><source>src/jmh/java</source></sources></configuration>
                </execution>
              </executions>
            </plugin>
            <plugin>
              <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.8.1</version>
              <executions>
                <execution>
                  <id>benchmarks</id><goals><goal>exec</goal></goals>
                  <configuration>
                    <!-- Modules without benchmarks are only built as dependencies. -->
                    <skip>true</skip>
                    <executable>${java.home}/bin/java</executable>
                    <classpathScope>test</classpathScope>
                    <arguments>
                      <argument>--enable-native-access=ALL-UNNAMED</argument>
                      <argument>--sun-misc-unsafe-memory-access=allow</argument>
                      <argument>-classpath</argument><classpath/>
                      <argument>org.openjdk.jmh.Main</argument><argument>${bench}</argument>
                    </arguments>
                  </configuration>
                </execution>
              </executions>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
  </profiles>
</project>
