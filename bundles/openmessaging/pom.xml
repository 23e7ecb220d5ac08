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
  <artifactId>waystation-openmessaging</artifactId>
  <name>Waystation OpenMessaging driver</name>
  <description>The OpenMessaging driver for applications written for SOFAMQ's SDK</description>
  <properties>
    <!-- Client applications embed this jar. -->
    <java.release>8</java.release>
    <maven.compiler.testRelease>25</maven.compiler.testRelease>
  </properties>
  <dependencies>
    <dependency>
      <groupId>io.waystation</groupId>
      <artifactId>waystation-client</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.openmessaging</groupId>
      <artifactId>openmessaging-api</artifactId>
      <version>${openmessaging.version}</version>
    </dependency>
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-tx</artifactId>
      <version>${spring5.version}</version>
      <scope>provided</scope>
      <optional>true</optional>
    </dependency>
    <dependency>
      <!-- Only an application that sets openTelemetry=true needs it. -->
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-api</artifactId>
      <version>${opentelemetry.version}</version>
      <scope>provided</scope>
      <optional>true</optional>
    </dependency>
    <dependency>
      <!-- Optional because it is embedded: dependent modules must not inherit it. -->
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-jdk14</artifactId>
      <version>${slf4j.version}</version>
      <optional>true</optional>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <version>3.6.2</version>
        <executions>
          <execution>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <!-- Attached, because the tests use the plain jar beside the client. The installer ships this one. -->
              <shadedArtifactAttached>true</shadedArtifactAttached>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <excludes>
                  <exclude>io.openmessaging:*</exclude>
                </excludes>
              </artifactSet>
              <relocations>
                <relocation>
                  <pattern>io.netty</pattern>
                  <shadedPattern>io.waystation.openmessaging.shaded.io.netty</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.slf4j</pattern>
                  <shadedPattern>io.waystation.openmessaging.shaded.org.slf4j</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.waystation.wire</pattern>
                  <shadedPattern>io.waystation.openmessaging.shaded.wire</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.waystation.client</pattern>
                  <shadedPattern>io.waystation.openmessaging.shaded.client</shadedPattern>
                </relocation>
                <!-- As in the JMS provider: Flight Recorder would keep the application's class loader alive. -->
                <relocation>
                  <pattern>jdk.jfr</pattern>
                  <shadedPattern>io.waystation.openmessaging.shaded.absent.jfr</shadedPattern>
                </relocation>
              </relocations>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>META-INF/versions/**</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                    <exclude>META-INF/io.netty.versions.properties</exclude>
                    <exclude>META-INF/services/reactor.*</exclude>
                    <exclude>io/netty/buffer/*Event.class</exclude>
                  </excludes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
