package io.waystation.runner;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the processes that one JVM has started, by a variable in their environment. Nodes leave the
 * JVM's process group and can outlive it, but they inherit its environment. Not thread-safe.
 */
final class Descendants {
    private static final String VARIABLE = "QUALIFICATION_JOB";
    private static final Pattern NODE =
            Pattern.compile("\0io\\.waystation\\.launcher\\.Main\0(.*\0)?run\0");

    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    private final String marker;

    /** Processes that were counted, or belong to others. */
    private final Set<Long> known = new HashSet<>(pids());

    /** Marks a process that is about to start, with an id that no other has. */
    Descendants(ProcessBuilder process, String id) {
        process.environment().put(VARIABLE, id);
        marker = VARIABLE + "=" + id + "\0";
    }

    /** Returns how many node processes have appeared since the last call. */
    int countNewNodes() {
        List<Long> pids = pids();
        known.retainAll(Set.copyOf(pids));
        int nodes = 0;
        for (long pid : pids) {
            if (known.contains(pid)) {
                continue;
            }
            // A process that is being replaced by another program has no environment for a moment.
            String environment = read(pid, "environ");
            if (!environment.isEmpty() && !environment.contains(marker)) {
                known.add(pid);
            } else if (environment.contains(marker) && NODE.matcher(read(pid, "cmdline")).find()) {
                known.add(pid);
                nodes++;
            }
        }
        return nodes;
    }

    /**
     * Kills the marked processes, those in the JVM's session, and all their descendants, and waits
     * for their end. Containers and servers such as nginx replace their environment. Thread-safe.
     */
    void killAll(Process jvm) {
        long deadlineNs = System.nanoTime() + EXIT_TIMEOUT.toNanos();
        Set<ProcessHandle> left = new HashSet<>();
        while (true) {
            // The list is complete before the first kill, because an orphan gets another parent.
            // Each round also finds what was started during the one before.
            left.addAll(find(jvm));
            left.removeIf(process -> !process.isAlive() || sessionOf(process.pid()).isEmpty());
            if (left.isEmpty()) {
                return;
            }
            if (System.nanoTime() - deadlineNs > 0) {
                System.err.println("Failed to end these processes of a test: " + left);
                return;
            }
            left.forEach(ProcessHandle::destroyForcibly);
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    private List<ProcessHandle> find(Process jvm) {
        String session = Long.toString(jvm.pid());
        return pids().stream()
                .filter(pid ->
                        sessionOf(pid).equals(session) || read(pid, "environ").contains(marker))
                .flatMap(pid -> ProcessHandle.of(pid).stream())
                .flatMap(found -> Stream.concat(Stream.of(found), found.descendants()))
                .toList();
    }

    /** Returns an empty string if the process has exited, even if it is still a zombie. */
    private static String sessionOf(long pid) {
        // The state, parent, process group and session follow the name, which can contain anything.
        String stat = read(pid, "stat");
        String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", 5);
        return fields.length < 5 || fields[0].equals("Z") ? "" : fields[3];
    }

    private static List<Long> pids() {
        return Stream.of(Objects.requireNonNull(new File("/proc").list()))
                .filter(name -> Character.isDigit(name.charAt(0)))
                .map(Long::valueOf)
                .toList();
    }

    private static String read(long pid, String file) {
        try {
            return Files.readString(Path.of("/proc/" + pid, file), StandardCharsets.ISO_8859_1);
        } catch (IOException exitedOrForeign) {
            return "";
        }
    }
}
