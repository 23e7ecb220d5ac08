package io.waystation.broker.group.pending;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.broker.memory.MemoryGroupStore;
import io.waystation.spi.log.EntryKind;
import io.waystation.wire.message.StoredMessage;
import io.waystation.wire.message.SysFlag;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

final class HalfMessageTest {
    private static final String DISCARDED_TOPIC = "TRANS_CHECK_MAX_TIME_TOPIC";

    private GroupFixture group = new GroupFixture();

    @BeforeEach
    void start() {
        group.started();
        group.drainEvents();
    }

    @Test
    void halfMessageIsInvisible() {
        MessageDraft half = half("a");
        assertEquals(half.position(), half.queueOffset(), "the offset identifies the transaction");
        assertEquals(List.of("made T", "stored T/1@" + half.position()), group.drainEvents());
        assertEquals(List.of(), group.bodies("T", 1));
        assertFalse(group.engine.view().finder().at(half.position(), (offset, found) -> true));
    }

    @Test
    void isAcknowledgedOnlyWhenAFailoverCannotReuseItsPosition() {
        group.store.log().hold(true);
        MessageDraft half = half("a");
        group.listener().onAcknowledged(group.store.log().bounds().endPosition());
        group.executor.run();
        assertEquals(List.of(), group.drainEvents());

        group.listener().onCommitted(group.store.log().bounds().lastIndex());
        group.executor.run();
        assertEquals(List.of("made T", "stored T/1@" + half.position()), group.drainEvents());
    }

    @Test
    void commitMakesMessageVisible() {
        MessageDraft half = half("a");
        group.advanceMs(1_000);
        end(half.position(), true);
        assertEquals(List.of("a"), group.bodies("T", 1));
        StoredMessage message = group.messages("T", 1).getFirst();
        assertEquals(half.position(), message.preparedTransactionOffset());
        assertEquals(SysFlag.TRANSACTION_COMMIT, message.sysFlag() & SysFlag.TRANSACTION_MASK);
        assertEquals(group.environment.wallMs(), message.storeTimestamp());
        assertEquals(1, message.sysFlag() & SysFlag.COMPRESSED, "other flags stay");
        assertNonePending();
    }

    @Test
    void rollbackDropsMessage() {
        MessageDraft half = half("a");
        end(half.position(), false);
        group.advanceMs(100_000);
        assertEquals(List.of(), group.bodies("T", 1));
        assertEquals(List.of(), group.checks);
        assertNonePending();
    }

    @Test
    void refusesToEndFinishedTransaction() {
        long committed = half("a").position();
        long rolledBack = half("b").position();
        end(committed, true);
        end(rolledBack, false);
        group.drainEvents();
        end(committed, true);
        end(committed, false);
        end(rolledBack, true);
        end(rolledBack + 1, true);
        assertEquals(
                List.of(
                        "end refused OVER",
                        "end refused OVER",
                        "end refused OVER",
                        "end refused OVER"),
                group.drainEvents());
        assertEquals(List.of("a"), group.bodies("T", 1));
    }

    @Test
    void refusesSecondEndWhileFirstIsInFlight() {
        long position = half("a").position();
        group.drainEvents();
        group.store.log().hold(true);
        end(position, true);
        end(position, false);
        assertEquals(List.of("end refused OVER"), group.drainEvents());
        group.store.log().hold(false);
        group.store.log().flush();
        group.executor.run();
        assertEquals(List.of("end done"), group.drainEvents());
        assertEquals(List.of("a"), group.bodies("T", 1));
    }

    @Test
    void refusesEndFromOtherProducerGroup() {
        long position = half("a").position();
        group.drainEvents();
        group.engine
                .pending()
                .endTransaction(
                        new TransactionEnd(position, "others", true, false),
                        group.completion("end"));
        group.executor.run();
        assertEquals(List.of("end refused INVALID"), group.drainEvents());
        assertEquals(List.of(), group.bodies("T", 1));
    }

