package io.waystation.system.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.waystation.system.client.ClientFailure;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.ProducerOptions;
import io.waystation.system.client.PullConsumer;
import io.waystation.system.client.QueueRef;
import io.waystation.system.client.RocketClient;
import io.waystation.system.drill.KillDrill.Report;
import io.waystation.system.server.MessageServer;
import io.waystation.system.server.Prerequisites;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.ServerSettings;
import io.waystation.system.server.SmallDisk;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Tests a node on a small file system that fills up, either with the node's messages or completely
 * with other files. The node must recover without a manual restart.
 */
@SuppressWarnings("NullAway.Init") // JUnit initializes the fields in mount().
final class FullDiskTest {
    /** A drill would report consumed messages that disk pressure deletes as losses. */
    private static final String KEEP_CONSUMED = "broker.retention.diskPercent=100";

    private static final int DISK_MIB = 160;
    private static final long FREE_BYTES = 48L << 20;
    private static final int SYSTEM_BUSY = 2;
    private static final int SERVICE_NOT_AVAILABLE = 14;

    /**
     * The lowest error code that RocketMQ's client generates itself, for example for a missing
     * route.
     */
    private static final int CLIENT_CODE_MIN = 10_000;

    /**
     * The size of a large message body. It ensures that even a slow machine fills the disk faster
     * than retention frees it.
     */
    private static final int LARGE_BYTES = 250_000;

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /**
     * The time to wait for a write to LMDB. It is twice the interval at which the store copies
     * committed records to LMDB.
     */
    private static final Duration LMDB_WRITE_WAIT = Duration.ofSeconds(2);

    static final List<String> SMALL =
            List.of(
                    "store.journal.fileBytes=1048576",
                    "store.journal.firstFileBytes=1048576",
                    "store.journal.bytesMax=8388608",
                    "store.journal.diskReserveBytes=2097152",
                    "store.segment.bytes=8388608",
                    "store.lmdb.bytes=1048576");

    private SmallDisk disk;
    private Path directory;

    @BeforeEach
    void mount() {
        assumeTrue(ServerKind.chosen() == ServerKind.WAYSTATION);
        directory = ServerKind.chosen().newDirectory();
        Optional<SmallDisk> mounted = SmallDisk.over(directory, DISK_MIB);
        Prerequisites.require(mounted.isPresent(), "no right to mount: unshare --mount fails");
        disk = mounted.get();
    }

    @AfterEach
    void unmount() {
        if (disk != null) {
            disk.close();
        }
    }

    @Test
    void resumesWhenAnOperatorFreesSpace() {
        try (MessageServer server = start(KEEP_CONSUMED)) {
            KillDrill drill = new KillDrill(server, 1, () -> {}, (int) TIMEOUT.toMillis());
            Report report =
                    drill.during(() -> {
                        drill.awaitAcknowledged(1000);
                        disk.fill("ballast", FREE_BYTES);
                        assertRefusedForTheDisk(server);
                        drill.awaitConsumed();
                        disk.fill("others", 0);
                        drill.readAll();
                        assertRefusedForTheDisk(server);
                        disk.remove("ballast");
                        disk.remove("others");
                        drill.awaitAcknowledged(1000);
                    });
            assertEquals(List.of(), report.violations(), server::logTail);
            Set<Integer> codes = new HashSet<>(drill.failures().keySet());
            // Under load, clients may time out, and the broker may throttle sends while LMDB
            // catches up.
            codes.removeIf(code -> code < 0 || code >= CLIENT_CODE_MIN);
            codes.remove(SYSTEM_BUSY);
            assertEquals(Set.of(SERVICE_NOT_AVAILABLE), codes, () -> drill.failures().toString());
        }
    }

    @Test
    @Tag("full")
    @Tag("node")
    void losesNothingWhenOthersFillTheDiskAndTheNodeIsKilled() {
        try (MessageServer server = start(KEEP_CONSUMED)) {
            KillDrill drill = new KillDrill(server, 2, () -> freeSpaceOnceStarted(server));
            Report report =
                    drill.during(() -> {
                        fillUnderLoad(server, drill);
                        assertRefusedForTheDisk(server);
                        drill.awaitConsumed();
                        drill.killAndRestart();
                        drill.awaitAcknowledged(1000);
                    });
            assertEquals(List.of(), report.violations(), server::logTail);
        }
    }

    /**
     * Refills the disk under load until an LMDB write fails too. A small write can still fit on a
     * nearly full disk.
     */
    private void fillUnderLoad(MessageServer server, KillDrill drill) {
        await().pollDelay(Duration.ZERO)
                .pollInterval(LMDB_WRITE_WAIT)
                .until(() -> {
                    // If the log file cannot be written either, the message appears in the
                    // process output.
                    if ((log() + server.logTail()).contains("no space left")) {
                        return true;
                    }
                    disk.remove("others");
                    drill.awaitAcknowledged(1000);
                    disk.fill("others", 0);
                    return false;
                });
    }

