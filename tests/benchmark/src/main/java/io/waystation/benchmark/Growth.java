package io.waystation.benchmark;

import io.waystation.benchmark.ReplicationSetup.Running;
import io.waystation.benchmark.dr.Deployment;
import io.waystation.benchmark.driver.Clients;
import io.waystation.benchmark.load.Mode;
import io.waystation.benchmark.load.SendLoad;

import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The {@code growth} command, which shows how cost changes with time, data and topics. */
@Command(
        name = "growth",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description =
                "Measures how throughput, latency, memory and threads change with time, data"
                        + " and topics. Nothing else should run on the machine.")
final class Growth {
    private static final String TOPIC = "T-growth";
    private static final int SEGMENTS_RETAINED = 4;

    @Option(
            names = "--mode",
            defaultValue = "SYNC_16",
            scope = ScopeType.INHERIT,
            description = "Send mode.")
    private Mode mode = Mode.SYNC_16;

    @Option(
            names = "--settle",
            defaultValue = "60",
            scope = ScopeType.INHERIT,
            description = "Seconds of load before the first measurement.")
    private int settleSeconds;

    @Option(
            names = "--seconds",
            defaultValue = "30",
            scope = ScopeType.INHERIT,
            description = "Seconds per row.")
    private int seconds;

    public static void main(String[] arguments) {
        Deployment.killNodesOnExit();
        System.exit(new CommandLine(new Growth()).execute(arguments));
    }

    @Command(
            mixinStandardHelpOptions = true,
            showDefaultValues = true,
            description = "Producers and a consumer on two sync nodes, while retention deletes.")
    void steady(
            @Option(names = "--intervals", defaultValue = "60", description = "Number of rows.")
                    int intervals,
            @Option(
                            names = "--retention-mib",
                            defaultValue = "2048",
                            description = "Size limit of the log.")
                    long retentionMiB)
            throws IOException, InterruptedException {
        long bytes = retentionMiB << 20;
        try (Running running =
                ReplicationSetup.nodes(
                        "sync",
                        2,
                        Map.of(
                                "broker.retention.bytes",
                                Long.toString(bytes),
                                "store.segment.bytes",
                                Long.toString(bytes / SEGMENTS_RETAINED)))) {
            LoadInterval.printHeader("both nodes");
            running.send(List.of(TOPIC), load -> sendAndConsume(running, load, intervals));
        }
    }

    private void sendAndConsume(Running running, SendLoad load, int intervals) {
        LongAdder received = new LongAdder();
        DefaultMQPushConsumer consumer =
                Clients.consumer(
                        running.nameServer(), "G-growth", TOPIC, _ -> received.increment());
        try {
            load.run(mode, Duration.ofSeconds(settleSeconds));
            for (int i = 1; i <= intervals; i++) {
                received.reset();
                LoadInterval interval = measure(running, load);
                long storedMiB = bytesIn(running.directory().toFile()) >> 20;
                interval.print(
                        i * seconds
                                + " s: "
                                + received
                                + " consumed, "
                                + storedMiB
                                + " MiB of files");
            }
        } finally {
            consumer.shutdown();
        }
    }

    /** Uses {@link File}, which tolerates files that retention deletes meanwhile. */
    private static long bytesIn(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Stream.of(children).mapToLong(Growth::bytesIn).sum();
    }

    @Command(
            mixinStandardHelpOptions = true,
            showDefaultValues = true,
            description = "A consumer that reads a backlog from disk, beside a live producer.")
    void cold(
            @Option(names = "--backlog", defaultValue = "2000000", description = "Messages.")
                    int backlog)
            throws IOException, InterruptedException {
        new ColdBacklogRun(mode, Duration.ofSeconds(settleSeconds), Duration.ofSeconds(seconds))
                .run(backlog);
    }

    @Command(
            mixinStandardHelpOptions = true,
            showDefaultValues = true,
            description = "Sends to randomly chosen topics of eight queues.")
    void topics(
            @Option(
                            names = "--counts",
                            split = ",",
                            defaultValue = "10,10000",
                            description = "Numbers of topics.")
                    List<Integer> counts,
            @Option(
                            names = "--server",
                            defaultValue = "NODE",
                            description = "${COMPLETION-CANDIDATES}.")
                    ReplicationSetup setup)
            throws IOException, InterruptedException {
        LoadInterval.printHeader("topics");
        for (int count : counts) {
            try (Running running = setup.start()) {
                settleAndMeasure(
                        running, IntStream.range(0, count).mapToObj(i -> "T-" + i).toList(), count);
            }
        }
    }

    private void settleAndMeasure(Running running, List<String> topics, int label) {
        running.send(
                topics,
                load -> {
                    load.run(mode, Duration.ofSeconds(settleSeconds));
                    measure(running, load).print(Integer.toString(label));
                });
    }

    private LoadInterval measure(Running running, SendLoad load) {
        return LoadInterval.measure(
                running.cost(), () -> load.run(mode, Duration.ofSeconds(seconds)));
    }
}
