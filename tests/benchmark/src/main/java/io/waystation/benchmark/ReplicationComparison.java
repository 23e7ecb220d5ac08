package io.waystation.benchmark;

import io.waystation.system.server.ProcessCost;
import io.waystation.system.server.ServerSettings.Flush;

import org.apache.rocketmq.client.producer.DefaultMQProducer;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;

/** Compares the cost of replication in Waystation and RocketMQ. */
@Command(
        name = "replication",
        mixinStandardHelpOptions = true,
        description =
                "Replicated servers in turn under the same client on 127.0.0.1: two nodes with"
                    + " strategy sync beside RocketMQ's SYNC_MASTER with a slave, three with raft"
                    + " beside DLedger, and a node alone. Interleaved rounds; prints medians and"
                    + " ratios. Nothing else should run on the machine.")
final class ReplicationComparison implements Callable<Integer> {

    /**
     * The result of one run.
     *
     * @param masterCpu the CPU seconds of the master's process per million messages
     * @param cpu the CPU seconds of all broker processes per million messages
     */
    private record Result(
            ReplicationSetup servers,
            Mode mode,
            double perSecond,
            double p999Ms,
            double masterCpu,
            double cpu,
            long failed,
            double stealPercent) {}

    @Option(
            names = "--rounds",
            defaultValue = "3",
            description = "Number of rounds (${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--seconds",
            defaultValue = "10",
            description = "Seconds per measurement (${DEFAULT-VALUE}).")
    private int seconds;

    @Option(
            names = "--settle",
            defaultValue = "90",
            description = "Seconds of initial warm-up (${DEFAULT-VALUE}).")
    private int settleSeconds;

    @Option(
            names = "--warm-up",
            defaultValue = "5",
            description = "Seconds of the same load before each measurement (${DEFAULT-VALUE}).")
    private int warmUpSeconds;

    @Option(
            names = "--servers",
            split = ",",
            description =
                    "Configurations to run: ${COMPLETION-CANDIDATES}. Default: all but ROCKETMQ.")
    private Set<ReplicationSetup> servers =
            EnumSet.complementOf(EnumSet.of(ReplicationSetup.ROCKETMQ));

    @Option(
            names = "--modes",
            split = ",",
            defaultValue = "SYNC_1,SYNC_16,SYNC_64,PIPELINED",
            description = "Send modes (${DEFAULT-VALUE}).")
    private Set<Mode> modes = EnumSet.noneOf(Mode.class);

    @Option(names = "--flush", defaultValue = "SYNC", description = "Flush mode (${DEFAULT-VALUE})")
    private Flush flush = Flush.SYNC;

    private final List<Result> results = new ArrayList<>();

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new ReplicationComparison()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        for (int round = 1; round <= rounds; round++) {
            List<ReplicationSetup> order = List.copyOf(EnumSet.copyOf(servers));
            for (ReplicationSetup setup : round % 2 == 1 ? order : order.reversed()) {
                measure(setup);
            }
        }
        print("sync", ReplicationSetup.ROCKETMQ_SYNC, ReplicationSetup.NODE_SYNC);
        print("raft", ReplicationSetup.ROCKETMQ_DLEDGER, ReplicationSetup.NODE_RAFT);
        return 0;
    }

    private void measure(ReplicationSetup setup) throws IOException, InterruptedException {
        try (ReplicationSetup.Running running = setup.start(flush)) {
            DefaultMQProducer producer = Clients.producer(running.nameServer());
            try {
                settle(producer);
                for (Mode mode : EnumSet.copyOf(modes)) {
                    String topic = "T-" + mode;
                    Clients.createTopic(producer, topic);
                    SendLoad load = new SendLoad(producer, topic);
                    load.run(mode, Duration.ofSeconds(warmUpSeconds));
                    results.add(run(setup, mode, load, running.costs()));
                    System.out.println(results.getLast());
                }
            } finally {
                producer.shutdown();
            }
        }
    }

    /**
     * Warms up the servers. Results are not representative until JIT compilation ends, which is
     * slow with three JVMs sharing the cores.
     */
    private void settle(DefaultMQProducer producer) {
        Clients.createTopic(producer, "T-settle");
        SendLoad load = new SendLoad(producer, "T-settle");
        load.run(Mode.PIPELINED, Duration.ofSeconds(settleSeconds).dividedBy(2));
        load.run(Mode.SYNC_16, Duration.ofSeconds(settleSeconds).dividedBy(2));
    }

    private Result run(ReplicationSetup setup, Mode mode, SendLoad load, List<ProcessCost> costs) {
        double[] before = costs.stream().mapToDouble(ProcessCost::cpuSeconds).toArray();
        StealTime stealBefore = StealTime.now();
        SendLoad.Outcome outcome = load.run(mode, Duration.ofSeconds(seconds));
        double maxCpu = 0;
        double totalCpu = 0;
        for (int i = 0; i < before.length; i++) {
            double used = costs.get(i).cpuSeconds() - before[i];
            maxCpu = Math.max(maxCpu, used);
            totalCpu += used;
        }
        double million = outcome.acknowledged() / 1e6;
        return new Result(
                setup,
                mode,
                outcome.perSecond(),
                outcome.latencyMs(99.9),
                maxCpu / million,
                totalCpu / million,
                outcome.failed(),
                StealTime.now().percentSince(stealBefore));
    }

    private void print(String strategy, ReplicationSetup theirs, ReplicationSetup ours) {
        if (!servers.containsAll(EnumSet.of(theirs, ours))) {
            return;
        }
        System.out.println(
                "\n| "
                        + strategy
                        + " | RocketMQ msg/s | ours | ratio | master's CPU s/million: RocketMQ |"
                        + " ours | ratio | ours to a node alone | p99.9, ms: RocketMQ | ours |");
        System.out.println("|---".repeat(10) + "|");
        for (Mode mode : EnumSet.copyOf(modes)) {
            Result their = median(theirs, mode);
            Result our = median(ours, mode);
            double standaloneCpu =
                    servers.contains(ReplicationSetup.NODE)
                            ? median(ReplicationSetup.NODE, mode).masterCpu()
                            : Double.NaN;
            System.out.printf(
                    Locale.ROOT,
                    "| %s | %.0f | %.0f | %.2f | %.1f | %.1f | %.2f | %.2f | %.1f | %.1f |%n",
                    mode.title(),
                    their.perSecond(),
                    our.perSecond(),
                    our.perSecond() / their.perSecond(),
                    their.masterCpu(),
                    our.masterCpu(),
                    our.masterCpu() / their.masterCpu(),
                    our.masterCpu() / standaloneCpu,
                    their.p999Ms(),
                    our.p999Ms());
        }
    }

    private Result median(ReplicationSetup setup, Mode mode) {
        return Report.medianRun(
                results.stream().filter(it -> it.servers() == setup && it.mode() == mode),
                Result::perSecond);
    }
}
