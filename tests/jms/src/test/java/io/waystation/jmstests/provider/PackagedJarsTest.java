package io.waystation.jmstests.provider;

import static io.waystation.system.server.NodeKind.WARM;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.Locations;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.File;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

import javax.jms.JMSException;

/**
 * Tests that an application runs with only a provider jar from {@code clients/} and the JMS API on
 * its class path.
 */
class PackagedJarsTest {
    @TempDir Path directory;
    private TestCluster cluster = TestCluster.shared();
    private String options = "";

    @ParameterizedTest
    @CsvSource({"javax, 2.0", "jakarta, 3.1"})
    void anApplicationNeedsOnlyTheApi(String flavour, String apiVersion) throws Exception {
        assertEquals(
                expectedOutput(apiVersion, System.getProperty("java.specification.version")),
                runApplication(flavour, System.getProperty("java.home")));
    }

    @Test
    void aLegacyApplicationKeepsItsJms11Api() throws Exception {
        String api =
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                        .filter(entry -> entry.contains("jms_1.1_spec"))
                        .findAny()
                        .orElseThrow();
        assertEquals(
                List.of("browsed 1", "InvalidSelectorException", "reply to 1"),
                run("LegacyApplication", "javax", Path.of(api), System.getProperty("java.home")));
    }

    @Test
    @Tag("full")
    @Tag("jms")
    void theJavaxJarRunsOnJava8() throws Exception {
        runOnJava8();
    }

    private void runOnJava8() throws Exception {
        String javaHome = System.getenv("JAVA8_HOME");
        String problem = "Set JAVA8_HOME to a Java 8 runtime";
        assumeTrue(javaHome != null || Boolean.parseBoolean(System.getenv("CI")), problem);
        assertNotNull(javaHome, problem);
        assertEquals(expectedOutput("2.0", "1.8"), runApplication("javax", javaHome));
    }

    @Test
    @Tag("full")
    @Tag("jms")
    void bothJarsConnectWithTls() throws Exception {
        try (TestCluster secured =
                new TestCluster(
                                WARM,
                                new ClusterPlan(
                                        1,
                                        1,
                                        ClusterPlan.SINGLE,
                                        Map.of(
                                                "node.roles",
                                                "nameserver,broker",
                                                "api.port",
                                                "0",
                                                "tls.mode",
                                                "enforcing")))
                        .start()) {
            cluster = secured;
            options =
                    "?tls=true&connectTimeoutMs=60000&trustStore="
                            + Files.writeString(
                                    directory.resolve("ca.pem"),
                                    secured.command("n1", "tls", "ca"));
            anApplicationNeedsOnlyTheApi("javax", "2.0");
            anApplicationNeedsOnlyTheApi("jakarta", "3.1");
            assertRefused("connectTimeoutMs=3000", "may require TLS");
            assertRefused("connectTimeoutMs=5000&tls=true", "certificate was rejected");
            assertRefused("trustStore=missing.pem", "Cannot read trusted certificates");
            runOnJava8();
        }
    }

    private void assertRefused(String query, String reason) {
        String message =
                assertThrows(
                                JMSException.class,
                                new WaystationConnectionFactory(cluster.url() + "?" + query)
                                        ::createConnection)
                        .getMessage();
        assertTrue(message.contains(reason), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"javax", "jakarta"})
    void jarContainsOnlyClassesInProviderPackage(String flavour) throws Exception {
        try (JarFile jar = new JarFile(providerJar(flavour).toFile())) {
            assertEquals(
                    List.of(),
                    jar.stream()
                            .map(JarEntry::getName)
                            .filter(name -> name.matches(".*\\.class|META-INF/services/.+"))
                            .filter(name -> !name.replace('.', '/').contains("io/waystation/jms/"))
                            .toList());
        }
    }

    private static List<String> expectedOutput(String apiVersion, String javaVersion) {
        return List.of(
                "Waystation "
                        + System.getProperty("waystation.version")
                        + ", JMS "
                        + apiVersion
                        + ", Java "
                        + javaVersion,
                "[1, 2]",
                "xa",
                "InvalidSelectorException",
                "listener");
    }

    private List<String> runApplication(String flavour, String javaHome) throws Exception {
        Class<?> type = Class.forName(flavour + ".jms.JMSContext");
        Path api = Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
        return run("Application", flavour, api, javaHome);
    }

    private List<String> run(String program, String flavour, Path api, String javaHome)
            throws Exception {
        Path source = directory.resolve(program + ".java");
        try (InputStream template = getClass().getResourceAsStream("/" + program + ".java.txt")) {
            Files.writeString(
                    source,
                    new String(template.readAllBytes(), UTF_8)
                            .replace("javax.jms", flavour + ".jms"));
        }
        Files.write(
                directory.resolve("jndi.properties"),
                List.of(
                        "java.naming.factory.initial=io.waystation.jms.WaystationInitialContextFactory",
                        "java.naming.provider.url=" + cluster.url() + options,
                        "queue.jms/orders=ORDERS." + UUID.randomUUID()));

        String classPath =
                String.join(
                        File.pathSeparator,
                        directory.toString(),
                        api.toString(),
                        providerJar(flavour).toString());
        assertEquals(
                0,
                ToolProvider.findFirst("javac")
                        .orElseThrow()
                        .run(
                                System.out,
                                System.err,
                                "--release",
                                "8",
                                "-cp",
                                classPath,
                                source.toString()));
        return CommandLine.runProgram(
                        List.of(
                                javaHome + "/bin/java",
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                classPath,
                                program))
                .lines()
                .toList();
    }

    static Path providerJar(String flavour) {
        return Locations.installation()
                .resolve(
                        "clients/waystation-jms-%s-%s.jar"
                                .formatted(flavour, System.getProperty("waystation.version")));
    }
}
