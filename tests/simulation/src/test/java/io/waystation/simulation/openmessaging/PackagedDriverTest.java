package io.waystation.simulation.openmessaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.alipay.sofa.sofamq.client.PropertyKeyConst;

import io.openmessaging.api.OMS;
import io.waystation.simulation.embedded.EmbeddedCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.File;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/** Runs an application with only the packaged driver and the API on its class path. */
@Tag("full")
@Tag("clients")
final class PackagedDriverTest {
    @TempDir Path directory;

    @Test
    void theJarHasNoClassThatCouldClashWithAnApplications() throws Exception {
        try (JarFile jar = new JarFile(driverJar().toFile())) {
            assertEquals(
                    List.of(),
                    jar.stream()
                            .map(JarEntry::getName)
                            .filter(name -> name.endsWith(".class"))
                            .filter(name ->
                                    !name.matches(
                                            "(io/waystation/openmessaging|io/openmessaging/sofamq|com/alipay/sofa/sofamq/client)/.*"))
                            .toList());
        }
    }

    @Test
    @Timeout(300)
    void anApplicationOnJava8LosesNothingInAFailover() throws Exception {
        String javaHome = System.getenv("JAVA8_HOME");
        String problem = "Set JAVA8_HOME to a Java 8 runtime";
        assumeTrue(javaHome != null || Boolean.parseBoolean(System.getenv("CI")), problem);
        assertNotNull(javaHome, problem);
        String classPath = compile();
        try (EmbeddedCluster cluster =
                new EmbeddedCluster(
                        directory,
                        EmbeddedCluster.Shape.LISTED,
                        3,
                        Map.of(
                                "broker.transaction.timeoutMs",
                                "1000",
                                "broker.transaction.checkIntervalMs",
                                "1000"))) {
            Path log = directory.resolve("application.log");
            Process application =
                    new ProcessBuilder(
                                    javaHome + "/bin/java",
                                    "-XX:TieredStopAtLevel=1",
                                    "-cp",
                                    classPath,
                                    "SofaMqApplication",
                                    cluster.nameServer())
                            .redirectErrorStream(true)
                            .redirectOutput(log.toFile())
                            .start();
            try {
                cluster.await(
                        "messages on Java 8",
                        () -> Files.readString(log).contains("running on 1.8"));
                String master = cluster.admin().get("/broker-groups/g1").path("master").asText();
                cluster.nodes.stream()
                        .filter(node -> node.id().value().equals(master))
                        .findAny()
                        .orElseThrow()
                        .kill();
                application.getOutputStream().close();
                assertTrue(
                        application.waitFor(150, TimeUnit.SECONDS),
                        "the application did not finish");
                assertTrue(
                        Files.readString(log)
                                .contains("received everything that was acknowledged"));
            } finally {
                application.destroyForcibly();
                System.out.println(Files.readString(log));
            }
        }
    }

    private String compile() throws Exception {
        Path source = directory.resolve("SofaMqApplication.java");
        try (InputStream in = getClass().getResourceAsStream("SofaMqApplication.java.txt")) {
            Files.copy(in, source);
        }
        String classPath =
                String.join(
                        File.pathSeparator,
                        directory.toString(),
                        location(OMS.class).toString(),
                        driverJar().toString());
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
        return classPath;
    }

    /** Returns the jar that the installer ships, which is built beside the driver's plain jar. */
    private static Path driverJar() throws Exception {
        try (Stream<Path> files = Files.list(location(PropertyKeyConst.class).getParent())) {
            return files.filter(file -> file.toString().endsWith("-shaded.jar"))
                    .findAny()
                    .orElseThrow();
        }
    }

    private static Path location(Class<?> type) throws Exception {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }
}
