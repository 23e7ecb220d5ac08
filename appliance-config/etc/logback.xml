<?xml version="1.0" encoding="UTF-8"?>
<!--
  Logging configuration. The directory ${waystation.log} is log/ of the node's home.
  Levels: ERROR, WARN, INFO, DEBUG, TRACE. Changes apply within a minute, without a restart.
-->
<configuration scan="true" scanPeriod="60 seconds">

  <!-- A new file each day and whenever one reaches 50 MB; two weeks are kept, never more than 1 GB. -->
  <appender name="file" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>${waystation.log}/waystation.log</file>
    <rollingPolicy class="ch.qos.logback.core.rolling.SizeAndTimeBasedRollingPolicy">
      <fileNamePattern>${waystation.log}/waystation.%d{yyyy-MM-dd}.%i.log.gz</fileNamePattern>
      <maxFileSize>50MB</maxFileSize>
      <maxHistory>14</maxHistory>
      <totalSizeCap>1GB</totalSizeCap>
    </rollingPolicy>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level [%thread] %logger{36} - %msg%n%ex</pattern>
    </encoder>
  </appender>

  <!-- Standard error: shown in the terminal, or kept by systemd's journal. -->
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <filter class="ch.qos.logback.classic.filter.ThresholdFilter">
      <level>WARN</level>
    </filter>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{36} - %msg%n%ex</pattern>
    </encoder>
  </appender>

  <!-- The console's web server is verbose. -->
  <logger name="org.atmosphere" level="WARN"/>
  <logger name="org.eclipse.jetty" level="WARN"/>

  <!-- SOFAJRaft is verbose. -->
  <logger name="com.alipay.sofa.jraft" level="ERROR"/>
  <!-- These log several times a second while a node is down, which the transport reports once. -->
  <logger name="com.alipay.sofa.jraft.core.Replicator" level="OFF"/>
  <logger name="com.alipay.sofa.jraft.core.ReplicatorGroupImpl" level="OFF"/>
  <logger name="com.alipay.sofa.jraft.rpc.impl.AbstractClientService" level="OFF"/>

  <!-- Banners, and notices about features that Waystation does not use. -->
  <logger name="com.hazelcast" level="WARN"/>
  <logger name="com.hazelcast.osgi" level="ERROR"/>
  <logger name="com.hazelcast.cp.CPSubsystem" level="ERROR"/>
  <logger name="com.vaadin" level="WARN"/>
  <logger name="io.netty.util.internal.MacAddressUtil" level="ERROR"/>
  <logger name="org.apache.felix.scr" level="WARN"/>

  <root level="INFO">
    <appender-ref ref="file"/>
    <appender-ref ref="console"/>
  </root>
</configuration>
