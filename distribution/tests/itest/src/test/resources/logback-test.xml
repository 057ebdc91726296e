<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{20} %msg%n</pattern></encoder>
  </appender>
  <!-- Clients of a broker that is killed on purpose complain a lot. -->
  <logger name="org.apache.kafka.clients" level="ERROR"/>
  <root level="WARN"><appender-ref ref="console"/></root>
</configuration>