    @Test
    void repeatsChecksUntilTransactionEnds() {
        group.producers.add("P");
        long position = half("a").position();
        group.drainEvents();
        group.advanceMs(5_999);
        assertEquals(List.of(), group.drainEvents());
        group.advanceMs(1);
        assertEquals(List.of("check P"), group.drainEvents());
        group.advanceMs(29_999);
        assertEquals(List.of(), group.drainEvents());
        group.advanceMs(1);
        assertEquals(List.of("check P"), group.drainEvents());
        TransactionCheck check = group.checks.getLast();
        assertEquals(position, check.position());
        StoredMessage message = new StoredMessage().wrap(check.message(), 0);
        assertEquals("T", message.topic());
        assertEquals(1, message.queueId());
        assertEquals(position, message.physicalOffset());
        end(position, true);
        group.advanceMs(100_000);
        assertEquals(2, group.checks.size());
        assertEquals(List.of("a"), group.bodies("T", 1));
    }

    @Test
    void discardsMessageAfterMaximumChecks() {
        group.producers.add("P");
        long position = half("a").position();
        group.advanceMs(6_000 + 2 * 30_000);
        assertEquals(2, group.checks.size(), "the configured number of checks");
        assertEquals(List.of(), group.bodies("T", 1));
        assertEquals(List.of("a"), group.bodies(DISCARDED_TOPIC, 0));
        StoredMessage message = group.messages(DISCARDED_TOPIC, 0).getFirst();
        assertEquals("T", message.property("REAL_TOPIC"));
        assertEquals("1", message.property("REAL_QID"));
        end(position, true);
        assertTrue(group.drainEvents().contains("end refused OVER"));
        assertNonePending();
    }

    @Test
    void countsNoChecksWithoutConnectedProducer() {
        half("a");
        group.advanceMs(600_000);
        assertEquals(List.of(), group.checks);
        group.producers.add("P");
        group.advanceMs(30_000);
        assertEquals(1, group.checks.size());
        group.producers.clear();
        group.advanceMs(3_600_000);
        assertEquals(List.of("a"), group.bodies(DISCARDED_TOPIC, 0), "too old");
    }

    @Test
    void writesNothingWithoutConnectedProducer() {
        half("a");
        assertWritesNothing();
        restart(group.store.withLogOnly());
        assertWritesNothing();
    }

    private void assertWritesNothing() {
        long frames = group.store.log().bounds().lastIndex();
        group.advanceMs(600_000);
        assertEquals(frames, group.store.log().bounds().lastIndex());
    }

    @Test
    void checksAsSoonAsProducerReconnects() {
        half("a");
        long position = half("b").position();
        group.advanceMs(600_000);
        end(position, false);
        group.producers.add("P");
        group.advanceMs(1_000);
        assertEquals(1, group.checks.size(), "one transaction has already ended");
        group.advanceMs(29_000);
        assertEquals(1, group.checks.size());
        group.advanceMs(1_000);
        assertEquals(2, group.checks.size());
    }

    @Test
    void disconnectedProducersDoNotDelayOtherChecks() {
        MessageDraft.Half disconnected = new MessageDraft.Half("gone", 500);
        for (int i = 0; i < 10_000; i++) {
            group.send("T", 1, List.of(GroupFixture.draft("gone", "").half(disconnected)));
        }
        group.executor.run();
        group.producers.add("P");
        half("a", 500);
        group.advanceMs(2_000);
        assertEquals(1, group.checks.size());
        assertEquals("P", group.checks.getFirst().producerGroup());
    }

    @Test
    void immunityDelaysFirstCheckAndLimitsDirectCommit() {
        group.producers.add("P");
        long first = half("a", 60_000).position();
        long second = half("b", 60_000).position();
        group.advanceMs(59_000);
        assertEquals(List.of(), group.checks);
        end(first, true);
        group.advanceMs(1_001);
        assertEquals(1, group.checks.size());
        group.drainEvents();
        end(second, true);
        assertEquals(List.of("end refused OVER"), group.drainEvents());
        group.engine
                .pending()
                .endTransaction(
                        new TransactionEnd(second, "P", true, true), group.completion("answer"));
        group.executor.run();
        assertEquals(List.of("answer done"), group.drainEvents());
        assertEquals(List.of("a", "b"), group.bodies("T", 1));
    }

