package io.waystation.benchmark.compare;

import com.sun.tools.attach.VirtualMachine;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** Runs async-profiler in one side's servers and in this process, during that side's turns only. */
final class Profiler {
    private final String event;
    private final Path prefix;
    private final Path library;
    private final Map<String, Long> processes = new LinkedHashMap<>();
    private boolean hasStarted;

    Profiler(String event, List<Long> servers, Path prefix) throws IOException {
        this.event = event;
        this.prefix = prefix;
        servers.forEach(pid -> processes.put("server" + (processes.size() + 1), pid));
        processes.put("client", ProcessHandle.current().pid());
        library = prefix.resolveSibling("libasyncProfiler.so");
        if (!Files.exists(library)) {
            Files.createDirectories(library.getParent());
            String platform = System.getProperty("os.arch").equals("aarch64") ? "arm64" : "x64";
            String resource = "/linux-" + platform + "/" + library.getFileName();
            try (InputStream bytes = Profiler.class.getResourceAsStream(resource)) {
                Files.copy(
                        Objects.requireNonNull(bytes, "async-profiler is missing: rebuild"),
                        library);
            }
        }
    }

    /** Collects samples until the result is closed. */
    AutoCloseable resume() throws Exception {
        execute(_ -> (hasStarted ? "resume" : "start") + ",quiet,event=" + event);
        hasStarted = true;
        return () -> execute(_ -> "stop,quiet");
    }

    /** Writes a flame graph, the collapsed stacks and the top methods of each process. */
    void write() throws Exception {
        if (hasStarted) {
            execute(file -> "dump,flamegraph,file=" + file + ".html");
            execute(file -> "dump,collapsed,file=" + file + ".collapsed");
            execute(file -> "dump,flat=50,file=" + file + ".txt");
            System.out.println("Profiles: " + prefix + "-*");
        }
    }

    private void execute(Function<String, String> commandForFile) throws Exception {
        for (Map.Entry<String, Long> process : processes.entrySet()) {
            VirtualMachine jvm = VirtualMachine.attach(process.getValue().toString());
            try {
                jvm.loadAgentPath(
                        library.toString(), commandForFile.apply(prefix + "-" + process.getKey()));
            } finally {
                jvm.detach();
            }
        }
    }
}
