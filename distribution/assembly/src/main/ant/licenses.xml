<?xml version="1.0" encoding="UTF-8"?>
<!--
  Copies the licence texts and notices that the shipped jars carry to licenses/ of the distribution, next to those that
  src/main/millrace/licenses provides. THIRD-PARTY.txt there refers to both kinds, and LicensesIT checks the result.

  Properties: "home" is the assembled distribution; "sources" holds jars that are read here but are not files of it.
-->
<project name="licenses" default="extract">
  <macrodef name="extract" description="Joins the matching entries of the matching jars into one file.">
    <attribute name="to"/>
    <attribute name="entries" default="META-INF/NOTICE(\.txt)?"/>
    <attribute name="jars" default="none"/>
    <attribute name="sourceJars" default="none"/>
    <sequential>
      <concat destfile="${home}/licenses/@{to}" encoding="UTF-8" outputencoding="UTF-8" fixlastline="yes" eol="lf">
        <restrict>
          <archives>
            <zips>
              <sort>
                <resources>
                  <fileset dir="${home}" includes="@{jars}"/>
                  <fileset dir="${sources}" includes="@{sourceJars}"/>
                </resources>
              </sort>
            </zips>
          </archives>
          <name regex="^(@{entries})$" xmlns="antlib:org.apache.tools.ant.types.resources.selectors"/>
        </restrict>
      </concat>
    </sequential>
  </macrodef>

  <macrodef name="extract-one" description="Copies one entry of one jar. Much faster on large jars: no listing.">
    <attribute name="to"/>
    <attribute name="entry"/>
    <attribute name="dir" default="${home}"/>
    <attribute name="jar"/>
    <sequential>
      <concat destfile="${home}/licenses/@{to}" binary="true">
        <javaresource name="@{entry}" parentFirst="false">
          <classpath><fileset dir="@{dir}" includes="@{jar}"/></classpath>
        </javaresource>
      </concat>
    </sequential>
  </macrodef>

  <target name="extract">
    <extract to="aws-sdk-LICENSE.txt" jars="lib/s3/sdk-core-*.jar lib/s3/third-party-*.jar" entries="META-INF/.*LICENSE.*"/>
    <extract to="aws-sdk-NOTICE.txt" jars="lib/s3/sdk-core-*.jar lib/s3/third-party-*.jar"/>
    <extract to="classgraph-LICENSE.txt" jars="lib/connect/classgraph-*.jar" entries="LICENSE.*"/>
    <extract to="commons-NOTICE.txt" jars="demo/lib/commons-*.jar lib/maven/commons-*.jar"/>
    <extract to="felix-NOTICE.txt" jars="lib/org.apache.felix.*.jar system/*/org.apache.felix.*.jar"/>
    <extract to="hk2-LICENSE.txt" jars="lib/connect/hk2-api-*.jar" entries="META-INF/(LICENSE|NOTICE).*"/>
    <extract to="httpcomponents-NOTICE.txt" jars="lib/maven/http*.jar lib/s3/httpc*.jar"/>
    <extract to="jackson-LICENSE.txt" jars="system/*/jackson-datatype-*.jar lib/jackson-dataformat-*.jar lib/connect/jackson-*.jar" entries="META-INF/LICENSE"/>
    <extract to="jackson-NOTICE.txt" jars="system/*/jackson-*.jar lib/jackson-dataformat-*.jar lib/connect/jackson-*.jar" sourceJars="jackson-*.jar"/>
    <extract to="jackson-core-parts-LICENSE.txt" jars="lib/jackson-core-*.jar" entries="META-INF/.*-LICENSE"/>
    <extract to="jakarta-LICENSE.txt" jars="lib/connect/jakarta.*.jar" entries="META-INF/(LICENSE|NOTICE).*"/>
    <extract to="javax-LICENSE.txt" jars="lib/connect/activation-*.jar lib/connect/javax.*.jar lib/connect/jaxb-*.jar" entries="META-INF/LICENSE.*"/>
    <extract to="jersey-LICENSE.txt" jars="lib/connect/jersey-common-*.jar lib/connect/jersey-server-*.jar" entries="META-INF/(LICENSE|NOTICE).*"/>
    <extract to="log4j-NOTICE.txt" jars="lib/connect/log4j-*.jar"/>
    <extract to="maven-NOTICE.txt" jars="lib/maven/maven-*.jar" sourceJars="maven-*.jar"/>
    <extract to="ongres-LICENSE.txt" jars="demo/lib/postgresql-*.jar" entries=".*/com.ongres.*/LICENSE"/>
    <extract to="osgi-NOTICE.txt" jars="system/*/org.osgi.*.jar"/>
    <extract to="plexus-utils-parts-LICENSE.txt" jars="lib/maven/plexus-utils-*.jar" entries="licenses/.+"/>
    <extract to="swagger-NOTICE.txt" jars="lib/connect/swagger-*.jar"/>

    <extract-one to="avro-NOTICE.txt" jar="system/*/millrace-schemas-*.jar" entry="META-INF/NOTICE"/>
    <extract-one to="checker-qual-LICENSE.txt" jar="lib/capture/checker-qual-*.jar" entry="META-INF/LICENSE.txt"/>
    <extract-one to="codemirror-LICENSE.txt" jar="system/*/millrace-console-*.jar" entry="page/lib/codemirror/LICENSE"/>
    <extract-one to="commons-net-NOTICE.txt" dir="${sources}" jar="kafka-clients-*.jar" entry="META-INF/NOTICE.txt"/>
    <extract-one to="felix-scr-LICENSE.txt" jar="system/*/org.apache.felix.scr-*.jar" entry="META-INF/LICENSE"/>
    <extract-one to="jakarta-rest-LICENSE.txt" jar="lib/capture/jakarta.ws.rs-api-*.jar" entry="META-INF/LICENSE.md"/>
    <extract-one to="jakarta-rest-NOTICE.txt" jar="lib/capture/jakarta.ws.rs-api-*.jar" entry="META-INF/NOTICE.md"/>
    <extract-one to="kafka-NOTICE.txt" jar="system/*/millrace-kafka-api-*.jar" entry="NOTICE"/>
    <extract-one to="kafka-clients-NOTICE.txt" dir="${sources}" jar="kafka-clients-*.jar" entry="NOTICE"/>
    <extract-one to="lit-html-LICENSE.txt" jar="system/*/millrace-console-*.jar" entry="page/lib/lit-html/LICENSE"/>
    <extract-one to="micrometer-NOTICE.txt" dir="${sources}" jar="micrometer-core-*.jar" entry="META-INF/NOTICE"/>
    <extract-one to="plexus-utils-NOTICE.txt" jar="lib/maven/plexus-utils-*.jar" entry="META-INF/NOTICE"/>
    <extract-one to="postgresql-jdbc-LICENSE.txt" jar="demo/lib/postgresql-*.jar" entry="META-INF/LICENSE"/>
    <extract-one to="slf4j-LICENSE.txt" jar="lib/slf4j-api-*.jar" entry="META-INF/LICENSE.txt"/>
    <extract-one to="uplot-LICENSE.txt" jar="system/*/millrace-console-*.jar" entry="page/lib/uplot/LICENSE"/>

    <!-- The other EPL libraries carry no text. Jakarta's has the EPL first and then its alternative, the GPL. -->
    <copy file="${home}/licenses/jakarta-rest-LICENSE.txt" tofile="${home}/licenses/EPL-2.0.txt" encoding="UTF-8"
          overwrite="true">
      <filterchain>
        <tokenfilter>
          <filetokenizer/>
          <replaceregex pattern="(---\s+)?##\s+The GNU General Public License.*" replace="" flags="s"/>
        </tokenfilter>
      </filterchain>
    </copy>
  </target>
</project>
