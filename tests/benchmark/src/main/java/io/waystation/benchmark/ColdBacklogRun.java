package io.waystation.benchmark;

import io.waystation.benchmark.driver.Clients;
import io.waystation.benchmark.load.Mode;
import io.waystation.benchmark.load.Outcome;
import io.waystation.benchmark.load.SendLoad;
import io.waystation.benchmark.load.Waits;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.system.server.MessageServer;
import io.waystation.system.server.ProcessCost;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.ServerSettings;

import org.apache.rocketmq.client.producer.DefaultMQProducer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;

/**
 * Measures a live producer alone, beside a consumer that reads a backlog from disk, and beside one
 * that reads the same backlog from the page cache.
 */
final class ColdBacklogRun {
    private static final String BACKLOG = "T-backlog";
    private static final String LIVE = "T-live";
    private static final int WARM_UP_MESSAGES_MAX = 400_000;

    private final Mode mode;
    private final Duration settle;
    private final Duration measured;
    private final MessageServer server =
            ServerKind.WAYSTATION.create(ServerSettings.defaults().asShipped());
    private final ProcessCost cost = new ProcessCost(server::pids);

    ColdBacklogRun(Mode mode, Duration settle, Duration measured) {
        this.mode = mode;
        this.settle = settle;
        this.measured = measured;
    }

    void run(int backlog) throws IOException, InterruptedException {
        DefaultMQProducer producer = Clients.producer(server.nameServer());
        try {
            server.start();
            Clients.createTopic(producer, BACKLOG);
            Outcome filled = Clients.load(producer, List.of(BACKLOG)).fill(Mode.BATCH_32, backlog);
            if (filled.acknowledged() < backlog) {
                throw new IllegalStateException("backlog not filled: " + filled);
            }
            // Linux does not evict pages that a process has mapped.
            server.stop();
            evict(server.directory());
            server.start();
            measure(producer, backlog);
        } finally {
            producer.shutdown();
            server.close();
            Directories.delete(server.directory());
        }
    }

    private void measure(DefaultMQProducer producer, int backlog) {
        Clients.createTopic(producer, LIVE);
        SendLoad live = Clients.load(producer, List.of(LIVE));
        long sent = live.run(mode, settle).acknowledged();
        consume("G-warm-up", LIVE, (int) Math.min(sent, WARM_UP_MESSAGES_MAX));
        LoadInterval.printHeader("the producer");
        LoadInterval.measure(cost, () -> live.run(mode, measured)).print("alone");
        for (String cache : List.of("cold", "warm")) {
            CompletableFuture<Outcome> read = new CompletableFuture<>();
            LoadInterval interval =
                    LoadInterval.measure(
                            cost,
                            () -> {
                                CompletableFuture<Outcome> _ =
                                        read.completeAsync(
                                                () -> consume("G-" + cache, BACKLOG, backlog));
                                return live.runUntil(mode, read::isDone);
                            });
            interval.print(
                    String.format(
                            Locale.ROOT,
                            "beside %.0f msg/s from a %s cache",
                            read.join().perSecond(),
                            cache));
        }
    }

    /** Consumes stored messages with a new group. The time begins at the first one. */
    private Outcome consume(String group, String topic, int count) {
        CountDownLatch first = new CountDownLatch(1);
        CountDownLatch left = new CountDownLatch(count);
        var consumer =
                Clients.consumer(
                        server.nameServer(),
                        group,
                        topic,
                        _ -> {
                            first.countDown();
                            left.countDown();
                        });
        try {
            Waits.await(first);
            long startNs = System.nanoTime();
            Waits.await(left);
            return Outcome.since(startNs, count);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        } finally {
            consumer.shutdown();
        }
    }

    /** Removes the files in a directory, and no others, from the page cache. */
    private static void evict(Path directory) throws IOException, InterruptedException {
        try (Stream<Path> tree = Files.walk(directory)) {
            for (Path file : tree.filter(Files::isRegularFile).toList()) {
                Process dd =
                        new ProcessBuilder(
                                        "dd",
                                        "if=" + file,
                                        "iflag=nocache",
                                        "count=0",
                                        "status=none")
                                .inheritIO()
                                .start();
                if (dd.waitFor() != 0) {
                    throw new IOException("Failed to evict " + file + " from the page cache");
                }
            }
        }
    }
}
