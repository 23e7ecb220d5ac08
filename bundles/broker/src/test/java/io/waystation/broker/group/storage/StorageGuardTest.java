package io.waystation.broker.group.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.health.DiskUsage;
import io.waystation.internal.status.Holding;
import io.waystation.internal.status.StorageStatus;
import io.waystation.spi.NodeId;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Tests the sizes that a group reports, and whom it refuses as its disk fills up. */
final class StorageGuardTest extends StorageFixture {
    private static final long DISK_BYTES = 2_000_000;
    private static final long RESERVE_BYTES = DISK_BYTES / 20;

    @Test
    void reportsRetainedAndHeldBytesWithTheLargestHolder() {
        store("orders", 10);
        store("unread", 2);
        consume("fast", "orders", 9);
        consume("slow", "orders", 4);
        long size = group.messages("orders", 0).getFirst().totalSize();

        assertEquals(
                List.of(
                        new Holding(
                                "topic",
                                "orders",
                                10 * size,
                                6 * size,
                                "group:slow",
                                0,
                                true,
                                false),
                        new Holding(
                                "topic",
                                "unread",
                                2 * size,
                                2 * size,
                                "no-consumer",
                                0,
                                true,
                                false)),
                status("", 10).holdings());
        assertEquals(1, status("", 1).omitted());
    }

    @Test
    void listsADeletedTopicApartFromItsSuccessor() {
        for (int count : List.of(2, 3)) {
            store("T", count);
            group.engine.topics().deleteTopic("T", group.completion(""));
            group.executor.run();
        }
        store("T", 1);
        long size = group.messages("T", 0).getFirst().totalSize();

        assertEquals(
                List.of(
                        new Holding("deleted-topic", "T", 5 * size, 0, "", 0, true, false),
                        new Holding("topic", "T", size, size, "no-consumer", 0, true, false)),
                status("", 10).holdings());
    }

    @Test
    void countsPendingMessagesOnceAcrossARestartAndTheirDelivery() {
        assertEquals(List.of(), status("", 1).holdings());
        for (int i = 0; i < 100; i++) {
            send("T", scheduled());
        }
        Holding before = holding("T");
        assertEquals("pending", before.heldBy());

        restart();
        assertFalse(holding("T").isMeasured());
        group.advanceMs(2_000);
        assertEquals(before, holding("T"));

        group.advanceMs(100_000);
        assertEquals(100L * group.messages("T", 0).getFirst().totalSize(), holding("T").bytes());
        assertEquals(before.bytes(), holding("T").bytes());
    }

    @Test
    void refusesTheLargestHolderFirstUntilItIsConsumed() {
        store("large", 60);
        store("medium", 20);
        store("consumed", 70);
        consume("g", "consumed", 70);

        leave(40_000);
        assertEquals(List.of("DISK_FULL", "stored", "stored"), sendToEach());
        assertEquals("DISK_FULL", send("large", scheduled()));
        assertEquals("DISK_FULL", send("large", half()));
        assertEquals(List.of("topic large"), subjects("DISK_FULL"));
        assertTrue(holding("large").isRefused());

        leave(10_000);
        assertEquals(List.of("DISK_FULL", "DISK_FULL", "stored"), sendToEach());

        consume("g", "large", 60);
        assertEquals(List.of("stored", "DISK_FULL", "stored"), sendToEach());

        leave(DISK_BYTES / 2);
        group.advanceMs(10_000);
        assertEquals(List.of(), group.engine.alarms().list());
    }

    @Test
    void aRequiredSlaveThatFillsRefusesOnlyTheLargeHolder() {
        store("large", 60);
        store("medium", 5);
        group.disk(new DiskUsage(10 * DISK_BYTES, 9 * DISK_BYTES));
        group.engine
                .retention()
                .reportRequiredDisks(
                        Map.of(
                                new NodeId("n2"),
                                new DiskUsage(DISK_BYTES, DISK_BYTES / 20 + 30_000)));
        group.advanceMs(3_000);
        assertEquals(List.of("DISK_FULL", "stored", "stored"), sendToEach());
    }

    @Test
    void aTopicThatItsPolicyKeepsIsAHolderToo() {
        group.setPolicy("large", "age=30d");
        store("large", 60);
        consume("g", "large", 60);
        leave(30_000);
        assertEquals(List.of("DISK_FULL", "stored", "stored"), sendToEach());
        assertEquals("policy", holding("large").heldBy());
    }

    @Test
    void aLinkHoldsWhatItHasNotImported() {
        group.engine.trimHolds().setTrackedTopics("T"::equals);
        group.engine.trimHolds().setTrackedOffsets((topic, queue) -> 3);
        store("T", 4);

        assertEquals("link", holding("T").heldBy());
        assertEquals(holding("T").bytes() / 4, holding("T").heldBytes());
    }

    @Test
    void namesDeadLettersButDoesNotRefuseThem() {
        store("%DLQ%g", 60);
        leave(1_000);

        assertEquals("stored", send("%DLQ%g", draft()));
        assertEquals(List.of("topic %DLQ%g"), subjects("DISK_HOLDERS"));
        assertEquals(List.of(), subjects("DISK_FULL"));
    }

    @Test
    void namesTheLargestOfManySmallBacklogs() {
        for (int i = 0; i < 60; i++) {
            store("small" + i, 1);
        }
        leave(100_000);

        assertEquals(5, subjects("DISK_HOLDERS").size());
    }

    @Test
    void forecastsOnlyWhatItHasObserved() {
        leave(1_000_000);
        assertEquals(StorageStatus.UNKNOWN, status("", 0).secondsUntilFull());

        for (long free = 999_000; free >= 900_000; free -= 1_000) {
            leave(free);
        }
        assertEquals(900, status("", 0).secondsUntilFull());

        group.advanceMs(1_000_000);
        assertEquals(StorageStatus.NEVER, status("", 0).secondsUntilFull());
    }

    private List<String> sendToEach() {
        return Stream.of("large", "medium", "consumed").map(topic -> send(topic, draft())).toList();
    }

    private void leave(long freeBytes) {
        group.disk(new DiskUsage(DISK_BYTES, RESERVE_BYTES + freeBytes));
        group.advanceMs(1_000);
    }
}
