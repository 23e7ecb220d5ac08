package io.waystation.broker.group;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.jms.JmsLog;
import io.waystation.broker.group.metadata.ResetLog;
import io.waystation.broker.memory.MemoryGroupStore;
import io.waystation.internal.mastership.NoController;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.replication.Replica;
import io.waystation.spi.replication.ReplicaContext;
import io.waystation.spi.replication.ReplicationStrategy;
import io.waystation.wire.message.StoredMessage;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

final class GroupEngineTest {
    private final GroupFixture group = new GroupFixture();

    @Test
    void storesMessagesDenselyAndInOrderPerQueue() {
        group.started();
        for (int i = 0; i < 100; i++) {
            group.send("T", i % 4, "m" + i);
        }
        group.executor.run();
        for (int queue = 0; queue < 4; queue++) {
            int q = queue;
            assertEquals(
                    IntStream.range(0, 25).mapToObj(i -> "m" + (i * 4 + q)).toList(),
                    group.bodies("T", queue));
            List<StoredMessage> messages = group.messages("T", queue);
            for (int i = 0; i < 25; i++) {
                assertEquals(i, messages.get(i).queueOffset());
                assertEquals(queue, messages.get(i).queueId());
            }
        }
        assertEquals(100, group.events.stream().filter(t -> t.startsWith("stored")).count());
    }

    @Test
    void combinesQueuedSendsIntoOneBatch() {
        group.started();
        long before = group.store.log().bounds().lastIndex();
        for (int i = 0; i < 50; i++) {
            group.send("T", 0, "m" + i);
        }
        group.executor.run();
        assertEquals(before + 1, group.store.log().bounds().lastIndex());
    }

    @Test
    void encodesAllFieldsOfStoredMessage() {
        group.started();
        ByteBuffer host = ByteBuffer.allocate(8).put(new byte[] {10, 0, 0, 9}).putInt(99).flip();
        MessageDraft draft =
                GroupFixture.draft("body", "TAGS" + (char) 1 + "A")
                        .checked(4711)
                        .flagged(7, 1)
                        .born(123, host)
                        .reconsumed(2)
                        .tagged("A".hashCode());
        group.send("T", 1, List.of(draft));
        group.executor.run();
        StoredMessage message = group.messages("T", 1).getFirst();
        assertEquals("T", message.topic());
        assertEquals(4711, message.bodyCrc());
        assertEquals(7, message.flag());
        assertEquals(1, message.sysFlag());
        assertEquals(123, message.bornTimestamp());
        assertEquals("10.0.0.9:99", message.bornHost().toString());
        assertEquals("10.0.0.1:10911", message.storeHost().toString());
        assertEquals(2, message.reconsumeTimes());
        assertEquals("A", message.property("TAGS"));
        assertEquals("DefaultCluster", message.property("CLUSTER"));
        assertEquals(group.environment.wallMs(), message.storeTimestamp());
        assertEquals(draft.position(), message.physicalOffset());
        assertTrue(
                group.engine.view().finder().at(draft.position(), (offset, found) -> true),
                "found by its locator");
    }

    @Test
    void keepsLongTopicNamesAndIpv6Hosts() {
        group.started();
        String topic = "%RETRY%" + "g".repeat(120) + "_" + "t".repeat(100);
        ByteBuffer host = ByteBuffer.allocate(20).put(15, (byte) 1).putInt(16, 99);
        group.send(topic, 0, List.of(GroupFixture.draft("b", "").born(1, host)));
        group.executor.run();
        StoredMessage message = group.messages(topic, 0).getFirst();
        assertEquals(topic, message.topic());
        assertTrue(message.bornHost().isV6());
    }

    @Test
    void hidesUncommittedWritesFromReaders() {
        group.started();
        group.send("T", 0, "a");
        group.executor.run();
        group.drainEvents();
        group.store.log().hold(true);
        group.send("T", 0, "b");
        group.send("U", 0, "c");
        group.engine
                .offsets()
                .updateOffsets(
                        "g", new long[] {firstQueue()}, new long[] {1}, group.completion("o"));
        group.executor.run();
        assertEquals(List.of(), group.drainEvents());
        assertEquals(List.of("a"), group.bodies("T", 0));
        assertNull(group.engine.view().topic("U"));
        assertEquals(-1, group.engine.view().offset("g", firstQueue()));

        group.store.log().flush();
        group.executor.run();
        assertEquals(List.of("a", "b"), group.bodies("T", 0));
        assertEquals(1, group.engine.view().offset("g", firstQueue()));
        assertEquals(
                List.of("made U", "stored T/0@1", "stored U/0@0", "o done"), group.drainEvents());
    }

