package io.waystation.benchmark;

import io.waystation.benchmark.driver.Clients;
import io.waystation.benchmark.load.Mode;
import io.waystation.benchmark.load.Outcome;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.system.server.MessageServer;
import io.waystation.system.server.ProcessCost;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.ServerSettings;

import org.apache.rocketmq.client.producer.DefaultMQProducer;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * One round of the startup benchmark. It starts an empty node, leaves it idle, sends a backlog,
 * kills the node and restarts it.
 */
final class StartRun {
    private static final String TOPIC = "T-backlog";

    private final int backlog;
    private final Duration idle;

    StartRun(int backlog, Duration idle) {
        this.backlog = backlog;
        this.idle = idle;
    }

    /**
     * The measurements of one round.
     *
     * @param fifthMiB the anonymous resident memory with a fifth of the backlog
     * @param fullMiB the anonymous resident memory with the full backlog
     * @param restartedMiB the anonymous resident memory after the restart with the full backlog
     */
    record Result(
            double startSeconds,
            double restartSeconds,
            double idleCorePercent,
            double idleMiB,
            double idleResidentMiB,
            double fifthMiB,
            double fullMiB,
            double restartedMiB) {}

    Result run() {
        MessageServer server = ServerKind.WAYSTATION.create(ServerSettings.defaults().asShipped());
        ProcessCost cost = new ProcessCost(server::pids);
        DefaultMQProducer producer = Clients.producer(server.nameServer());
        try {
            double startSeconds = FirstSend.seconds(server, producer);
            LockSupport.parkNanos(idle.dividedBy(3).toNanos());
            double idleCorePercent = cost.corePercent(idle);
            double idleMiB = cost.rssAnonMiB();
            double idleResidentMiB = cost.rssMiB();
            Clients.createTopic(producer, TOPIC);
            fill(producer, backlog / 5);
            double fifthMiB = cost.rssAnonMiB();
            fill(producer, backlog - backlog / 5);
            double fullMiB = cost.rssAnonMiB();
            server.kill();
            double restartSeconds = FirstSend.seconds(server, producer);
            return new Result(
                    startSeconds,
                    restartSeconds,
                    idleCorePercent,
                    idleMiB,
                    idleResidentMiB,
                    fifthMiB,
                    fullMiB,
                    cost.rssAnonMiB());
        } finally {
            producer.shutdown();
            server.close();
            Directories.delete(server.directory());
        }
    }

    private static void fill(DefaultMQProducer producer, int count) {
        Outcome filled = Clients.load(producer, List.of(TOPIC)).fill(Mode.BATCH_32, count);
        if (filled.acknowledged() < count) {
            throw new IllegalStateException("backlog not filled: " + filled);
        }
    }

    static String markdown(List<Result> results) {
        return "| what | median | all rounds |\n|---|---|---|\n"
                + row("start, empty store, s", results, Result::startSeconds)
                + row("start after kill -9 with the backlog, s", results, Result::restartSeconds)
                + row("idle, % of a core", results, Result::idleCorePercent)
                + row("RssAnon idle, MiB", results, Result::idleMiB)
                + row("VmRSS idle, MiB", results, Result::idleResidentMiB)
                + row("RssAnon with a fifth of the backlog, MiB", results, Result::fifthMiB)
                + row("RssAnon with the backlog, MiB", results, Result::fullMiB)
                + row("RssAnon after the restart, MiB", results, Result::restartedMiB);
    }

    private static String row(String title, List<Result> results, ToDoubleFunction<Result> figure) {
        double[] sorted = results.stream().mapToDouble(figure).sorted().toArray();
        String all =
                results.stream()
                        .map(it -> number(figure.applyAsDouble(it)))
                        .collect(Collectors.joining(", "));
        return "| " + title + " | " + number(sorted[sorted.length / 2]) + " | " + all + " |\n";
    }

    private static String number(double value) {
        return String.format(Locale.ROOT, "%.2f", value);
    }
}
