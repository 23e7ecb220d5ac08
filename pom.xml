<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.waystation</groupId>
  <artifactId>waystation</artifactId>
  <version>1.2.0</version>
  <packaging>pom</packaging>
  <name>Waystation</name>
  <description>A highly available message-queue appliance, compatible with RocketMQ clients</description>

  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>

  <modules>
    <module>tests/format</module>
    <module>bundles/spi</module>
    <module>bundles/launcher-api</module>
    <module>bundles/wire</module>
    <module>bundles/lmdb-binding</module>
    <module>bundles/store-lmdb</module>
    <module>bundles/transport</module>
    <module>bundles/nameserver</module>
    <module>bundles/broker</module>
    <module>bundles/gateway</module>
    <module>bundles/client</module>
    <module>bundles/jms</module>
    <module>bundles/jms/javax</module>
    <module>bundles/jms/jakarta</module>
    <module>bundles/jms/spring-boot</module>
    <module>bundles/openmessaging</module>
    <module>bundles/test</module>
    <module>bundles/raft</module>
    <module>bundles/ra</module>
    <module>bundles/controller</module>
    <module>bundles/api-client</module>
    <module>bundles/importer</module>
    <module>bundles/drill</module>
    <module>bundles/launcher</module>
    <module>bundles/backup-libraries</module>
    <module>bundles/management</module>
    <module>webapp</module>
    <module>plugins/replication-master-slave</module>
    <module>plugins/replication-raft</module>
    <module>plugins/dr-link</module>
    <module>plugins/protocol-grpc</module>
    <module>plugins/protocol-http</module>
    <module>plugins/protocol-openwire</module>
    <module>plugins/protocol-amqp</module>
    <module>plugins/protocol-stomp</module>
    <module>plugins/migration-rocketmq</module>
    <module>plugins/migration-jms</module>
    <module>plugins/sample-strategy</module>
    <module>installer</module>
    <module>tests/simulation</module>
    <module>installer/quickstart</module>
    <module>tests/system/rocketmq-4.9.8</module>
    <module>tests/system/rocketmq-5.5.0</module>
    <module>tests/system/rocketmq-proxy</module>
    <module>tests/harness</module>
    <module>tests/system</module>
    <module>tests/interop</module>
    <module>tests/jms</module>
    <module>tests/jms/servers</module>
    <module>tests/jms/frameworks</module>
    <module>tests/jms/spring-boot</module>
    <module>tests/jms/spring-boot/3.5</module>
    <module>tests/console</module>
    <module>tests/benchmark</module>
    <module>tests/runner</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-22T00:00:00Z</project.build.outputTimestamp>
    <!-- Java 25 runs in the appliance; modules that legacy applications embed set 8 here. -->
    <java.release>25</java.release>
    <!-- What every JVM of ours is started with: the installed jvm.options carry the same flags. -->
    <jvm.flags>--add-opens=java.base/java.nio=ALL-UNNAMED --add-exports=java.base/sun.nio.ch=ALL-UNNAMED --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</jvm.flags>
    <test.jvm.flags/>
    <!-- Set by tests/coverage. -->
    <test.agent/>
    <!-- What the launcher and the shipped jvm.options add to jvm.flags, for the nodes in a test's JVM. Concurrent tests block
         threads of the common pool, which they share with those nodes. Without the optimizing compiler, the real password
         hash takes seconds; node processes keep it. A small code cache causes full collections, which stop clients and
         nodes for more than a second. -->
    <test.warm.flags>-XX:+UseParallelGC -XX:+UseTransparentHugePages -Xms640m -Xmn192m -XX:MetaspaceSize=192m -XX:ReservedCodeCacheSize=512m -XX:SweeperThreshold=50 --add-exports=java.base/jdk.internal.ref=ALL-UNNAMED --add-opens=java.base/java.lang=ALL-UNNAMED --add-opens=java.base/sun.nio.ch=ALL-UNNAMED --add-opens=java.management/sun.management=ALL-UNNAMED --add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED -Dhazelcast.logging.type=slf4j -Djdk.http.auth.tunneling.disabledSchemes= -Dwaystation.stop.limit=150 -Dwaystation.test.passwordRounds=1000 -Djava.util.concurrent.ForkJoinPool.common.parallelism=16 -Dcom.google.protobuf.use_unsafe_pre22_gencode=true</test.warm.flags>
    <!-- Test JVMs and their nodes end before the optimizing compiler (level 4) has repaid its CPU time. -->
    <test.jitLevel>1</test.jitLevel>
    <!-- Nodes count at most 1 GiB of a disk as used: all of a test's own small disk, but not what fills the machine's.
         Those inside a test's JVM need the carrier threads that bin/waystation sets. -->
    <test.node.flags>${test.agent} -XX:TieredStopAtLevel=${test.jitLevel} -Dwaystation.disk.usedBytesMax=1073741824 -Djdk.virtualThreadScheduler.parallelism=64</test.node.flags>
    <maven.test.skip>false</maven.test.skip>
    <!-- The short test tier; the profiles "full" and "suite" override these. -->
    <test.timeout>10m</test.timeout>
    <excludedGroups>full</excludedGroups>
    <waystation.full>false</waystation.full>

    <!-- In a build of the whole tree, tests/runner runs all tests once every module is packaged, and Surefire runs none.
         The expression is true if that module is part of the build. -->
    <skipTests>${session.projectMap(io.waystation:waystation-test-runner:1).properties(runsAllTests)}</skipTests>
    <runner.skip>false</runner.skip>

    <javac.archive>javac</javac.archive>
    <errorprone.version>2.42.0</errorprone.version>
    <nullaway.version>0.12.10</nullaway.version>
    <bnd.version>7.3.0</bnd.version>

    <netty.version>4.2.22.Final</netty.version>
    <aircompressor.version>2.0.3</aircompressor.version>
    <lz4.version>1.17.1</lz4.version>
    <jackson.version>2.23.1</jackson.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <lmdbjava.version>0.9.3</lmdbjava.version>
    <jraft.version>1.3.15</jraft.version>
    <hazelcast.version>5.7.0</hazelcast.version>
    <!-- Avoid 2.5.x: it loses committed rows after a kill -9 (H2DatabaseTest). -->
    <h2.version>2.6.260</h2.version>
    <!-- The newest release with a vaadin-prod-bundle, which spares the build Node.js. -->
    <vaadin.version>25.2.6</vaadin.version>
    <jetty.version>12.1.16</jetty.version>
    <agrona.version>2.6.1</agrona.version>
    <felix.framework.version>7.0.5</felix.framework.version>
    <felix.scr.version>2.2.18</felix.scr.version>
    <felix.configadmin.version>1.9.26</felix.configadmin.version>
    <felix.fileinstall.version>3.7.6</felix.fileinstall.version>
    <picocli.version>4.7.7</picocli.version>
    <snakeyaml.version>2.7</snakeyaml.version>
    <unboundid.version>7.0.7</unboundid.version>
    <angus-mail.version>2.0.5</angus-mail.version>
    <oauth2-oidc-sdk.version>11.39.1</oauth2-oidc-sdk.version>
    <opentelemetry.version>1.67.0</opentelemetry.version>
    <testcontainers.version>2.0.5</testcontainers.version>
    <micrometer.version>1.18.1</micrometer.version>
    <jsonschema-generator.version>4.38.0</jsonschema-generator.version>
    <awaitility.version>4.3.0</awaitility.version>
    <activemq.version>6.4.1</activemq.version>
    <protonj2.version>1.5.0</protonj2.version>
    <qpid-jms.version>2.10.0</qpid-jms.version>
    <reference.activemq.version>6.3.3</reference.activemq.version>
    <awssdk.version>2.61.7</awssdk.version>
    <tink.version>1.24.0</tink.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <javax.jms.version>2.0.1</javax.jms.version>
    <javax.resource.version>1.7.1</javax.resource.version>
    <jakarta.jms.version>3.1.0</jakarta.jms.version>
    <pooled-jms.version>3.2.6</pooled-jms.version>
    <spring-boot.version>4.2.1</spring-boot.version>
    <spring-boot3.version>3.5.16</spring-boot3.version>
    <!-- The versions that spring-boot3.version manages. -->
    <spring6.version>6.2.19</spring6.version>
    <pooled-jms-boot3.version>3.1.9</pooled-jms-boot3.version>
    <junit.version>5.14.1</junit.version>
    <archunit.version>1.5.0</archunit.version>
    <rocketmq.version>5.5.0</rocketmq.version>
    <rocketmq-client-java.version>5.2.2</rocketmq-client-java.version>
    <grpc.version>1.86.0</grpc.version>
    <openmessaging.version>2.2.1-pubsub</openmessaging.version>
    <spring5.version>5.3.39</spring5.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson.core</groupId>
        <artifactId>jackson-databind</artifactId>
        <version>${jackson.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <dependency>
        <groupId>org.lmdbjava</groupId>
        <artifactId>lmdbjava</artifactId>
        <version>${lmdbjava.version}</version>
      </dependency>
      <dependency>
        <groupId>org.agrona</groupId>
        <artifactId>agrona</artifactId>
        <version>${agrona.version}</version>
      </dependency>
      <dependency>
        <groupId>com.hazelcast</groupId>
        <artifactId>hazelcast</artifactId>
        <version>${hazelcast.version}</version>
      </dependency>
      <dependency>
        <groupId>com.h2database</groupId>
        <artifactId>h2</artifactId>
        <version>${h2.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>1.0.0</version>
      </dependency>
      <dependency>
        <groupId>org.osgi</groupId>
        <artifactId>org.osgi.annotation.versioning</artifactId>
        <version>1.1.2</version>
      </dependency>
      <dependency>
        <groupId>org.osgi</groupId>
        <artifactId>org.osgi.annotation.bundle</artifactId>
        <version>2.0.0</version>
      </dependency>
      <dependency>
        <groupId>org.osgi</groupId>
        <artifactId>org.osgi.service.component.annotations</artifactId>
        <version>1.5.1</version>
      </dependency>
      <dependency>
        <groupId>org.apache.felix</groupId>
        <artifactId>org.apache.felix.framework</artifactId>
        <version>${felix.framework.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.felix</groupId>
        <artifactId>org.apache.felix.scr</artifactId>
        <version>${felix.scr.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.felix</groupId>
        <artifactId>org.apache.felix.configadmin</artifactId>
        <version>${felix.configadmin.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.felix</groupId>
        <artifactId>org.apache.felix.fileinstall</artifactId>
        <version>${felix.fileinstall.version}</version>
      </dependency>
      <dependency>
        <groupId>org.osgi</groupId>
        <artifactId>org.osgi.service.cm</artifactId>
        <version>1.6.1</version>
      </dependency>
      <dependency>
        <groupId>org.osgi</groupId>
        <artifactId>org.osgi.service.log</artifactId>
        <version>1.5.0</version>
      </dependency>
      <dependency>
        <groupId>org.osgi</groupId>
        <artifactId>org.osgi.service.component</artifactId>
        <version>1.5.1</version>
      </dependency>
      <dependency>
        <groupId>org.osgi</groupId>
        <artifactId>org.osgi.util.promise</artifactId>
        <version>1.3.0</version>
      </dependency>
      <dependency>
        <groupId>org.osgi</groupId>
        <artifactId>org.osgi.util.function</artifactId>
        <version>1.2.0</version>
      </dependency>
      <dependency>
        <groupId>org.osgi</groupId>
        <artifactId>osgi.core</artifactId>
        <version>8.0.0</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit-junit5</artifactId>
        <version>${archunit.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.annotation.versioning</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.annotation.bundle</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.4.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.10.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-assembly-plugin</artifactId>
          <version>3.8.0</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.5.1</version>
        </plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.15.0</version>
          <configuration>
            <release>${java.release}</release>
            <fork>true</fork>
            <parameters>true</parameters>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <arg>-Xlint:-options</arg>
              <arg>-J-XX:TieredStopAtLevel=1</arg>
              <arg>-J-XX:+UseSerialGC</arg>
              <!-- The compiler starts with a heap of 8 MB, and would grow it by full collections. -->
              <arg>-J-Xms512m</arg>
              <arg>-J-XX:MetaspaceSize=128m</arg>
              <!-- Saves page faults on Linux. Other systems ignore it. -->
              <arg>-J-XX:+UseTransparentHugePages</arg>
              <arg>-J-XX:+IgnoreUnrecognizedVMOptions</arg>
              <arg>-J-Xlog:disable</arg>
              <!-- The first compiler leaves its classes to the others. The directory must exist, so it cannot be target. -->
              <arg>-J-XX:+AutoCreateSharedArchive</arg>
              <arg>-J-XX:SharedArchiveFile=${maven.multiModuleProjectDirectory}/.mvn/${javac.archive}.jsa</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.5.4</version>
          <configuration>
            <argLine>${jvm.flags} ${test.warm.flags} ${test.node.flags} ${test.jvm.flags}</argLine>
            <environmentVariables>
              <WAYSTATION_JVM_OPTIONS>${test.node.flags}</WAYSTATION_JVM_OPTIONS>
            </environmentVariables>
            <trimStackTrace>false</trimStackTrace>
            <systemPropertyVariables>
              <waystation.full>${waystation.full}</waystation.full>
              <junit.jupiter.execution.timeout.default>${test.timeout}</junit.jupiter.execution.timeout.default>
            </systemPropertyVariables>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.0</version>
          <configuration>
            <skipIfEmpty>true</skipIfEmpty>
          </configuration>
        </plugin>
        <plugin>
          <!-- A bundle's module names this plugin; its bnd.bnd holds what the annotations do not say. -->
          <groupId>biz.aQute.bnd</groupId>
          <artifactId>bnd-maven-plugin</artifactId>
          <version>${bnd.version}</version>
          <executions>
            <execution>
              <id>manifest</id>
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
          <extensions>true</extensions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <!-- Maven itself may run on an older Java: everything is compiled and tested by JDK 25. -->
        <artifactId>maven-toolchains-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <goals>
              <goal>select-jdk-toolchain</goal>
            </goals>
            <configuration>
              <version>[25,26)</version>
              <!-- Else the formatter gets the java of the PATH where Maven itself runs on JDK 25. -->
              <useJdk>Never</useJdk>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- For tests/runner. -->
            <id>test-class-path</id>
            <phase>process-test-classes</phase>
            <goals>
              <goal>build-classpath</goal>
            </goals>
            <configuration>
              <skip>${maven.test.skip}</skip>
              <outputFile>${project.build.directory}/test.classpath</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- -Dquick builds the product only, without test code. -->
      <id>quick</id>
      <activation>
        <property>
          <name>quick</name>
        </property>
      </activation>
      <properties>
        <maven.test.skip>true</maven.test.skip>
      </properties>
    </profile>
    <profile>
      <!-- The static checks, which .ci/run adds: compiler warnings, Error Prone, NullAway, and in tests/format the formatter. -->
      <id>checks</id>
      <properties>
        <javac.archive>javac-checks</javac.archive>
        <errorprone>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -Xep:AnnotateFormatMethod:OFF -Xep:MissingSummary:OFF -XepOpt:NullAway:OnlyNullMarked=true</errorprone>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <!-- Compiles again what a build without the checks has compiled in the last 23 days. -->
              <staleMillis>-2000000000</staleMillis>
              <compilerArgs combine.children="append">
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-Xlint:all,-processing,-options,-path,-serial,-classfile,-requires-automatic,-try,-this-escape</arg>
                <arg>-Werror</arg>
                <arg>-J--sun-misc-unsafe-memory-access=allow</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
                <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
                <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>${errorprone.version}</version>
                </path>
                <path>
                  <groupId>com.uber.nullaway</groupId>
                  <artifactId>nullaway</artifactId>
                  <version>${nullaway.version}</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
            <executions>
              <execution>
                <id>default-compile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <arg>${errorprone} -Xep:NullAway:ERROR</arg>
                  </compilerArgs>
                </configuration>
              </execution>
              <execution>
                <id>default-testCompile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <arg>${errorprone} -Xep:NullAway:OFF</arg>
                  </compilerArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Adds the tests tagged "full" and raises the counts of seeds, kills and power cuts. -->
      <id>full</id>
      <properties>
        <skipTests>false</skipTests>
        <runner.skip>true</runner.skip>
        <excludedGroups>old-releases</excludedGroups>
        <waystation.full>true</waystation.full>
        <test.timeout>30m</test.timeout>
      </properties>
    </profile>
    <profile>
      <!-- -Dsuite=NAME runs one part of the full tier: the tests with that tag. -->
      <id>suite</id>
      <activation>
        <property>
          <name>suite</name>
        </property>
      </activation>
      <properties>
        <groups>${suite}</groups>
        <skipTests>false</skipTests>
        <runner.skip>true</runner.skip>
        <excludedGroups/>
        <waystation.full>true</waystation.full>
        <test.timeout>30m</test.timeout>
      </properties>
    </profile>
    <profile>
      <!-- Surefire runs the classes that -Dtest selects. -->
      <id>selected-tests</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <skipTests>false</skipTests>
        <runner.skip>true</runner.skip>
      </properties>
    </profile>
  </profiles>
</project>
