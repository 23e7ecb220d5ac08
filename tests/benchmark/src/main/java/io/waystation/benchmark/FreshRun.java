package io.waystation.benchmark;

import io.waystation.benchmark.ReplicationSetup.Running;
import io.waystation.benchmark.load.Mode;
import io.waystation.benchmark.load.Outcome;
import io.waystation.benchmark.load.SendLoad;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;

/** Compares the first seconds of load on servers that have just started with their warm rate. */
@Command(
        name = "fresh",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description =
                "Load on servers that have just started, in intervals, and on the same servers when"
                        + " they are warm.")
final class FreshRun implements Callable<Integer> {
    private static final String TOPIC = "T-fresh";
    private static final int REPLICAS = 3;

    @Option(
            names = "--servers",
            split = ",",
            defaultValue = "NODE_SYNC,ROCKETMQ_SYNC",
            description = "${COMPLETION-CANDIDATES}. Replicated ones have three replicas.")
    private List<ReplicationSetup> servers = List.of();

    @Option(names = "--mode", defaultValue = "SYNC_16", description = "Send mode.")
    private Mode mode = Mode.SYNC_16;

    @Option(names = "--seconds", defaultValue = "45", description = "Length of the fresh period.")
    private int seconds;

    @Option(names = "--interval", defaultValue = "5", description = "Seconds per row.")
    private int intervalSeconds;

    @Option(
            names = "--settle",
            defaultValue = "120",
            description = "Seconds of further load before the warm measurement.")
    private int settleSeconds;

    @Option(
            names = "--warm",
            defaultValue = "15",
            description = "Seconds of the warm measurement; 0 omits it.")
    private int warmSeconds;

    @Option(
            names = "--client-warm-up",
            defaultValue = "30",
            description =
                    "Seconds of load on a separate node first, so that the client is equally warm"
                            + " for all servers.")
    private int clientWarmUpSeconds;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (clientWarmUpSeconds > 0) {
            try (Running node = ReplicationSetup.NODE.start()) {
                node.send(
                        List.of(TOPIC),
                        load -> load.run(mode, Duration.ofSeconds(clientWarmUpSeconds)));
            }
        }
        for (ReplicationSetup setup : servers) {
            try (Running running = setup.start(REPLICAS)) {
                LoadInterval.printHeader(setup + ", " + mode);
                running.send(List.of(TOPIC), load -> measure(running, load));
            }
        }
        return 0;
    }

    private void measure(Running running, SendLoad load) {
        List<Outcome> fresh = new ArrayList<>();
        for (int from = 0; from < seconds; from += intervalSeconds) {
            int to = Math.min(from + intervalSeconds, seconds);
            fresh.add(interval(running, load, to - from, from + " to " + to + " s"));
        }
        Outcome total = fresh.stream().reduce(Outcome::plus).orElseThrow();
        String share = "";
        if (warmSeconds > 0) {
            load.run(mode, Duration.ofSeconds(settleSeconds));
            Outcome warm = interval(running, load, warmSeconds, "warm");
            share =
                    String.format(
                            Locale.ROOT,
                            ", %.2f of the warm rate",
                            total.perSecond() / warm.perSecond());
        }
        System.out.printf(
                Locale.ROOT,
                "%nThe first %d s: %.0f msg/s%s; the longest acknowledged send took %.0f ms.%n",
                seconds,
                total.perSecond(),
                share,
                total.latencyMs(100));
    }

    private Outcome interval(Running running, SendLoad load, int length, String label) {
        LoadInterval interval =
                LoadInterval.measure(
                        running.cost(), () -> load.run(mode, Duration.ofSeconds(length)));
        interval.print(label);
        return interval.outcome();
    }
}