    @Test
    void keepsOverlayAcrossOverlappingBatches() {
        group.started();
        group.store.log().hold(true);
        for (int i = 0; i < 10; i++) {
            group.send("T", 0, "m" + i);
            group.executor.run();
        }
        // While two batches are in flight, later small sends accumulate in the open batch.
        assertEquals(2, group.engine.replica().status().uncommittedBatches());
        group.store.log().hold(false);
        group.store.log().flush();
        group.executor.run();
        assertEquals(10, group.bodies("T", 0).size());
        assertEquals("m9", group.bodies("T", 0).getLast());
    }

    @Test
    void completesSendsOnEarlyAcknowledgement() {
        group.startWithUncommittedWrites();
        group.listener().onAcknowledged(group.store.log().bounds().endPosition() - 1);
        group.executor.run();
        assertEquals(List.of(), group.drainEvents());
        group.listener().onAcknowledged(group.store.log().bounds().endPosition());
        group.executor.run();
        assertEquals(List.of("stored T/0@1"), group.drainEvents());
        assertEquals(List.of("a"), group.bodies("T", 0));
        group.listener().onCommitted(group.store.log().bounds().lastIndex());
        group.executor.run();
        assertTrue(group.drainEvents().contains("group done"));
        assertEquals(List.of("a", "b"), group.bodies("T", 0));
    }

    @Test
    void mastershipIsKnownOnceAllRoleChangesAreApplied() {
        group.started();
        assertTrue(group.listener().isMastershipKnown());
        Term term = Term.NONE.next();
        group.listener().onSlave(term, null);
        group.listener().onMaster(term);
        assertFalse(group.listener().isMastershipKnown());
        group.executor.run();
        assertTrue(group.listener().isMastershipKnown());
    }

    @Test
    void failsAndDiscardsUncommittedWritesWhenMastershipEnds() {
        group.started();
        group.send("T", 0, "a");
        group.executor.run();
        group.drainEvents();
        group.store.log().hold(true);
        group.send("T", 0, "lost");
        group.send("NEW", 0, "lost");
        group.executor.run();
        long committed = group.store.appliedIndex();
        group.listener().onSlave(Term.NONE.next(), null);
        group.executor.run();
        assertEquals(
                List.of("refused IN_DOUBT", "refused IN_DOUBT", "not master"), group.drainEvents());
        group.send("T", 0, "refused");
        group.executor.run();
        assertEquals(List.of("refused NOT_MASTER"), group.drainEvents());

        // Truncate the uncommitted log entries and make the replica master again. Offsets and
        // topics must then continue from the committed state.
        group.store.log().truncateSuffix(committed);
        group.store.log().hold(false);
        group.started();
        group.send("T", 0, "b");
        group.send("NEW", 0, "c");
        group.executor.run();
        assertEquals(List.of("a", "b"), group.bodies("T", 0));
        assertEquals(List.of("c"), group.bodies("NEW", 0));
    }

    @Test
    void rollsBackEntireBatchRejectedByLog() {
        group.started();
        group.send("T", 0, "a");
        group.executor.run();
        group.drainEvents();
        group.store.log().failNext(Category.RETRY, "too far behind");
        group.send("T", 0, "b", "c");
        group.send("NEW", 0, "d");
        group.engine
                .offsets()
                .updateOffsets(
                        "g", new long[] {firstQueue()}, new long[] {1}, group.completion("o"));
        group.executor.run();
        assertEquals(
                List.of("refused BUSY", "refused BUSY", "o refused BUSY"), group.drainEvents());

        group.send("T", 0, "e");
        group.send("NEW", 0, "f");
        group.engine
                .offsets()
                .updateOffsets(
                        "g", new long[] {firstQueue()}, new long[] {1}, group.completion("o"));
        group.executor.run();
        assertEquals(List.of("a", "e"), group.bodies("T", 0));
        assertEquals(List.of("f"), group.bodies("NEW", 0));
        assertEquals(1, group.engine.view().offset("g", firstQueue()));
    }

