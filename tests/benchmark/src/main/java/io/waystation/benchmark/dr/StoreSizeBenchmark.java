package io.waystation.benchmark.dr;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Puller;
import io.waystation.client.Waystation;
import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.LocalCluster;
import io.waystation.drill.cluster.NodeDisk;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.StoreScrub;
import io.waystation.spi.GroupName;
import io.waystation.store.lmdb.LmdbGroupStoreProvider;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.system.server.ProcessCost;

import org.awaitility.Awaitility;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/** The {@code sizes} command, which shows what depends on the size of a store. */
@Command(
        name = "sizes",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description =
                "Fills two sync replicas beside a third voter, on 127.0.0.1, and measures start,"
                    + " failover, scrub, backups, a rebuild and memory. Prints a Markdown table."
                    + " Needs 2.5 times the store size on disk. Nothing else should run on the"
                    + " machine.")
final class StoreSizeBenchmark implements Callable<Integer> {
    private static final String GROUP = "g1";
    private static final String MASTER = "n1";
    private static final String SLAVE = "n2";
    private static final int IN_FLIGHT = 1_024;
    private static final int LOAD_PER_SECOND = 2_000;
    private static final int SEGMENTS_MIN = 3;

    /** Even, so that the first master is the master again afterwards. */
    private static final int FAILOVERS = 4;

    @Option(names = "--store-mib", defaultValue = "2048", description = "Size limit of the log.")
    private long storeMiB;

    @Option(names = "--segment-mib", defaultValue = "512", description = "Size of a segment.")
    private long segmentMiB;

    private double storedMiB;