    @Test
    void keepsHalfMessagesAndCheckCountsAcrossRestart() {
        group.producers.add("P");
        List<Long> positions = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            positions.add(half("m" + i).position());
        }
        group.advanceMs(6_000);
        assertEquals(3, group.checks.size());
        restart(group.store.withLogOnly());
        group.producers.add("P");
        end(positions.get(0), true);
        end(positions.get(1), false);
        group.advanceMs(30_000);
        assertEquals(1, group.checks.size());
        group.advanceMs(30_000);
        assertEquals(1, group.checks.size(), "two checks in total");
        assertEquals(List.of("m0"), group.bodies("T", 1));
        assertEquals(List.of("m2"), group.bodies(DISCARDED_TOPIC, 0));
    }

    @Test
    void keepsHalfMessagesWhenLogIsTrimmed() {
        group.producers.add("P");
        long position = half("a").position();
        group.send("T", 0, "end");
        group.executor.run();
        long end = group.store.status().appliedPosition();
        group.engine.retention().trim(end, group.completion("trim"));
        group.advanceMs(6_000);
        assertEquals(end, group.store.reclaimStatus().position());
        assertEquals(1, group.checks.size());
        restart(group.store);
        end(position, true);
        assertEquals(List.of("a"), group.bodies("T", 1));
        assertNonePending();
    }

    @Test
    void aTransactionCommitsIntoADeletedTopicThatCanBeUndeleted() {
        long position = half("a").position();
        group.engine.topics().deleteTopic("T", group.completion("delete"));
        end(position, true);
        assertNull(group.engine.view().topic("T"));

        group.engine
                .undelete()
                .undelete(
                        group.engine.view().deletions().all().firstKey(),
                        group.completion("undelete"));
        group.executor.run();
        assertEquals(List.of("a"), group.bodies("T", 1));
    }

    @Test
    void aHalfMessageCannotBeCommittedOnceItsTopicIsFinallyDeleted() {
        long position = half("a").position();
        group.engine.topics().deleteTopic("T", group.completion("delete"));
        group.executor.run();
        List.copyOf(group.engine.view().deletions().all().keySet())
                .forEach(id -> group.commitEntry(EntryKind.DELETION, id));
        group.drainEvents();
        end(position, true);
        assertEquals(List.of("end refused TOPIC_UNKNOWN"), group.drainEvents());
        end(position, false);
        assertEquals(List.of("end done"), group.drainEvents());
        assertNull(group.engine.view().topic("T"));
    }

    private MessageDraft half(String body) {
        return half(body, MessageDraft.Half.NO_IMMUNITY);
    }

    private MessageDraft half(String body, long immunityMs) {
        return half(body, new MessageDraft.Half("P", immunityMs));
    }

    private MessageDraft half(String body, MessageDraft.Half half) {
        MessageDraft draft =
                GroupFixture.draft(body, "")
                        .flagged(0, SysFlag.TRANSACTION_PREPARED | SysFlag.COMPRESSED)
                        .half(half);
        group.send("T", 1, List.of(draft));
        group.executor.run();
        return draft;
    }

    private void end(long position, boolean isCommit) {
        group.engine
                .pending()
                .endTransaction(
                        new TransactionEnd(position, "P", isCommit, false),
                        group.completion("end"));
        group.executor.run();
    }

    private void restart(MemoryGroupStore store) {
        long nowMs = group.environment.wallMs();
        group = new GroupFixture(store, true, GroupSetup.Retention.FOREVER);
        group.environment.setWallMs(nowMs);
        group.started();
    }

    private void assertNonePending() {
        assertEquals(
                List.of(),
                group.store.stateAsText().keySet().stream()
                        .filter(key -> key.startsWith("[" + (int) 'h' + ","))
                        .toList());
    }
}
