<?xml version="1.0" encoding="UTF-8"?>
<!-- Apache RocketMQ 4.9.8 as published, in a folder: no parent, so that none of our managed versions reach it. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.waystation</groupId>
  <artifactId>waystation-rocketmq-4.9.8</artifactId>
  <version>2.0.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Waystation tests: Apache RocketMQ 4.9.8</name>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <rocketmq.version>4.9.8</rocketmq.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.apache.rocketmq</groupId>
      <artifactId>rocketmq-client</artifactId>
      <version>${rocketmq.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.rocketmq</groupId>
      <artifactId>rocketmq-tools</artifactId>
      <version>${rocketmq.version}</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-clean-plugin</artifactId>
        <version>3.5.0</version>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <executions>
          <execution>
            <id>jars</id>
            <phase>generate-resources</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
              <includeScope>runtime</includeScope>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The 4.9 server that the migration tests start. Its other libraries are the client's. -->
      <id>full</id>
      <activation>
        <property>
          <name>suite</name>
          <value>migration</value>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>server</id>
                <phase>generate-resources</phase>
                <goals>
                  <goal>copy</goal>
                </goals>
                <configuration>
                  <outputDirectory>${project.build.directory}/server</outputDirectory>
                  <artifactItems>
                    <artifactItem><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-acl</artifactId><version>4.9.7</version></artifactItem>
                    <artifactItem><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-broker</artifactId><version>4.9.7</version></artifactItem>
                    <artifactItem><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-client</artifactId><version>4.9.7</version></artifactItem>
                    <artifactItem><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-common</artifactId><version>4.9.7</version></artifactItem>
                    <artifactItem><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-filter</artifactId><version>4.9.7</version></artifactItem>
                    <artifactItem><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-logging</artifactId><version>4.9.7</version></artifactItem>
                    <artifactItem><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-namesrv</artifactId><version>4.9.7</version></artifactItem>
                    <artifactItem><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-remoting</artifactId><version>4.9.7</version></artifactItem>
                    <artifactItem><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-srvutil</artifactId><version>4.9.7</version></artifactItem>
                    <artifactItem><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-store</artifactId><version>4.9.7</version></artifactItem>
                    <artifactItem><groupId>io.openmessaging.storage</groupId><artifactId>dledger</artifactId><version>0.3.1.2</version></artifactItem>
                    <artifactItem><groupId>net.java.dev.jna</groupId><artifactId>jna</artifactId><version>4.2.2</version></artifactItem>
                    <artifactItem><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>31.0.1-jre</version></artifactItem>
                  </artifactItems>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