    /**
     * Fills the disk before the node starts. A background thread frees the space once the node has
     * logged a write failure.
     */
    private void freeSpaceOnceStarted(MessageServer server) {
        // Fill the disk again. Killing the node freed the space of files that it had deleted but
        // still held open.
        disk.fill("others", 0);
        Thread.startVirtualThread(() -> {
            await().until(() -> server.logTail().contains("node.state cannot be written"));
            disk.remove("others");
        });
    }

    @Test
    @Tag("full")
    @Tag("node")
    void resumesWhenRetentionFreesSpace() {
        try (MessageServer server = start("broker.retention.diskPercent=60");
                RocketClient client = ClientVersion.V5_5_0.connect(server.nameServer())) {
            Producer producer =
                    client.producer(
                            ProducerOptions.of("P-many").retries(0).compressOver(LARGE_BYTES * 2));
            awaitRefusal(producer, "T-many", LARGE_BYTES);
            PullConsumer consumer = client.pullConsumer("G-many");
            Map<QueueRef, Long> before = await().until(() -> oldest(consumer), it -> true);
            // Wait until sends succeed and retention has deleted messages. A successful send alone
            // does not prove a deletion, because the journal also frees space. The timeout is long
            // because retention checks the disk every 10 s and pauses for a minute after a
            // deletion.
            await().atMost(TIMEOUT.multipliedBy(2))
                    .until(() ->
                            refusal(producer, "T-many", LARGE_BYTES) == null
                                    && areAllLater(oldest(consumer), before));
            for (QueueRef queue : before.keySet()) {
                // Retention may delete more messages between the offset request and the pull.
                await().until(
                                () -> {
                                    long oldest = consumer.minOffset(queue);
                                    return consumer.pull(queue, "*", oldest, 1).status();
                                },
                                "FOUND"::equals);
            }
        }
    }

    private static Map<QueueRef, Long> oldest(PullConsumer consumer) {
        Map<QueueRef, Long> offsets = new HashMap<>();
        for (QueueRef queue : consumer.queues("T-many")) {
            offsets.put(queue, consumer.minOffset(queue));
        }
        return offsets;
    }

    private static boolean areAllLater(Map<QueueRef, Long> now, Map<QueueRef, Long> before) {
        return before.entrySet().stream()
                .allMatch(queue -> now.getOrDefault(queue.getKey(), 0L) > queue.getValue());
    }

    private MessageServer start(String... more) {
        List<String> settings = new ArrayList<>(SMALL);
        settings.addAll(List.of(more));
        MessageServer server =
                ServerKind.chosen()
                        .create(
                                ServerSettings.defaults()
                                        .with(settings)
                                        .startedBy(disk.commandPrefix()),
                                directory);
        server.start();
        return server;
    }

    /**
     * Checks that both client versions get an error that names the disk, with a code that makes
     * them try another broker.
     */
    private static void assertRefusedForTheDisk(MessageServer server) {
        for (ClientVersion version : List.of(ClientVersion.V4_9_8, ClientVersion.V5_5_0)) {
            try (RocketClient client = version.connect(server.nameServer())) {
                Producer producer = client.producer(ProducerOptions.of("P-probe").retries(0));
                ClientFailure refused = awaitRefusal(producer, "T-probe", 1000);
                String text = withCauses(refused).toLowerCase(Locale.ROOT);
                assertTrue(text.contains("disk"), text);
            }
        }
    }

    /**
     * Sends until the broker refuses with SERVICE_NOT_AVAILABLE. Earlier sends may succeed or fail
     * differently while the disk fills up.
     */
    private static ClientFailure awaitRefusal(Producer producer, String topic, int bytes) {
        return Objects.requireNonNull(
                await().pollInterval(Duration.ofMillis(1))
                        .until(
                                () -> refusal(producer, topic, bytes),
                                refused ->
                                        refused != null
                                                && refused.code() == SERVICE_NOT_AVAILABLE));
    }

    private static @Nullable ClientFailure refusal(Producer producer, String topic, int bytes) {
        try {
            producer.send(Outgoing.of(topic, "x".repeat(bytes)));
            return null;
        } catch (ClientFailure refused) {
            return refused;
        }
    }

    private static String withCauses(Throwable failure) {
        StringBuilder text = new StringBuilder();
        for (Throwable at = failure; at != null; at = at.getCause()) {
            text.append(at).append('\n');
        }
        return text.toString();
    }

    private String log() {
        try {
            return Files.readString(disk.file("log/waystation.log"));
        } catch (IOException unreadable) {
            return unreadable.toString();
        }
    }

    private static ConditionFactory await() {
        return Awaitility.await()
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(20))
                .ignoreExceptionsInstanceOf(ClientFailure.class);
    }
}
