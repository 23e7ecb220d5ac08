package io.waystation.runner;

import org.jacoco.core.analysis.Analyzer;
import org.jacoco.core.analysis.CoverageBuilder;
import org.jacoco.core.analysis.ICounter;
import org.jacoco.core.data.ExecutionData;
import org.jacoco.core.data.ExecutionDataStore;
import org.jacoco.core.runtime.RemoteControlReader;
import org.jacoco.core.runtime.RemoteControlWriter;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Collects JaCoCo's data from any number of JVMs. It polls them, because a node that is killed
 * cannot write a file. Thread-safe.
 */
final class CoverageCollector {

    /** What a killed node has run in this last interval is not counted. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private final ServerSocket port = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final ExecutionDataStore data = new ExecutionDataStore();

    /** Listens until the JVM exits. */
    CoverageCollector() throws IOException {
        Thread _ = Thread.startVirtualThread(this::accept);
    }

    /** Returns the flag that makes a JVM report to this collector. */
    String flag(Path agent) {
        return "-javaagent:%s=output=tcpclient,address=127.0.0.1,port=%d,includes=io.waystation.*"
                .formatted(agent, port.getLocalPort());
    }

    /** Counts the branches of the classes in a directory. */
    synchronized ICounter branches(Path classes) throws IOException {
        CoverageBuilder coverage = new CoverageBuilder();
        new Analyzer(data, coverage).analyzeAll(classes.toFile());
        return coverage.getBundle("").getBranchCounter();
    }

    private void accept() {
        try {
            while (true) {
                Socket jvm = port.accept();
                Thread _ = Thread.startVirtualThread(() -> receive(jvm));
            }
        } catch (IOException e) {
            throw new IllegalStateException("Failed to accept a JVM", e);
        }
    }

    private void receive(Socket jvm) {
        try (jvm) {
            RemoteControlWriter requests = new RemoteControlWriter(jvm.getOutputStream());
            RemoteControlReader responses =
                    new RemoteControlReader(new BufferedInputStream(jvm.getInputStream()));
            responses.setSessionInfoVisitor(_ -> {});
            responses.setExecutionDataVisitor(this::add);
            Thread _ = Thread.startVirtualThread(() -> poll(requests));
            while (responses.read()) {
                // The visitor has stored the response.
            }
        } catch (IOException killed) {
            // Its earlier responses are stored.
        }
    }

    private static void poll(RemoteControlWriter requests) {
        try {
            while (true) {
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
                requests.visitDumpCommand(true, true);
            }
        } catch (IOException ended) {
            // The JVM has exited.
        }
    }

    private synchronized void add(ExecutionData ofClass) {
        data.put(ofClass);
    }
}
