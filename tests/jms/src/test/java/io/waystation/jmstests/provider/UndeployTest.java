package io.waystation.jmstests.provider;

import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.system.drill.TestCluster;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.InputStream;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.spi.ToolProvider;

/**
 * Tests that an undeployed application's class loader is collected, while the thread that used the
 * packaged provider lives on, as a server's request threads do. A remaining thread of the provider
 * would keep that loader.
 */
@Tag("full")
@Tag("jms")
class UndeployTest {
    private static final long COLLECTION_SECONDS = 15;

    private static TestCluster cluster;

    @TempDir Path directory;
    private final ReferenceQueue<ClassLoader> collected = new ReferenceQueue<>();

    @BeforeAll
    static void startNode() {
        cluster =
                new TestCluster(
                                PROCESS,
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
                                                "permissive")))
                        .start();
    }

    @AfterAll
    static void stopNode() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"javax, false", "javax, true", "jakarta, false", "jakarta, true"})
    void anApplicationThatContainsTheJarIsCollected(String flavour, boolean usesTls)
            throws Exception {
        compile(flavour);
        String options = "?connectTimeoutMs=60000&user=shop&password=secret";
        if (usesTls) {
            Path ca =
                    Files.writeString(
                            directory.resolve("ca.pem"), cluster.command("n1", "tls", "ca"));
            options += "&trustStore=" + ca;
        }
        try (URLClassLoader server = loader(ClassLoader.getPlatformClassLoader(), api(flavour))) {
            assertCollected(deployAndUndeploy(server, flavour, options));
        }
    }

    private Reference<ClassLoader> deployAndUndeploy(
            ClassLoader server, String flavour, String options) throws Exception {
        // Like a server, close the loader at once, so that no further class can be loaded.
        try (URLClassLoader application = loader(server, directory, jar(flavour))) {
            deploy(application, options).close();
            return new WeakReference<>(application, collected);
        }
    }

    @Test
    void aJarOfTheServerDoesNotKeepTheFirstApplicationThatUsedIt() throws Exception {
        compile("jakarta");
        try (URLClassLoader server =
                        loader(
                                ClassLoader.getPlatformClassLoader(),
                                api("jakarta"),
                                jar("jakarta"));
                URLClassLoader second = loader(server, directory)) {
            List<AutoCloseable> running = new ArrayList<>();
            try {
                assertCollected(undeployWhileAnotherRuns(server, second, running));
            } finally {
                for (AutoCloseable application : running) {
                    application.close();
                }
            }
        }
    }

    private Reference<ClassLoader> undeployWhileAnotherRuns(
            ClassLoader server, ClassLoader second, List<AutoCloseable> running) throws Exception {
        try (URLClassLoader first = loader(server, directory);
                AutoCloseable application = deploy(first, "")) {
            running.add(deploy(second, ""));
            return new WeakReference<>(first, collected);
        }
    }

    private static AutoCloseable deploy(ClassLoader application, String options) throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader previous = thread.getContextClassLoader();
        thread.setContextClassLoader(application);
        try {
            Object deployed =
                    application
                            .loadClass("WebApplication")
                            .getConstructor(String.class)
                            .newInstance(cluster.url() + options);
            useSecondSocket((Callable<?>) deployed);
            return (AutoCloseable) deployed;
        } finally {
            thread.setContextClassLoader(previous);
        }
    }

    private static void useSecondSocket(Callable<?> burst) throws Exception {
        AtomicBoolean isOpen = new AtomicBoolean();
        Logger log = Logger.getLogger("io.waystation.jms.link.AcknowledgementSocket");
        log.setLevel(Level.FINE);
        log.setFilter(record -> {
            if (record.getMessage().startsWith("Opened a second socket")) {
                isOpen.set(true);
            }
            return true;
        });
        try {
            cluster.await(
                    "the second socket",
                    () -> {
                        boolean wasOpen = isOpen.get();
                        burst.call();
                        return wasOpen;
                    });
        } finally {
            log.setFilter(null);
            log.setLevel(null);
        }
    }

    private void assertCollected(Reference<ClassLoader> loader) throws InterruptedException {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(COLLECTION_SECONDS);
        do {
            System.gc();
        } while (collected.remove(500) == null && System.nanoTime() < deadlineNs);
        assertTrue(loader.refersTo(null), "The application's class loader is still reachable");
    }

    private void compile(String flavour) throws Exception {
        Path source = directory.resolve("WebApplication.java");
        try (InputStream template = getClass().getResourceAsStream("/WebApplication.java.txt")) {
            Files.writeString(
                    source,
                    new String(template.readAllBytes(), UTF_8)
                            .replace("javax.jms", flavour + ".jms"));
        }
        assertEquals(
                0,
                ToolProvider.findFirst("javac")
                        .orElseThrow()
                        .run(
                                System.out,
                                System.err,
                                "-cp",
                                api(flavour).toString(),
                                source.toString()));
    }

    private static URLClassLoader loader(ClassLoader parent, Path... paths) throws Exception {
        URL[] urls = new URL[paths.length];
        for (int i = 0; i < paths.length; i++) {
            urls[i] = paths[i].toUri().toURL();
        }
        return new URLClassLoader(urls, parent);
    }

    private static Path api(String flavour) throws Exception {
        Class<?> type = Class.forName(flavour + ".jms.JMSContext");
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    private static Path jar(String flavour) {
        return PackagedJarsTest.providerJar(flavour);
    }
}