    @Test
    void stopsWhenTheLogFails() {
        group.started();
        group.drainEvents();
        group.store.log().failNext(Category.FATAL, "device is gone");
        group.send("T", 0, "a");
        group.executor.run();
        assertEquals(
                List.of("refused IN_DOUBT", "not master", "failed: device is gone"),
                sorted(group.drainEvents()));
        group.send("T", 0, "b");
        group.executor.run();
        assertEquals(List.of("refused STOPPED"), group.drainEvents());
    }

    @Test
    void failsOnUnknownEntryKind() {
        BatchBuilder builder = new BatchBuilder(1024);
        builder.begin(0, 1);
        builder.beginEntry(60, 1, 8).putLong(1);
        builder.endEntry();
        group.store
                .log()
                .append(
                        List.of(
                                new LogFrame(
                                        1,
                                        Term.NONE.next(),
                                        FrameKind.RECORD,
                                        builder.finish().bytes())),
                        () -> {});
        group.started();
        assertEquals(1, group.events.size());
        assertTrue(group.events.getFirst().contains("kind 60"), group.events.getFirst());
        assertEquals(0, group.store.appliedIndex());
    }

    @Test
    void readsVersion1OfAnOffsetReset() {
        byte[] body = HexFormat.of().parseHex("000167" + "0000000100000002" + "0000000000000007");
        BatchBuilder builder = new BatchBuilder(1024);
        builder.begin(0, 1);
        builder.beginEntry(41, 1, body.length).put(body);
        builder.endEntry();
        LogFrame frame =
                new LogFrame(1, Term.NONE.next(), FrameKind.RECORD, builder.finish().bytes());
        group.store.log().append(List.of(frame), () -> {});
        group.started();
        assertEquals(
                List.of(new ResetLog.Reset("g", 0x1_0000_0002L, 7)),
                group.engine.resets().pending());
        assertArrayEquals(
                HexFormat.of().parseHex("0000000000000007"),
                group.store.state().get(HexFormat.of().parseHex("7867000000000100000002")));
    }

    @Test
    void replaysTheLogToTheSameState() {
        group.started();
        group.send("T", 0, "a", "b");
        group.executor.run();
        group.engine.topics().ensureGroup("g", group.completion("g"));
        group.engine
                .offsets()
                .updateOffsets(
                        "g", new long[] {firstQueue()}, new long[] {1}, group.completion("o"));
        group.engine.locks().lock("g", "c1", new long[] {1, 2}, group.lockReply("c1"));
        group.executor.run();
        group.engine.locks().unlock("g", "c1", new long[] {2}, group.completion("unlock"));
        group.engine.topics().deleteTopic("%RETRY%g", group.completion("delete"));
        group.send("U", 2, "c");
        group.executor.run();

        MemoryGroupStore replayed = group.store.withLogOnly();
        GroupFixture restarted =
                new GroupFixture(replayed, true, GroupSetup.Retention.FOREVER).started();
        assertEquals(group.store.stateAsText(), replayed.stateAsText());
        assertEquals(List.of("a", "b"), restarted.bodies("T", 0));
        assertEquals("c1", restarted.engine.view().lockOwner("g", 1));
        assertNull(restarted.engine.view().lockOwner("g", 2));
        assertNull(restarted.engine.view().topic("%RETRY%g"));
    }

    @Test
    void resumesFromStoredStateAfterRestart() {
        group.started();
        group.send("T", 0, "a");
        group.executor.run();
        Term first = group.engine.replica().status().term();
        GroupFixture restarted =
                new GroupFixture(group.store, true, GroupSetup.Retention.FOREVER).started();
        assertTrue(
                restarted.engine.replica().status().term().compareTo(first) > 0,
                "every start is a new term");
        restarted.send("T", 0, "b");
        restarted.send("U", 0, "c");
        restarted.executor.run();
        assertEquals(List.of("a", "b"), restarted.bodies("T", 0));
        int t = Objects.requireNonNull(restarted.engine.view().topic("T")).number();
        int u = Objects.requireNonNull(restarted.engine.view().topic("U")).number();
        assertEquals(t + 1, u);
    }

