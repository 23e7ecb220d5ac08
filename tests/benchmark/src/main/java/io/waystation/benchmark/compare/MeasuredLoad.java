package io.waystation.benchmark.compare;

import io.waystation.benchmark.load.Outcome;
import io.waystation.benchmark.load.Workload;
import io.waystation.benchmark.servers.Servers;
import io.waystation.system.server.ProcessCost;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A workload on real servers, whose cost is read from {@code /proc}. */
final class MeasuredLoad implements Alternation.Contender, AutoCloseable {
    private static final long CLIENT_PID = ProcessHandle.current().pid();

    private final Workload workload;
    private final Servers servers;
    private final @Nullable Profiler profiler;
    private final List<ProcessCost> each;
    private final ProcessCost all;
    private final ProcessCost resting;
    private final ProcessCost client = cost(List.of(CLIENT_PID));
    private final List<Long> serversAndClient;

    MeasuredLoad(Workload workload, Servers servers, Servers others, @Nullable Profiler profiler) {
        this.workload = workload;
        this.servers = servers;
        this.profiler = profiler;
        each = servers.pids().stream().map(pid -> cost(List.of(pid))).toList();
        all = cost(servers.pids());
        resting = cost(others.pids());
        serversAndClient = Stream.concat(servers.pids().stream(), Stream.of(CLIENT_PID)).toList();
    }

    private static ProcessCost cost(List<Long> pids) {
        return new ProcessCost(() -> pids);
    }

    @Override
    public Workload workload() {
        return workload;
    }

    @Override
    public Turn measure(Duration length) throws Exception {
        try (AutoCloseable _ = profiler == null ? null : profiler.resume()) {
            LogVolume logs = LogVolume.of(serversAndClient);
            double[] before = each.stream().mapToDouble(ProcessCost::cpuSeconds).toArray();
            double clientBefore = client.cpuSeconds();
            double restingBefore = resting.cpuSeconds();
            long startNs = System.nanoTime();
            Outcome outcome = workload.run(length);
            double seconds = (System.nanoTime() - startNs) / 1e9;
            var used =
                    IntStream.range(0, before.length)
                            .mapToDouble(i -> each.get(i).cpuSeconds() - before[i])
                            .summaryStatistics();
            Turn turn =
                    new Turn(
                            outcome,
                            seconds,
                            used.getSum(),
                            used.getMax(),
                            client.cpuSeconds() - clientBefore,
                            resting.cpuSeconds() - restingBefore,
                            all.rssAnonMiB(),
                            all.threads());
            logs.requireNoLoggingOf(outcome.acknowledged());
            return turn;
        }
    }

    @Override
    public void settle() throws IOException, InterruptedException {
        servers.awaitReplicas();
        var writes = new BackgroundWrites(all::diskWrittenBytes, BackgroundWrites::sleepAndFlush);
        if (servers.defersWrites()) {
            writes.awaitEnd();
        } else {
            writes.awaitQuiet();
        }
    }

    @Override
    public void close() throws Exception {
        try (workload) {
            if (profiler != null) {
                profiler.write();
            }
        }
    }
}
