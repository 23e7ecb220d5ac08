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
  <artifactId>waystation-launcher</artifactId>
  <name>Waystation launcher</name>
  <description>main(): boots the OSGi framework with the appliance's bundles; the waystation command line</description>

  <!-- All of these lie in the installed lib/: the launcher is a plain class path, not a bundle. -->
  <dependencies>
    <dependency>
      <groupId>io.waystation</groupId>
      <artifactId>waystation-api-client</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.waystation</groupId>
      <artifactId>waystation-launcher-api</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.waystation</groupId>
      <artifactId>waystation-client</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.waystation</groupId>
      <artifactId>waystation-importer</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.waystation</groupId>
      <artifactId>waystation-drill</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <!-- To check and restore backups without a node. -->
      <groupId>io.waystation</groupId>
      <artifactId>waystation-store-lmdb</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.felix</groupId>
      <artifactId>org.apache.felix.framework</artifactId>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.service.cm</artifactId>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.service.log</artifactId>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.service.component</artifactId>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.util.promise</artifactId>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.util.function</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
        <filtering>true</filtering>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <jvm.flags>${jvm.flags}</jvm.flags>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <!-- The tests boot a small installed tree: the container's bundles come from here, ours are made by the tests. -->
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>container-of-the-tests</id>
            <phase>process-test-resources</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <artifactItems>
                <artifactItem>
                  <groupId>org.apache.felix</groupId>
                  <artifactId>org.apache.felix.scr</artifactId>
                  <outputDirectory>${project.build.directory}/installed tree+/bundles/10-container</outputDirectory>
                </artifactItem>
                <artifactItem>
                  <groupId>org.apache.felix</groupId>
                  <artifactId>org.apache.felix.configadmin</artifactId>
                  <outputDirectory>${project.build.directory}/installed tree+/bundles/10-container</outputDirectory>
                </artifactItem>
                <artifactItem>
                  <groupId>org.apache.felix</groupId>
                  <artifactId>org.apache.felix.fileinstall</artifactId>
                  <outputDirectory>${project.build.directory}/installed tree+/bundles/50-plugin-watch</outputDirectory>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
          <execution>
            <id>class-path-of-the-tests</id>
            <phase>process-test-resources</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/installed tree+/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
