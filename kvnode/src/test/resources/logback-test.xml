<configuration>
  <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{20} %msg%n</pattern></encoder>
  </appender>
  <!-- An embedded cluster silences loggers that have no level of their own. -->
  <logger name="io.lockstep" level="INFO"/>
  <logger name="com.alipay.sofa.jraft" level="INFO"/>
  <root level="INFO"><appender-ref ref="OUT"/></root>
</configuration>
