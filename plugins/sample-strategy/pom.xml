<?xml version="1.0" encoding="UTF-8"?>
<!--
  The template of a plugin: copy this folder, change the four lines marked "yours", and build it with "mvn package" wherever
  you like. It has no parent and knows nothing of Waystation but its SPI; sdk/README.txt of the installed
  package and docs/reference/writing-plugins.md walk through it.
-->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>com.example.waystation</groupId><!-- yours -->
  <artifactId>sample-strategy</artifactId><!-- yours: the bundle's symbolic name, by which nodes know it -->
  <version>1.0.0</version><!-- yours: higher with each release -->
  <name>Sample replication strategy</name><!-- yours -->
  <description>Sample replication strategy hold: a single replica whose writes an operator can pause</description>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <waystation.version>2.0.0-SNAPSHOT</waystation.version>
    <waystation.repository>file:///usr/lib/waystation/maven</waystation.repository>
  </properties>

  <repositories>
    <repository>
      <id>waystation</id>
      <url>${waystation.repository}</url>
    </repository>
  </repositories>

  <dependencies>
    <dependency>
      <groupId>io.waystation</groupId>
      <artifactId>waystation-spi</artifactId>
      <version>${waystation.version}</version>
      <scope>provided</scope>
    </dependency>
    <!-- What OSGi itself gives: where the jar lies, and the annotations that make a class a service. -->
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>osgi.core</artifactId>
      <version>8.0.0</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.service.component.annotations</artifactId>
      <version>1.5.1</version>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-clean-plugin</artifactId>
        <version>3.5.0</version>
      </plugin>
      <plugin>
        <artifactId>maven-resources-plugin</artifactId>
        <version>3.5.0</version>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <configuration>
          <release>25</release>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.7.0</version>
      </plugin>
      <plugin>
        <!-- Makes the jar in the place of maven-jar-plugin, with the headers that make it a bundle. -->
        <groupId>biz.aQute.bnd</groupId>
        <artifactId>bnd-maven-plugin</artifactId>
        <version>7.5.0</version>
        <extensions>true</extensions>
        <executions>
          <execution>
            <goals>
              <goal>jar</goal>
            </goals>
            <configuration>
              <bnd><![CDATA[
-snapshot: SNAPSHOT
-reproducible: true
-noextraheaders: true
Import-Package: org.jspecify.annotations;resolution:=optional,*
]]></bnd>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
