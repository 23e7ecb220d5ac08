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
 * A node whose home lies on a small file system that gets full: by its own messages, and by others
 * to the last byte. It is never restarted by hand.
 */
@SuppressWarnings("NullAway.Init") // JUnit calls the set-up first
final class FullDiskTest {
    private static final int DISK_MIB = 160;
    private static final long ROOM_BYTES = 48L << 20;
    private static final int SYSTEM_BUSY = 2;
    private static final int SERVICE_NOT_AVAILABLE = 14;

    /** From here on RocketMQ's clients speak of themselves, as of a route that they did not get. */
    private static final int FIRST_CODE_OF_CLIENTS = 10_000;

    /** So that also a slow machine sends more in a minute than retention makes room for. */
    private static final int LARGE_BYTES = 250_000;

    private static final Duration PATIENCE = Duration.ofMinutes(3);

    /** Twice the time after which LMDB is given what there is. */
    private static final Duration LMDB_TRIES = Duration.ofSeconds(2);

    static final List<String> SMALL =
            List.of(
                    "store.journal.fileBytes=1048576",
                    "store.journal.firstFileBytes=1048576",
                    "store.journal.bytesMax=8388608",
                    "store.journal.diskReserveBytes=2097152",
                    "store.segment.bytes=8388608",
                    "store.lmdb.bytes=1048576");

    private SmallDisk disk;
    private Path folder;

    @BeforeEach
    void mount() {
        assumeTrue(ServerKind.chosen() == ServerKind.WAYSTATION);
        folder = ServerKind.chosen().emptyFolder();
        Optional<SmallDisk> mounted = SmallDisk.over(folder, DISK_MIB);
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
    void goesOnByItselfWhenAnOperatorMakesRoom() {
        try (MessageServer server = start()) {
            KillDrill drill = new KillDrill(server, 1, () -> {}, (int) PATIENCE.toMillis());
            Report report =
                    drill.during(
                            () -> {
                                drill.awaitAcknowledged(1000);
                                disk.fill("ballast", ROOM_BYTES);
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
            Set<Integer> answers = new HashSet<>(drill.failures().keySet());
            // A busy machine lets clients give up without an answer, and LMDB fall behind.
            answers.removeIf(code -> code < 0 || code >= FIRST_CODE_OF_CLIENTS);
            answers.remove(SYSTEM_BUSY);
            assertEquals(Set.of(SERVICE_NOT_AVAILABLE), answers, () -> drill.failures().toString());
        }
    }

    @Test
    @Tag("full")
    @Tag("node")
    void losesNothingWhenOthersFillTheDiskAndTheNodeIsKilled() {
        try (MessageServer server = start()) {
            KillDrill drill = new KillDrill(server, 2, () -> makeRoomOnceStarted(server));
            Report report =
                    drill.during(
                            () -> {
                                fillUnderLoad(server, drill);
                                assertRefusedForTheDisk(server);
                                drill.awaitConsumed();
                                drill.killAndRestart();
                                drill.awaitAcknowledged(1000);
                            });
            assertEquals(List.of(), report.violations(), server::logTail);
        }
    }

    /** Until LMDB, too, has found no room: the little that it has to write may still find some. */
    private void fillUnderLoad(MessageServer server, KillDrill drill) {
        await().pollDelay(Duration.ZERO)
                .pollInterval(LMDB_TRIES)
                .until(
                        () -> {
                            // Its log may find no room, too; then the console has it.
                            if ((log() + server.logTail()).contains("no space left")) {
                                return true;
                            }
                            disk.remove("others");
                            drill.awaitAcknowledged(1000);
                            disk.fill("others", 0);
                            return false;
                        });
    }

    /** It starts on the full disk, and is ready when there is room. */
    private void makeRoomOnceStarted(MessageServer server) {
        // What it had deleted and still open is free only now.
        disk.fill("others", 0);
        Thread.startVirtualThread(
                () -> {
                    await().until(() -> server.logTail().contains("node.state cannot be written"));
                    disk.remove("others");
                });
    }

    @Test
    @Tag("full")
    @Tag("node")
    void goesOnByItselfWhenRetentionMakesRoom() {
        try (MessageServer server = start("broker.retention.diskPercent=60");
                RocketClient client = ClientVersion.V5_5_0.connect(server.nameServer())) {
            Producer producer =
                    client.producer(
                            ProducerOptions.of("P-many").retries(0).compressOver(LARGE_BYTES * 2));
            awaitRefusal(producer, "T-many", LARGE_BYTES);
            PullConsumer consumer = client.pullConsumer("G-many");
            Map<QueueRef, Long> before = await().until(() -> oldest(consumer), it -> true);
            // Some are taken before anything is deleted: the journal, too, gives room back. The
            // disk is looked at every 10 s, and not for a minute after something was deleted.
            await().atMost(PATIENCE.multipliedBy(2))
                    .until(
                            () ->
                                    refusal(producer, "T-many", LARGE_BYTES) == null
                                            && areAllLater(oldest(consumer), before));
            for (QueueRef queue : before.keySet()) {
                // More may be deleted between the two questions.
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
                                folder);
        server.start();
        return server;
    }

    /** Both clients are told so in words, with a code that they take to another broker. */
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

    /** Sends until it is refused as on a full disk; a busy machine may give no answer before. */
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
        } catch (IOException gone) {
            return gone.toString();
        }
    }

    private static ConditionFactory await() {
        return Awaitility.await()
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(20))
                .ignoreExceptionsInstanceOf(ClientFailure.class);
    }
}
