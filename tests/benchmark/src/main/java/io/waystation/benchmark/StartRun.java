package io.waystation.benchmark;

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

/** One life of a node: started empty, left idle, filled, killed, started again. */
final class StartRun {
    private static final String TOPIC = "T-backlog";

    private final int backlog;
    private final Duration idle;

    StartRun(int backlog, Duration idle) {
        this.backlog = backlog;
        this.idle = idle;
    }

    /**
     * What a round has found.
     *
     * @param fifthMiB anonymous resident memory with a fifth of the backlog
     * @param fullMiB the same with all of it
     * @param restartedMiB the same after the restart with all of it
     */
    record Found(
            double startSeconds,
            double restartSeconds,
            double idleCorePercent,
            double idleMiB,
            double idleResidentMiB,
            double fifthMiB,
            double fullMiB,
            double restartedMiB) {}

    Found run() {
        MessageServer server = ServerKind.WAYSTATION.create(ServerSettings.defaults().asShipped());
        ProcessCost cost = new ProcessCost(server::pids);
        DefaultMQProducer producer = Clients.producer(server.nameServer());
        try {
            double startSeconds = FirstSend.seconds(server, producer);
            LockSupport.parkNanos(idle.dividedBy(3).toNanos());
            double idleCorePercent = cost.corePercent(idle);
            double idleMiB = cost.rssAnonMiB();
            double idleResidentMiB = cost.rssMiB();
            Clients.makeTopic(producer, TOPIC);
            fill(producer, backlog / 5);
            double fifthMiB = cost.rssAnonMiB();
            fill(producer, backlog - backlog / 5);
            double fullMiB = cost.rssAnonMiB();
            server.kill();
            double restartSeconds = FirstSend.seconds(server, producer);
            return new Found(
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
            Session.delete(server.folder());
        }
    }

    private static void fill(DefaultMQProducer producer, int count) {
        SendLoad.Outcome filled = new SendLoad(producer, TOPIC).fill(count);
        if (filled.acknowledged() < count) {
            throw new IllegalStateException("backlog not filled: " + filled);
        }
    }

    static String markdown(List<Found> found) {
        return "| what | median | all rounds |\n|---|---|---|\n"
                + row("start, empty store, s", found, Found::startSeconds)
                + row("start after kill -9 with the backlog, s", found, Found::restartSeconds)
                + row("idle, % of a core", found, Found::idleCorePercent)
                + row("RssAnon idle, MiB", found, Found::idleMiB)
                + row("VmRSS idle, MiB", found, Found::idleResidentMiB)
                + row("RssAnon with a fifth of the backlog, MiB", found, Found::fifthMiB)
                + row("RssAnon with the backlog, MiB", found, Found::fullMiB)
                + row("RssAnon after the restart, MiB", found, Found::restartedMiB);
    }

    private static String row(String what, List<Found> found, ToDoubleFunction<Found> figure) {
        double[] sorted = found.stream().mapToDouble(figure).sorted().toArray();
        String all =
                found.stream()
                        .map(it -> number(figure.applyAsDouble(it)))
                        .collect(Collectors.joining(", "));
        return "| " + what + " | " + number(sorted[sorted.length / 2]) + " | " + all + " |\n";
    }

    private static String number(double value) {
        return String.format(Locale.ROOT, "%.2f", value);
    }
}