    public static void main(String[] arguments) {
        Deployment.killNodesOnExit();
        System.exit(new CommandLine(new StoreSizeBenchmark()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException {
        if (segmentMiB < 1 || storeMiB < SEGMENTS_MIN * segmentMiB) {
            System.err.println("--segment-mib must be from 1 to a third of --store-mib");
            return 2;
        }
        try (Deployment nodes = new Deployment(plan())) {
            nodes.start();
            LocalCluster cluster = nodes.cluster();
            System.out.println("| Measurement | Result |\n|---|---|");
            fill(cluster);
            footprint(nodes, "after filling");
            failovers(cluster);
            footprint(nodes, "after its restart");
            cluster.stop(SLAVE);
            scrub(cluster.home(SLAVE).resolve("data/groups/" + GROUP));
            new NodeDisk(cluster.home(SLAVE)).empty();
            backups(nodes);
            rebuild(cluster);
            footprint(nodes, "after reading everything");
        }
        return 0;
    }

    private ClusterPlan plan() {
        // A segment ends only between two flushes, so small segments need small flushes.
        long flushBytes = Math.min(8 << 20, (segmentMiB << 20) / 4);
        return new ClusterPlan(
                3,
                1,
                "sync",
                Map.of(
                        ClusterPlan.ZONES,
                        "a,a,witness",
                        "broker.minInSync",
                        "1",
                        "broker.retention.bytes",
                        Long.toString(storeMiB << 20),
                        "scrub.intervalHours",
                        "0",
                        "store.segment.bytes",
                        Long.toString(segmentMiB << 20),
                        "store.lmdb.bytes",
                        Long.toString(flushBytes)));
    }

    /** Exceeds the size limit, so that an empty replica needs a snapshot. */
    private void fill(LocalCluster cluster) {
        send(cluster, storeMiB << 20);
        try (Waystation client = Waystation.connect(ClientOptions.of(cluster.nameServers()))) {
            Puller puller = client.puller("reader");
            Awaitility.await()
                    .atMost(timeout())
                    .until(() -> puller.minOffset(puller.queues(Deployment.TOPIC).getFirst()) > 0);
        }
        cluster.awaitInSync(timeout());
    }

    private void send(LocalCluster cluster, long bytes) {
        try (Senders load = new Senders(cluster.nameServers(), Integer.MAX_VALUE, IN_FLIGHT)) {
            Awaitility.await()
                    .atMost(timeout())
                    .until(() -> load.acknowledged() * Senders.BODY_BYTES >= bytes);
        }
    }

    private void failovers(LocalCluster cluster) {
        Message message = Message.of(Deployment.TOPIC, "probe");
        try (Waystation client = Waystation.connect(ClientOptions.of(cluster.nameServers()));
                Producer producer = client.producer(ProducerOptions.group("probe"));
                OutageProbe probe = new OutageProbe(() -> producer.send(message).offset() >= 0)) {
            for (int round = 1; round <= FAILOVERS; round++) {
                probe.awaitRecovery();
                String master = cluster.awaitMasters(timeout()).master(GROUP).orElseThrow().node();
                cluster.kill(master);
                System.out.printf(
                        "| kill -9 of the master, round %d | sends pause %.2f s; it starts in %.1f"
                                + " s, and is in sync %.1f s later |%n",
                        round,
                        probe.awaitRecovery(),
                        seconds(() -> cluster.start(List.of(master), timeout())),
                        seconds(() -> cluster.awaitInSync(timeout())));
            }
        }
    }

    /** Runs in this process, because a node's scrub has a rate limit and starts at its own time. */
    private void scrub(Path directory) {
        try (GroupStore store =
                new LmdbGroupStoreProvider(Map.of()).open(new GroupName(GROUP), directory)) {
            storedMiB = store.status().bytesOnDisk() / (double) (1 << 20);
            System.out.printf(
                    "| Store | %.0f MiB in %d segments |%n",
                    storedMiB, Directories.list(directory.resolve("segments")).size());
            StoreScrub pass = store.scrub();
            printRate(
                    "Scrub without its rate limit",
                    () -> {
                        long bytes = 0;
                        while (bytes != StoreScrub.DONE) {
                            bytes = pass.step();
                        }
                    });
        }
    }

    private void backups(Deployment nodes) {
        Path backups = nodes.directory().resolve("backups");
        Path full = backups.resolve("full");
        printRate(
                "Full backup",
                () -> nodes.command("backup", "create", "--no-encryption", "--to=" + full));
        send(nodes.cluster(), (storeMiB << 20) / 100);
        printRate(
                "Incremental backup after 1 % of new messages",
                () ->
                        nodes.command(
                                "backup",
                                "create",
                                "--no-encryption",
                                "--base=" + full,
                                "--to=" + backups.resolve("next")));
        Directories.delete(backups);
    }

    private void rebuild(LocalCluster cluster) {
        try (Senders load = new Senders(cluster.nameServers(), LOAD_PER_SECOND, IN_FLIGHT)) {
            double seconds =
                    printRate(
                            "Start and rebuild of an empty replica",
                            () -> {
                                cluster.start(List.of(SLAVE), timeout());
                                cluster.awaitInSync(timeout());
                            });
            System.out.printf(
                    "| Sends during the rebuild | %.0f of %d per second |%n",
                    load.acknowledged() / seconds, LOAD_PER_SECOND);
        }
    }

    private static void footprint(Deployment nodes, String moment) throws IOException {
        List<Long> pids = List.of(nodes.pid());
        ProcessCost cost = new ProcessCost(() -> pids);
        System.out.printf(
                "| Node %s %s | RssAnon %.0f MiB, page tables %.1f MiB, %d mappings, %d"
                        + " descriptors, live heap %.0f MiB |%n",
                MASTER,
                moment,
                cost.rssAnonMiB(),
                cost.pageTablesMiB(),
                cost.mappings(),
                cost.openFiles(),
                nodes.liveHeapMiB());
    }

    /** Prints and returns the seconds that a task on the whole store takes. */
    private double printRate(String name, Runnable task) {
        double seconds = seconds(task);
        System.out.printf(
                "| %s | %.1f s, %.0f MiB of the store per second |%n",
                name, seconds, storedMiB / seconds);
        return seconds;
    }

    private static double seconds(Runnable task) {
        long startNs = System.nanoTime();
        task.run();
        return (System.nanoTime() - startNs) / 1e9;
    }

    private Duration timeout() {
        return Deployment.TIMEOUT.plusSeconds(storeMiB);
    }
}
