<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.waystation</groupId>
    <artifactId>waystation</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>waystation-system-tests</artifactId>
  <name>Waystation system tests</name>
  <description>Real server processes, unmodified clients, kill -9; never shipped</description>

  <properties>
    <test.jvm.flags>-XX:TieredStopAtLevel=1</test.jvm.flags>
    <!-- The server under test: waystation, or rocketmq to prove the tests on the original. -->
    <server>waystation</server>
    <seed/>
    <awaitility.version>4.3.0</awaitility.version>
  </properties>

  <dependencies>
    <!-- The installed tree that is tested. -->
    <dependency>
      <groupId>io.waystation</groupId>
      <artifactId>waystation-installer</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- The plugin that is dropped into a node; a jar in its folder, not on our class path. -->
    <dependency>
      <groupId>com.example.waystation</groupId>
      <artifactId>sample-strategy</artifactId>
      <version>1.0.0</version>
      <type>pom</type>
      <scope>provided</scope>
    </dependency>
    <!-- Free ports. -->
    <dependency>
      <groupId>io.waystation</groupId>
      <artifactId>waystation-drill</artifactId>
      <version>${project.version}</version>
    </dependency>
    <!-- Our own client, tested like the others. -->
    <dependency>
      <groupId>io.waystation</groupId>
      <artifactId>waystation-client</artifactId>
      <version>${project.version}</version>
    </dependency>
    <!-- Nodes' connections, through networks that fail. -->
    <dependency>
      <groupId>io.waystation</groupId>
      <artifactId>waystation-transport</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- The jars that the client loaders and the reference server run on; in a folder, not on our class path. -->
    <dependency>
      <groupId>io.waystation</groupId>
      <artifactId>waystation-rocketmq-4.9.8</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.waystation</groupId>
      <artifactId>waystation-rocketmq-5.5.0</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- The driver is compiled against one version and run with each. -->
    <dependency>
      <groupId>org.apache.rocketmq</groupId>
      <artifactId>rocketmq-client</artifactId>
      <version>${rocketmq.version}</version>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.rocketmq</groupId>
      <artifactId>rocketmq-common</artifactId>
      <version>${rocketmq.version}</version>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.rocketmq</groupId>
      <artifactId>rocketmq-remoting</artifactId>
      <version>${rocketmq.version}</version>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.rocketmq</groupId>
      <artifactId>rocketmq-tools</artifactId>
      <version>${rocketmq.version}</version>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <version>${awaitility.version}</version>
    </dependency>
    <dependency>
      <groupId>org.commonmark</groupId>
      <artifactId>commonmark</artifactId>
      <version>0.33.0</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <classpathDependencyExcludes>
            <classpathDependencyExclude>org.apache.rocketmq:*</classpathDependencyExclude>
          </classpathDependencyExcludes>
          <redirectTestOutputToFile>true</redirectTestOutputToFile>
          <environmentVariables>
            <!-- Nodes live too briefly here to be worth the second compiler. -->
            <WAYSTATION_JVM_OPTIONS>-XX:TieredStopAtLevel=1</WAYSTATION_JVM_OPTIONS>
          </environmentVariables>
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
