package io.waystation.system.drill;

import io.waystation.system.server.Prerequisites;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Delays every fsync of some nodes' processes with {@code strace}, until it is closed. */
public final class SlowFsyncs implements AutoCloseable {
    private static final String CALLS = "fsync,fdatasync,msync";

    private final List<Process> tracers = new ArrayList<>();

    public SlowFsyncs(TestCluster nodes, List<String> slow, Duration delay) throws IOException {
        for (var node : nodes.cluster().status().nodes()) {
            if (slow.contains(node.node())) {
                tracers.add(
                        new ProcessBuilder(
                                        "strace",
                                        "--follow-forks",
                                        "--attach=" + node.pid(),
                                        "--trace=" + CALLS,
                                        "--inject="
                                                + CALLS
                                                + ":delay_enter="
                                                + delay.toMillis()
                                                + "ms")
                                .redirectErrorStream(true)
                                .redirectOutput(
                                        nodes.home(node.node()).resolve("strace.log").toFile())
                                .start());
            }
        }
    }

    public static void requireTools() {
        Prerequisites.require(
                Files.isExecutable(Path.of("/usr/bin/strace"))
                        && System.getProperty("user.name").equals("root"),
                "it needs strace, and root to attach it");
    }

    @Override
    public void close() {
        tracers.forEach(Process::destroy);
        tracers.forEach(tracer -> tracer.onExit().join());
    }
}
