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
  <artifactId>waystation-console-tests</artifactId>
  <name>Waystation console tests</name>
  <description>The console in a real browser against a real node; never shipped</description>

  <properties>
    <selenium.version>4.52.0</selenium.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.waystation</groupId>
      <artifactId>waystation-test-harness</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.waystation</groupId>
      <artifactId>waystation-jms</artifactId>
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
    <!-- The actions that there are, and nothing that they need to be carried out. -->
    <dependency>
      <groupId>io.waystation</groupId>
      <artifactId>waystation-store-lmdb</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.waystation</groupId>
      <artifactId>waystation-management</artifactId>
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
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>compile</scope>
    </dependency>
    <dependency>
      <groupId>org.seleniumhq.selenium</groupId>
      <artifactId>selenium-chrome-driver</artifactId>
      <version>${selenium.version}</version>
    </dependency>
    <dependency>
      <groupId>org.seleniumhq.selenium</groupId>
      <artifactId>selenium-support</artifactId>
      <version>${selenium.version}</version>
    </dependency>
    <dependency>
      <groupId>com.h2database</groupId>
      <artifactId>h2</artifactId>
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
            <user.home>${project.build.directory}/client-home</user.home>
            <pictures>${project.build.directory}/pictures</pictures>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
