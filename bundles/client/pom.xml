<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.waystation</groupId>
    <artifactId>waystation</artifactId>
    <version>2.0.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>waystation-client</artifactId>
  <name>Waystation client</name>
  <description>The client: producers, consumers and administration over the RocketMQ remoting protocol</description>
  <properties>
    <!-- Client applications embed this jar. -->
    <java.release>8</java.release>
    <maven.compiler.testRelease>25</maven.compiler.testRelease>
    <test.jvm.flags>-Dio.netty.leakDetection.level=paranoid</test.jvm.flags>
  </properties>
  <dependencies>
    <dependency>
      <groupId>io.waystation</groupId>
      <artifactId>waystation-wire</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <!-- Only an application that uses OpenTelemetryInterceptor needs it. -->
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-api</artifactId>
      <version>${opentelemetry.version}</version>
      <scope>provided</scope>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>biz.aQute.bnd</groupId>
        <artifactId>bnd-maven-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
