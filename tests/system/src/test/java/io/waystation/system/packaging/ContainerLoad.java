package io.waystation.system.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.client.ClientOptions;
import io.waystation.system.drill.PlannedLoad;
import io.waystation.wire.Credentials;
import io.waystation.wire.net.TlsOptions;

import org.junit.jupiter.api.Assertions;
import org.junit.platform.commons.JUnitException;
import org.opentest4j.AssertionFailedError;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;

/**
 * A {@link PlannedLoad} in a {@link DebianContainer} or beside {@link Kubernetes}, which ends with
 * that machine. Not thread-safe.
 */
final class ContainerLoad {
    private static final int MORE = 'm';
    private static final int PAUSE = 'p';

    private final Process process;
    private final Path log;

    /** Starts the load on the release {@code mq}, with the CA in {@code ca.pem}. */
    ContainerLoad(Kubernetes cluster) throws Exception {
        String secretKey =
                cluster.run(
                        "kubectl get secret mq --output 'jsonpath={.data.client-secret-key}' |"
                                + " base64 --decode");
        Shell java =
                cluster.shell()
                        .within(
                                System.getProperty("java.home") + "/bin/java",
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                System.getProperty("java.class.path"),
                                ContainerLoad.class.getName(),
                                "mq.default.svc.cluster.local:9876",
                                secretKey);
        log = cluster.directory().resolve("load.log");
        process = new ProcessBuilder(java.prefix()).redirectError(log.toFile()).start();
    }

    /**
     * Starts the load; {@code packages} is the directory that the container has mounted. Like an
     * application, it keeps the client library that was installed at its start.
     */
    ContainerLoad(Shell system, Path packages, String nameServers) throws Exception {
        for (Class<?> type :
                List.of(
                        ContainerLoad.class,
                        Assertions.class,
                        JUnitException.class,
                        AssertionFailedError.class)) {
            Shell.HOST.run(
                    "mkdir -p \"$2\"; cp -r \"$1\" \"$2\"",
                    Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()),
                    packages.resolve("load"));
        }
        system.run("cp -aL /usr/lib/waystation/{lib,runtime} /opt");
        Shell java =
                system.within(
                        "/opt/runtime/bin/java",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        "/opt/lib/*:load/*:load/test-classes",
                        ContainerLoad.class.getName(),
                        nameServers);
        log = packages.resolve("load.log");
        process = new ProcessBuilder(java.prefix()).redirectError(log.toFile()).start();
    }

    /** See {@link PlannedLoad#awaitMore}. */
    void awaitMore() throws IOException {
        process.getOutputStream().write(MORE);
        process.getOutputStream().flush();
        assertEquals(MORE, process.getInputStream().read(), "the load has ended; see " + log);
    }

    /** Returns the longest send since the last call, in tenths of a second; at most 255. */
    int takeLongestPause() throws IOException {
        awaitMore();
        process.getOutputStream().write(PAUSE);
        process.getOutputStream().flush();
        return process.getInputStream().read();
    }

    /** See {@link PlannedLoad#check}. */
    void check() throws IOException, InterruptedException {
        process.getOutputStream().close();
        assertEquals(0, process.waitFor(), "the load has failed; see " + log);
    }

    /** Runs in the container until the end of its standard input. */
    public static void main(String[] arguments) throws Exception {
        PrintStream responses = System.out;
        System.setOut(System.err);
        ClientOptions options = ClientOptions.of(arguments[0]);
        if (arguments.length > 1) {
            options =
                    options.tls(TlsOptions.trusting(Path.of("ca.pem")))
                            .credentials(new Credentials("application", arguments[1]));
        }
        try (PlannedLoad load = new PlannedLoad(options, "Load")) {
            for (int request = System.in.read(); request >= 0; request = System.in.read()) {
                if (request == MORE) {
                    load.awaitMore();
                    responses.write(MORE);
                } else {
                    responses.write((int) Math.min(255, load.takeLongestSend().toMillis() / 100));
                }
                responses.flush();
            }
            load.check();
        }
    }
}
