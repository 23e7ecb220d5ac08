<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.waystation</groupId>
    <artifactId>waystation</artifactId>
    <version>2.0.0-SNAPSHOT</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>waystation-jms-javax</artifactId>
  <name>Waystation JMS for javax.jms</name>
  <description>The self-contained provider for JMS 1.1 and 2.0; needs only the JMS API</description>
  <dependencies>
    <dependency>
      <groupId>javax.jms</groupId>
      <artifactId>javax.jms-api</artifactId>
      <version>${javax.jms.version}</version>
    </dependency>
    <!-- Optional because they are embedded: applications must not inherit them. -->
    <dependency>
      <groupId>io.waystation</groupId>
      <artifactId>waystation-jms</artifactId>
      <version>${project.version}</version>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-jdk14</artifactId>
      <version>${slf4j.version}</version>
      <optional>true</optional>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- Otherwise a second build would shade the already shaded jar. -->
          <forceCreation>true</forceCreation>
          <archive>
            <manifest>
              <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
            </manifest>
            <manifestEntries>
              <Implementation-Title>Waystation JMS</Implementation-Title>
              <Automatic-Module-Name>io.waystation.jms</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <version>3.6.2</version>
        <executions>
          <execution>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <excludes>
                  <exclude>javax.jms:*</exclude>
                </excludes>
              </artifactSet>
              <relocations>
                <relocation>
                  <pattern>io.netty</pattern>
                  <shadedPattern>io.waystation.jms.shaded.io.netty</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.slf4j</pattern>
                  <shadedPattern>io.waystation.jms.shaded.org.slf4j</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.waystation.wire</pattern>
                  <shadedPattern>io.waystation.jms.shaded.wire</shadedPattern>
                </relocation>
                <!--
                  Flight Recorder never releases an event class, nor therefore the application's class loader. The embedded
                  Netty now finds no Flight Recorder, as on an early Java 8, and registers no events.
                -->
                <relocation>
                  <pattern>jdk.jfr</pattern>
                  <shadedPattern>io.waystation.jms.shaded.absent.jfr</shadedPattern>
                </relocation>
                <!-- See PaddedFactories. The empty group $1 keeps Maven from trimming the spaces. -->
                <relocation>
                  <pattern>PaddedFactories\$One()</pattern>
                  <shadedPattern>WaystationInitialContextFactory $1</shadedPattern>
                  <rawString>true</rawString>
                </relocation>
                <relocation>
                  <pattern>PaddedFactories\$Two()</pattern>
                  <shadedPattern>WaystationInitialContextFactory  $1</shadedPattern>
                  <rawString>true</rawString>
                </relocation>
                <relocation>
                  <pattern>PaddedFactories\$Three()</pattern>
                  <shadedPattern>WaystationInitialContextFactory   $1</shadedPattern>
                  <rawString>true</rawString>
                </relocation>
                <relocation>
                  <pattern>PaddedFactories\$Four()</pattern>
                  <shadedPattern>WaystationInitialContextFactory    $1</shadedPattern>
                  <rawString>true</rawString>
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
