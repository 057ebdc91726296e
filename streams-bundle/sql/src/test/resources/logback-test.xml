<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender"><encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{0}: %msg%n</pattern></encoder></appender>
  <!-- The oracle is talkative about late records. -->
  <logger name="org.apache.kafka" level="ERROR"/>
  <root level="WARN"><appender-ref ref="console"/></root>
</configuration>
