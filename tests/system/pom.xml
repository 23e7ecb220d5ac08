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
  <artifactId>waystation-system-tests</artifactId>
  <name>Waystation system tests</name>
  <description>Real server processes, unmodified clients, kill -9; never shipped</description>

  <properties>
    <!-- The server under test: waystation, or rocketmq to prove the tests on the original. -->
    <server>waystation</server>
    <seed/>
    <!-- More than one test JVM needs Maven itself on JDK 25: Surefire then loads the test classes to distribute them. -->
    <system.forks>1</system.forks>
    <forkCount>${system.forks}</forkCount>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.waystation</groupId>
      <artifactId>waystation-test-harness</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- The plugin that is dropped into a node; a jar in its folder, not on our class path. -->
    <dependency>
      <groupId>com.example.waystation</groupId>
      <artifactId>sample-strategy</artifactId>
      <version>1.0.0</version>
      <type>pom</type>
      <scope>provided</scope>
    </dependency>
    <!-- Nodes' connections, through networks that fail. -->
    <dependency>
      <groupId>io.waystation</groupId>
      <artifactId>waystation-transport</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- What the JMS jars of this and of earlier releases need; see Release.jmsApi. -->
    <dependency>
      <groupId>javax.jms</groupId>
      <artifactId>javax.jms-api</artifactId>
      <version>${javax.jms.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>jakarta.jms</groupId>
      <artifactId>jakarta.jms-api</artifactId>
      <version>${jakarta.jms.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- The clients that write and read the release fixtures' messages of OpenWire and AMQP. -->
    <dependency>
      <groupId>org.apache.activemq</groupId>
      <artifactId>activemq-client</artifactId>
      <version>${reference.activemq.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.qpid</groupId>
      <artifactId>qpid-jms-client</artifactId>
      <version>${qpid-jms.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.commonmark</groupId>
      <artifactId>commonmark</artifactId>
      <version>0.33.0</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.waystation</groupId>
      <artifactId>waystation-gateway</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.waystation</groupId>
      <artifactId>waystation-test</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.testcontainers</groupId>
      <artifactId>testcontainers</artifactId>
      <version>${testcontainers.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.waystation</groupId>
      <artifactId>waystation-protocol-grpc</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.waystation</groupId>
      <artifactId>waystation-openmessaging</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <redirectTestOutputToFile>true</redirectTestOutputToFile>
          <systemPropertyVariables>
            <server>${server}</server>
            <seed>${seed}</seed>
            <!-- Where the clients write their logs and their broadcasting offsets. -->
            <user.home>${project.build.directory}/client-home</user.home>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
