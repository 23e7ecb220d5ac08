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
  <artifactId>waystation-importer</artifactId>
  <name>Waystation RocketMQ importer</name>
  <description>Translates RocketMQ's topics, consumer groups and users</description>

  <!-- A plain jar in the installed lib/; the migration plugin embeds its classes. -->
  <dependencies>
    <dependency>
      <groupId>io.waystation</groupId>
      <artifactId>waystation-internal</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.waystation</groupId>
      <artifactId>waystation-client</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <!-- Reads RocketMQ's plain_acl.yml. -->
      <groupId>org.yaml</groupId>
      <artifactId>snakeyaml</artifactId>
      <version>${snakeyaml.version}</version>
    </dependency>
  </dependencies>
</project>
