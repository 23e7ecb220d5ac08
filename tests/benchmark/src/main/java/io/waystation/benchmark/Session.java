package io.waystation.benchmark;

import io.waystation.benchmark.SendLoad.Outcome;
import io.waystation.system.server.Locations;
import io.waystation.system.server.MessageServer;
import io.waystation.system.server.ProcessCost;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.ServerSettings;
import io.waystation.system.server.ServerSettings.Flush;

import org.apache.rocketmq.client.producer.DefaultMQProducer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One benchmark round for one server and flush mode. It measures every workload ({@link Mode}), and
 * then the server's {@link Footprint}.
 */
final class Session {
    private static final int WARM_UP_GROUPS = 3;
    private static final int MEASURED_GROUPS = 5;

    private final ServerKind kind;
    private final Flush flush;
    private final int round;
    private final Plan plan;
    private final Set<Mode> modes;
    private final MessageServer server;
    private final ProcessCost cost;
    private final List<Figure> figures = new ArrayList<>();

    Session(ServerKind kind, Flush flush, int round, Plan plan, Set<Mode> modes) {
        this.kind = kind;
        this.flush = flush;
        this.round = round;
        this.plan = plan;
        this.modes = modes;
        this.server = kind.create(ServerSettings.defaults().asShipped().flush(flush));
        this.cost = new ProcessCost(server::pids);
    }

    /** The measurements of a session. */
    record Result(List<Figure> figures, Footprint footprint) {}

    /**
     * Runs all measurements and then deletes the server's data.
     *
     * @param withFootprint whether to also measure idle CPU use and the restart time with a backlog
     */
    Result run(boolean withFootprint) {
        double fdatasyncUs = DiskProbe.fdatasyncP50Us(Locations.servers());
        DefaultMQProducer producer = Clients.producer(server.nameServer());
        try {
            double startSeconds = FirstSend.seconds(server, producer);
            Footprint footprint;
            try (PeakMemoryMonitor memory = new PeakMemoryMonitor(cost)) {
                measureModes(producer);
                footprint =
                        new Footprint(
                                kind.name(),
                                flush.name(),
                                round,
                                startSeconds,
                                Double.NaN,
                                withFootprint ? idleCorePercent() : Double.NaN,
                                memory.rssAnonMiB(),
                                memory.rssMiB(),
                                fdatasyncUs);
            }
            if (withFootprint) {
                footprint = footprint.withRestartSeconds(restartSeconds(producer));
            }
            return new Result(figures, footprint);
        } finally {
            producer.shutdown();
            server.close();
            delete(server.directory());
        }
    }

    private void measureModes(DefaultMQProducer producer) {
        SendLoad warm = new SendLoad(producer, "T-warm");
        Clients.createTopic(producer, "T-warm");
        warm.run(Mode.PIPELINED, plan.settle().dividedBy(2));
        warm.run(Mode.SYNC_16, plan.settle().dividedBy(2));
        for (Mode mode : modes) {
            measure(producer, mode);
        }
    }

    private void measure(DefaultMQProducer producer, Mode mode) {
        System.out.println("  " + mode);
        String topic = "T-" + mode.name();
        switch (mode) {
            case CONSUME -> consume(producer, topic);
            case LATENCY -> {
                ReceiveLoad load = new ReceiveLoad(server.nameServer(), producer);
                record(
                        mode,
                        () ->
                                load.fixedRate(
                                        topic,
                                        plan.ratePerSecond(),
                                        plan.warmUp(),
                                        plan.measured()));
            }
            default -> {
                Clients.createTopic(producer, topic);
                SendLoad load = new SendLoad(producer, topic);
                load.run(mode, plan.warmUp());
                record(mode, () -> load.run(mode, plan.measured()));
            }
        }
    }

    /**
     * Measures consumption from a backlog. The first groups warm up the client and the server.
     * Several are measured, because one takes only about two seconds.
     */
    private void consume(DefaultMQProducer producer, String topic) {
        Clients.createTopic(producer, topic);
        new SendLoad(producer, topic).fill(plan.consumed());
        ReceiveLoad load = new ReceiveLoad(server.nameServer(), producer);
        for (int i = 0; i < WARM_UP_GROUPS; i++) {
            load.backlog("G-warm-" + i, topic, plan.consumed());
        }
        record(
                Mode.CONSUME,
                () ->
                        IntStream.range(0, MEASURED_GROUPS)
                                .mapToObj(
                                        i ->
                                                load.backlog(
                                                        "G-measured-" + i, topic, plan.consumed()))
                                .reduce(Outcome::plus)
                                .orElseThrow());
    }

    private void record(Mode mode, Supplier<Outcome> load) {
        double cpuBefore = cost.cpuSeconds();
        Outcome outcome = load.get();
        double cpu = cost.cpuSeconds() - cpuBefore;
        Figure figure =
                new Figure(
                        kind.name(),
                        flush.name(),
                        mode,
                        round,
                        outcome.acknowledged() / outcome.seconds(),
                        outcome.latencies().getValueAtPercentile(50) / 1e3,
                        outcome.latencies().getValueAtPercentile(99) / 1e3,
                        outcome.latencies().getValueAtPercentile(99.9) / 1e3,
                        outcome.latencies().getMaxValue() / 1e3,
                        cpu / outcome.acknowledged() * 1e6,
                        outcome.failed());
        figures.add(figure);
        System.out.println("  " + figure);
    }

    private double idleCorePercent() {
        LockSupport.parkNanos(plan.idle().toNanos() / 3);
        return cost.corePercent(plan.idle());
    }

    /**
     * Creates a backlog, kills the server, and returns the restart time that a running client
     * observes.
     */
    private double restartSeconds(DefaultMQProducer producer) {
        Clients.createTopic(producer, "T-backlog");
        Outcome filled = new SendLoad(producer, "T-backlog").fill(plan.backlog());
        if (filled.acknowledged() < plan.backlog()) {
            throw new IllegalStateException("backlog not filled: " + filled);
        }
        server.kill();
        return FirstSend.seconds(server, producer);
    }

    /** Deletes a server's directory recursively. */
    static void delete(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
