package io.waystation.jmstests.benchmark;

import io.waystation.drill.cluster.FreePorts;

import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.server.ActiveMQServers;
import org.apache.activemq.artemis.core.server.JournalType;
import org.apache.activemq.artemis.jms.client.ActiveMQJMSConnectionFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import javax.jms.ConnectionFactory;

/** An Artemis broker in its own process, with fsync and a journal buffer tuned for a fast disk. */
final class ArtemisProcess implements AutoCloseable {
    private static final int JOURNAL_BUFFER_TIMEOUT_NS = 150_000;

    private final String url = "tcp://127.0.0.1:" + FreePorts.allocate(1);
    private final Process process;

    ArtemisProcess() throws IOException {
        Path directory = Files.createTempDirectory(Path.of("target"), "artemis");
        process =
                new ProcessBuilder(
                                ProcessHandle.current().info().command().orElseThrow(),
                                "-Xms512m",
                                // Artemis pages beyond half its heap, and selectors then miss
                                // messages.
                                "-Xmx4g",
                                // It cannot compact its journal without this.
                                "--sun-misc-unsafe-memory-access=allow",
                                "-cp",
                                System.getProperty("java.class.path"),
                                ArtemisProcess.class.getName(),
                                url)
                        .directory(directory.toFile())
                        .redirectError(directory.resolve("output.log").toFile())
                        .start();
        if (process.inputReader().lines().noneMatch("READY"::equals)) {
            throw new IOException("Artemis failed to start; see " + directory);
        }
    }

    public static void main(String[] arguments) throws Exception {
        ActiveMQServers.newActiveMQServer(
                        new ConfigurationImpl()
                                .setSecurityEnabled(false)
                                .setJMXManagementEnabled(false)
                                .setMaxDiskUsage(-1)
                                .setJournalType(JournalType.NIO)
                                .setJournalBufferTimeout_NIO(JOURNAL_BUFFER_TIMEOUT_NS)
                                .addAcceptorConfiguration("tcp", arguments[0]))
                .start();
        System.out.println("READY");
        // Blocks until the parent exits and closes standard input.
        System.in.readAllBytes();
        System.exit(0);
    }

    ConnectionFactory factory() {
        return new ActiveMQJMSConnectionFactory(url);
    }

    String url() {
        return url;
    }

    long pid() {
        return process.pid();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