    @Test
    void neverLowersTheStoreTime() {
        group.started();
        group.send("T", 0, "a");
        group.executor.run();
        long first = group.environment.wallMs();
        group.environment.setWallMs(first - 60_000);
        group.send("T", 0, "b");
        group.executor.run();
        assertEquals(first, group.messages("T", 0).getLast().storeTimestamp());
        GroupFixture restarted =
                new GroupFixture(group.store, true, GroupSetup.Retention.FOREVER).started();
        restarted.environment.setWallMs(first - 60_000);
        restarted.send("T", 0, "c");
        restarted.executor.run();
        assertEquals(first, restarted.messages("T", 0).getLast().storeTimestamp());
    }

    @Test
    void completesInFlightCommandsBeforeStopping() {
        group.started();
        group.drainEvents();
        group.store.log().hold(true);
        group.send("T", 0, "a");
        group.engine.stop(() -> group.events.add("stopped"));
        group.send("T", 0, "b");
        group.executor.run();
        assertEquals(List.of("refused STOPPED"), group.drainEvents());
        group.store.log().flush();
        group.executor.run();
        assertEquals(
                List.of("made T", "stored T/0@0", "not master", "stopped"), group.drainEvents());
    }

    @Test
    void stopsAfterTimeoutWhenCommitsStall() {
        group.started();
        group.drainEvents();
        group.store.log().hold(true);
        group.send("T", 0, "a");
        group.engine.stop(() -> group.events.add("stopped"));
        group.advanceMs(6_000);
        assertEquals(List.of("refused IN_DOUBT", "not master", "stopped"), group.drainEvents());
    }

    @Test
    void servesReadsAndRefusesCommandsWithoutAStrategy() {
        group.started();
        group.send("T", 0, "a");
        group.executor.run();
        group.engine.replication().detach();
        group.executor.run();
        group.drainEvents();
        group.send("T", 0, "b");
        group.executor.run();
        assertEquals(List.of("refused NOT_MASTER"), group.drainEvents());
        assertEquals(List.of("a"), group.bodies("T", 0));
        group.started();
        group.send("T", 0, "c");
        group.executor.run();
        assertEquals(List.of("a", "c"), group.bodies("T", 0));
    }

    @Test
    void grantsALockToOneClientUntilItExpires() {
        group.started();
        group.drainEvents();
        long[] queues = {1, 2};
        group.engine.locks().lock("g", "c1", queues, group.lockReply("c1"));
        group.engine.locks().lock("g", "c2", queues, group.lockReply("c2"));
        group.executor.run();
        assertEquals(List.of("c1 holds 2", "c2 holds 0"), group.drainEvents());

        long index = group.store.log().bounds().lastIndex();
        group.advanceMs(40_000);
        group.engine.locks().lock("g", "c1", new long[] {1}, group.lockReply("c1"));
        group.executor.run();
        assertEquals(index, group.store.log().bounds().lastIndex(), "a renewal is not logged");
        group.advanceMs(40_000);
        group.engine.locks().lock("g", "c2", queues, group.lockReply("c2"));
        group.executor.run();
        assertEquals(List.of("c1 holds 1", "c2 holds 1"), group.drainEvents());
        assertEquals("c1", group.engine.view().lockOwner("g", 1));
        assertEquals("c2", group.engine.view().lockOwner("g", 2));
    }

    @Test
    void countsEveryLockAsRenewedAtAPromotion() {
        group.started();
        group.engine.locks().lock("g", "c1", new long[] {1}, group.lockReply("c1"));
        group.executor.run();
        GroupFixture restarted =
                new GroupFixture(group.store, true, GroupSetup.Retention.FOREVER).started();
        restarted.drainEvents();
        restarted.engine.locks().lock("g", "c2", new long[] {1}, restarted.lockReply("c2"));
        restarted.executor.run();
        assertEquals(List.of("c2 holds 0"), restarted.drainEvents());
        restarted.advanceMs(61_000);
        restarted.engine.locks().lock("g", "c2", new long[] {1}, restarted.lockReply("c2"));
        restarted.executor.run();
        assertEquals(List.of("c2 holds 1"), restarted.drainEvents());
    }

