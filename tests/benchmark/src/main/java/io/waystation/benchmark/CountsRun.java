package io.waystation.benchmark;

import com.sun.tools.attach.AttachNotSupportedException;

import io.waystation.benchmark.ReplicationSetup.Running;
import io.waystation.benchmark.load.Mode;
import io.waystation.benchmark.load.Outcome;
import io.waystation.benchmark.load.SendLoad;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

import javax.management.remote.JMXConnector;

/** Counts what a message costs each replica. Unlike times, the counts vary little between runs. */
@Command(
        name = "counts",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description =
                "Thread wake-ups, system calls and allocations per message in each process. Needs"
                        + " root and perf.")
final class CountsRun implements Callable<Integer> {
    @Option(
            names = "--servers",
            split = ",",
            defaultValue = "NODE,NODE_SYNC,NODE_RAFT",
            description = "${COMPLETION-CANDIDATES}.")
    private List<ReplicationSetup> servers = List.of();

    @Option(
            names = "--modes",
            split = ",",
            defaultValue = "SYNC_1,SYNC_16",
            description = "Send modes.")
    private List<Mode> modes = List.of();

    @Option(names = "--settle", defaultValue = "40", description = "Seconds of warm-up.")
    private int settleSeconds;

    @Option(names = "--seconds", defaultValue = "5", description = "Seconds per row.")
    private int seconds;

    @Override
    public Integer call() throws IOException, InterruptedException {
        System.out.println(
                "| servers | mode | process | msg/s | wake-ups | system calls | fdatasync |"
                        + " allocated, KiB |");
        System.out.println("|---".repeat(8) + "|");
        for (ReplicationSetup setup : servers) {
            try (Running running = setup.start()) {
                running.send(List.of("T-counts"), load -> measure(setup, running.pids(), load));
            }
        }
        return 0;
    }

    private void measure(ReplicationSetup setup, List<Long> pids, SendLoad load) {
        load.run(Mode.SYNC_16, Duration.ofSeconds(settleSeconds));
        for (Mode mode : modes) {
            for (int i = 0; i < pids.size(); i++) {
                System.out.printf(
                        Locale.ROOT,
                        "| %s | %s | %d | %s |%n",
                        setup,
                        mode,
                        i + 1,
                        row(pids.get(i), load, mode));
            }
        }
    }

    private String row(long pid, SendLoad load, Mode mode) {
        AtomicBoolean isDone = new AtomicBoolean();
        CompletableFuture<Outcome> sending;
        ProcessCounts counts;
        try (JMXConnector jvm = ProcessCounts.connect(pid)) {
            sending = CompletableFuture.supplyAsync(() -> load.runUntil(mode, isDone::get));
            counts = ProcessCounts.measure(pid, jvm, Duration.ofSeconds(seconds));
        } catch (IOException | AttachNotSupportedException e) {
            throw new IllegalStateException("Cannot measure process " + pid, e);
        } finally {
            isDone.set(true);
        }
        Outcome outcome = sending.join();
        // The load and the allocations also cover the time in which perf starts and ends.
        double counted = outcome.perSecond() * seconds;
        return String.format(
                Locale.ROOT,
                "%.0f | %.2f | %.1f | %.2f | %.1f",
                outcome.perSecond(),
                counts.waits() / counted,
                counts.systemCalls() / counted,
                counts.fsyncs() / counted,
                counts.allocatedBytes() / 1024.0 / outcome.acknowledged());
    }
}
