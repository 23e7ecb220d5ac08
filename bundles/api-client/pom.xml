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
  <artifactId>waystation-api-client</artifactId>
  <name>Waystation HTTP API client</name>
  <description>The client of a node's HTTP API, for the command line and the drill</description>

  <!-- A plain jar in the installed lib/: it is not part of a running node. -->
  <dependencies>
    <dependency>
      <groupId>io.waystation</groupId>
      <artifactId>waystation-internal</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.waystation</groupId>
      <artifactId>waystation-wire</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
  </dependencies>
</project>