    @Test
    void createsRetryTopicWithConsumerGroup() {
        group.started();
        group.engine.topics().ensureGroup("g", group.completion("g"));
        group.executor.run();
        assertEquals(
                1, Objects.requireNonNull(group.engine.view().topic("%RETRY%g")).writeQueues());
        assertNotNull(group.engine.view().group("g"));
        long index = group.store.log().bounds().lastIndex();
        group.engine.topics().ensureGroup("g", group.completion("g"));
        group.executor.run();
        assertEquals(index, group.store.log().bounds().lastIndex(), "nothing new, nothing logged");
    }

    @Test
    void keepsTopicNumberOnUpdateAndNeverReusesIt() {
        group.started();
        group.send("T", 0, "a");
        group.executor.run();
        int number = Objects.requireNonNull(group.engine.view().topic("T")).number();
        group.engine
                .topics()
                .putTopic(new TopicSettings("T", 0, 9, 9, 6, 0, true), group.topicReply());
        group.executor.run();
        TopicSettings changed = Objects.requireNonNull(group.engine.view().topic("T"));
        assertEquals(number, changed.number());
        assertEquals(9, changed.readQueues());
        assertTrue(changed.isOrdered());
        group.engine.topics().deleteTopic("T", group.completion("delete"));
        group.send("T", 0, "b");
        group.executor.run();
        assertTrue(Objects.requireNonNull(group.engine.view().topic("T")).number() > number);
        assertEquals(List.of("b"), group.bodies("T", 0));
    }

    @Test
    void survivesAStrategyThatThrows() {
        group.engine
                .replication()
                .attach(
                        new ReplicationStrategy() {
                            @Override
                            public String name() {
                                return "broken";
                            }

                            @Override
                            public Replica open(ReplicaContext context) {
                                throw new IllegalStateException("broken");
                            }
                        },
                        NoController.PORTS);
        group.executor.run();
        assertEquals(1, group.events.size());
        assertTrue(group.events.getFirst().contains("broken"));
        assertFalse(group.engine.replica().isMaster());
    }

    @Test
    void aCommandThatThrowsHasOneOutcome() {
        group.started().drainEvents();
        JmsLog log = group.engine.jms().log();
        Completion early = group.completion("early");
        log.post(
                () -> {
                    throw new WaystationException(WaystationException.Category.RETRY, "failed");
                },
                early);
        group.executor.run();
        assertEquals(List.of("early refused NOT_MASTER"), group.drainEvents());

        Completion late = group.reply("late").with("result");
        log.post(
                () -> {
                    long _ = log.appendPayload(new byte[1], late);
                    throw new WaystationException(WaystationException.Category.RETRY, "failed");
                },
                late);
        group.executor.run();
        assertEquals(List.of("late result"), group.drainEvents());

        Completion broken = group.completion("broken");
        log.post(
                () -> {
                    long _ = log.appendPayload(new byte[1], broken);
                    throw new IllegalStateException("failed");
                },
                broken);
        assertThrows(IllegalStateException.class, group.executor::run);
        assertEquals(List.of("broken refused INVALID"), group.drainEvents());
    }

    /** A second payload of 1 MiB does not fit into the open batch, which is then proposed. */
    @ParameterizedTest
    @ValueSource(ints = {1, 1 << 20})
    void aCommandThatThrowsIsNotRefusedWhileItsEntryCanCommit(int secondPayloadBytes) {
        group.started().drainEvents();
        JmsLog log = group.engine.jms().log();
        Completion first = group.completion("first");
        log.post(
                () -> {
                    long unused = log.appendPayload(new byte[1], first);
                    unused =
                            log.appendPayload(
                                    new byte[secondPayloadBytes], group.completion("second"));
                    throw new WaystationException(WaystationException.Category.RETRY, "failed");
                },
                first);
        group.executor.run();
        assertEquals(List.of("first done", "second done"), group.drainEvents());
    }

    private static List<String> sorted(List<String> events) {
        return events.stream().sorted((a, b) -> Integer.compare(rank(a), rank(b))).toList();
    }

    private static int rank(String events) {
        return events.startsWith("refused") ? 0 : events.startsWith("not") ? 1 : 2;
    }

    private long firstQueue() {
        return group.engine.view().topic("T").queue(0);
    }
}
