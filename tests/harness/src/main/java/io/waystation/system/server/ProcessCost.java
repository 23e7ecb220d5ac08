package io.waystation.system.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reads the CPU time, memory use, threads and file use of a server's processes from {@code /proc}.
 */
public final class ProcessCost {
    /**
     * The unit of the CPU times in /proc (USER_HZ), which is 100 ticks per second on every Linux
     * that Java runs on.
     */
    private static final double TICKS_PER_SECOND = 100;

    private static final int USER_TIME = 11;
    private static final int SYSTEM_TIME = 12;

    private final Supplier<List<Long>> pids;

    public ProcessCost(Supplier<List<Long>> pids) {
        this.pids = pids;
    }

    /** Returns the total user and system CPU time of the server's processes, in seconds. */
    public double cpuSeconds() {
        return pids.get().stream().mapToDouble(ProcessCost::cpuSeconds).sum();
    }

    /**
     * Blocks for the given duration and returns the CPU use during it, as a percentage of one core.
     */
    public double corePercent(Duration length) {
        double before = cpuSeconds();
        long startNs = System.nanoTime();
        long untilNs = startNs + length.toNanos();
        while (System.nanoTime() < untilNs) {
            LockSupport.parkNanos(untilNs - System.nanoTime());
        }
        return (cpuSeconds() - before) / ((System.nanoTime() - startNs) / 1e9) * 100;
    }

    public double rssAnonMiB() {
        return memoryMiB("RssAnon:");
    }

    public double rssMiB() {
        return memoryMiB("VmRSS:");
    }

    public double pageTablesMiB() {
        return memoryMiB("VmPTE:");
    }

    /** Returns the number of memory mappings, which {@code vm.max_map_count} limits. */
    public long mappings() {
        return pids.get().stream()
                .mapToLong(pid -> lines(Path.of("/proc", pid.toString(), "maps")).size())
                .sum();
    }

    /** Returns the number of threads, including those of the JVM itself. */
    public long threads() {
        return sum("status", "Threads:");
    }

    /** Returns the amount of data that was read from disk, as opposed to the page cache. */
    public double diskReadMiB() {
        return sum("io", "read_bytes:") / (1024.0 * 1024);
    }

    /** Returns the bytes written to files. The kernel counts them when a page becomes dirty. */
    public long diskWrittenBytes() {
        return sum("io", "write_bytes:");
    }

    /** Returns the number of open file descriptors, including sockets. */
    public long openFiles() {
        return pids.get().stream().mapToLong(ProcessCost::openFiles).sum();
    }

    private static long openFiles(long pid) {
        try (Stream<Path> open = Files.list(Path.of("/proc", Long.toString(pid), "fd"))) {
            return open.count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private double memoryMiB(String field) {
        return sum("status", field) / 1024.0;
    }

    private long sum(String file, String field) {
        return pids.get().stream()
                .flatMap(pid -> lines(Path.of("/proc", pid.toString(), file)).stream())
                .filter(line -> line.startsWith(field))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D+", "")))
                .sum();
    }

    private static double cpuSeconds(long pid) {
        String stat = lines(Path.of("/proc", Long.toString(pid), "stat")).getFirst();
        // Skips the command name before splitting, because the name may contain spaces.
        List<String> fields = List.of(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1));
        return (Double.parseDouble(fields.get(USER_TIME))
                        + Double.parseDouble(fields.get(SYSTEM_TIME)))
                / TICKS_PER_SECOND;
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
