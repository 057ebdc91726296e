<configuration>
  <!-- Scanning and JMX are off to keep startup fast. The launcher sets millrace.data. -->
  <appender name="file" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>${millrace.data}/logs/millrace.log</file>
    <!-- While a cluster is unreachable, its clients would fill the file with warnings. -->
    <filter class="io.millrace.launcher.RepeatedWarnings"/>
    <rollingPolicy class="ch.qos.logback.core.rolling.FixedWindowRollingPolicy">
      <fileNamePattern>${millrace.data}/logs/millrace.%i.log</fileNamePattern>
      <maxIndex>5</maxIndex>
    </rollingPolicy>
    <triggeringPolicy class="ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy">
      <maxFileSize>20MB</maxFileSize>
    </triggeringPolicy>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level [%thread] %logger{30} - %msg%n</pattern>
    </encoder>
  </appender>
  <!-- The audit log. A sifting appender creates the file on first use, so an unsecured node has none. -->
  <appender name="audit" class="ch.qos.logback.classic.sift.SiftingAppender">
    <discriminator><key>log</key><defaultValue>audit</defaultValue></discriminator>
    <sift>
      <appender name="${log}" class="ch.qos.logback.core.rolling.RollingFileAppender">
        <file>${millrace.data}/logs/${log}.log</file>
        <rollingPolicy class="ch.qos.logback.core.rolling.FixedWindowRollingPolicy">
          <fileNamePattern>${millrace.data}/logs/${log}.%i.log</fileNamePattern>
          <maxIndex>10</maxIndex>
        </rollingPolicy>
        <triggeringPolicy class="ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy">
          <maxFileSize>20MB</maxFileSize>
        </triggeringPolicy>
        <encoder>
          <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %msg%n</pattern>
        </encoder>
      </appender>
    </sift>
  </appender>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <filter class="ch.qos.logback.classic.filter.ThresholdFilter"><level>WARN</level></filter>
    <encoder>
      <!-- Stack traces are in the file. -->
      <pattern>%level %logger{0}: %msg%n%nopex</pattern>
    </encoder>
  </appender>
  <!-- At INFO, every client logs its whole configuration. -->
  <logger name="org.apache.kafka" level="WARN"/>
  <!-- Logs every failed connection attempt. The component that needs the broker reports the outage once. -->
  <logger name="org.apache.kafka.clients.NetworkClient" additivity="false"><appender-ref ref="file"/></logger>
  <!-- Warns about retried batches, which are normal on Kafka when transactions follow each other closely. -->
  <logger name="org.apache.kafka.clients.producer.internals.Sender" level="ERROR"/>
  <!-- Debezium warns at the first start of every CDC connector. Task failures are reported separately. -->
  <logger name="io.debezium.connector.postgresql.PostgresConnectorTask" additivity="false"><appender-ref ref="file"/></logger>
  <!-- Warns about every change event after a start without a snapshot, until a snapshot is requested. -->
  <logger name="io.debezium.connector.postgresql.PostgresReadOnlyIncrementalSnapshotChangeEventSource" level="ERROR"/>
  <!-- Logs an error for a group that does not exist yet. -->
  <logger name="org.apache.kafka.clients.admin.internals.DescribeConsumerGroupsHandler" level="OFF"/>
  <!-- Warns whenever SQL polls for offsets that an open transaction holds. -->
  <logger name="org.apache.kafka.clients.admin.internals.ListConsumerGroupOffsetsHandler" additivity="false"><appender-ref ref="file"/></logger>
  <!-- Logs every attempt to join a group on an external Kafka cluster. The node reports the cause once. -->
  <logger name="io.millrace.remote.group.Coordinator" level="OFF"/>
  <!-- Kafka Streams logs normal state restoration after a crash as errors. Job failures are reported separately. -->
  <logger name="org.apache.kafka.streams.StreamsConfig" level="ERROR"/>
  <logger name="org.apache.kafka.streams.processor.internals.TaskManager" level="OFF"/>
  <logger name="org.apache.kafka.streams.processor.internals.StreamThread" level="OFF"/>
  <logger name="org.apache.kafka.streams.processor.internals.StateDirectory" level="ERROR"/>
  <logger name="org.apache.kafka.streams.processor.internals.ProcessorStateManager" level="ERROR"/>
  <logger name="org.apache.kafka.streams.processor.internals.InternalTopologyBuilder" level="ERROR"/>
  <logger name="millrace.audit" level="INFO" additivity="false">
    <appender-ref ref="audit"/>
  </logger>
  <root level="INFO">
    <appender-ref ref="file"/>
    <appender-ref ref="console"/>
  </root>
</configuration>
