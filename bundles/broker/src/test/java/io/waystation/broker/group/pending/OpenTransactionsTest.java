package io.waystation.broker.group.pending;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.config.DataRules;
import io.waystation.broker.group.format.KeyHash;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.broker.group.pending.OpenTransactions.Decision;
import io.waystation.broker.group.pending.OpenTransactions.Page;
import io.waystation.broker.group.state.PendingState;
import io.waystation.broker.memory.MemoryGroupStore;
import io.waystation.internal.call.TransactionCalls.Selection;
import io.waystation.internal.call.TransactionCalls.State;
import io.waystation.wire.message.StoredMessage;
import io.waystation.wire.message.SysFlag;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Tests transactions that get no outcome, with the shipped settings unless one is named. */
final class OpenTransactionsTest {
    private static final long MINUTE_MS = 60_000;
    private static final long HOUR_MS = 60 * MINUTE_MS;
    private static final Set<State> OVERDUE = Set.of(State.OVERDUE);
    private static final Set<State> SET_ASIDE = Set.of(State.SET_ASIDE);
    private static final DataRules TWO_CHECKS =
            DataRules.of(Map.of("broker.transaction.checksMax", "2"));

    private GroupFixture group =
            new GroupFixture(new MemoryGroupStore(), DataRules.DEFAULT).started();

    @Test
    void checksContinueWithABackoffUntilTheProducerKnowsTheOutcome() {
        group.producers.add("P");
        long position = half("P", "a");
        group.advanceMs(6_000 + 15 * 30_000);
        assertEquals(16, group.checks.size());
        for (long minutes : new long[] {1, 2, 4, 8, 16, 32, 32}) {
            group.checks.clear();
            group.advanceMs(minutes * MINUTE_MS - 1_000);
            assertEquals(0, group.checks.size());
            group.advanceMs(1_000);
            assertEquals(1, group.checks.size());
        }
        assertEquals(List.of("TRANSACTIONS_OVERDUE P 1"), alarms());

        answer(position);
        assertEquals(List.of("a"), group.bodies("T", 1));
        assertEquals(List.of(), alarms());
    }

    @Test
    void aTransactionOutlastsAMonthWithoutAProducer() {
        long position = half("P", "a");
        passHours(30 * 24);
        assertEquals(List.of("TRANSACTIONS_OVERDUE P 1"), alarms());

        group.producers.add("P");
        group.advanceMs(1_000);
        assertEquals(1, group.checks.size());
        answer(position);
        assertEquals(List.of("a"), group.bodies("T", 1));
    }

    @Test
    void theAlarmWaitsForTheImmunityTimeAndReturnsAfterARestart() {
        half("patient", "a", HOUR_MS);
        half("P", "b");
        long early = half("P", "c", HOUR_MS);
        group.advanceMs(5 * MINUTE_MS);
        assertEquals(List.of(), alarms());
        group.advanceMs(MINUTE_MS);
        answer(early);
        assertEquals(List.of("TRANSACTIONS_OVERDUE P 1"), alarms());

        restart(DataRules.DEFAULT);
        assertEquals(List.of("TRANSACTIONS_OVERDUE P 1"), alarms());
        group.advanceMs(HOUR_MS);
        assertEquals(
                List.of("TRANSACTIONS_OVERDUE P 1", "TRANSACTIONS_OVERDUE patient 1"), alarms());
    }

    @Test
    void anOperatorEndsTheOverdueTransactionsOfOneGroupAndItsAlarm() {
        half("P", "a", 1_000);
        half("other", "b");
        group.advanceMs(6 * MINUTE_MS);
        half("P", "running");

        assertEquals(1, run("P", OVERDUE, Decision.COMMIT));
        assertEquals(0, run("P", OVERDUE, Decision.COMMIT));
        assertEquals(List.of("TRANSACTIONS_OVERDUE other 1"), alarms());
        assertEquals(1, run("other", OVERDUE, Decision.DISCARD));

        assertEquals(List.of(), alarms());
        assertEquals(List.of("a"), group.bodies("T", 1));
        assertEquals(1, run("P", Set.of(State.OPEN), Decision.LIST));
    }

    @Test
    void messagesThatALimitHasSetAsideRaiseAnAlarmAndStayUntilEachIsEndedOnce() {
        restart(TWO_CHECKS);
        group.producers.addAll(List.of("P", "other"));
        half("other", "a");
        half("P", "b");
        half("other", "c");
        group.advanceMs(2 * MINUTE_MS);
        assertEquals(List.of("TRANSACTIONS_SET_ASIDE other 3"), alarms());

        restart(DataRules.DEFAULT);
        passHours(30 * 24);
        assertEquals(1, run("P", SET_ASIDE, Decision.COMMIT));
        restart(DataRules.DEFAULT);
        assertEquals(0, run("P", SET_ASIDE, Decision.COMMIT));
        assertEquals(List.of("TRANSACTIONS_SET_ASIDE other 2"), alarms());
        assertEquals(2, run("other", SET_ASIDE, Decision.DISCARD));

        assertEquals(List.of(), alarms());
        assertEquals(List.of("b"), group.bodies("T", 1));
        StoredMessage committed = group.messages("T", 1).getFirst();
        assertEquals(SysFlag.TRANSACTION_COMMIT, committed.sysFlag() & SysFlag.TRANSACTION_MASK);
        assertEquals("copied", committed.property("REAL_TOPIC"));
        assertNull(committed.property("REAL_QID"));
        List<Long> found = new ArrayList<>();
        group.engine
                .view()
                .finder()
                .byKey(KeyHash.of("T", "order-b"), 0, Long.MAX_VALUE, found::add);
        assertEquals(List.of(committed.physicalOffset()), found);
    }

    @Test
    void anAgeThatAnOperatorHasSetStillApplies() {
        restart(DataRules.of(Map.of("broker.transaction.hoursMax", "1")));
        group.producers.add("P");
        half("P", "a");
        half("gone", "b");
        group.advanceMs(HOUR_MS - 1_000);
        assertEquals(0, run("", SET_ASIDE, Decision.LIST));
        group.advanceMs(32_000);
        assertEquals(2, run("", SET_ASIDE, Decision.LIST));
    }

    @Test
    void manyTransactionsAreCountedAndEndedInSteps() {
        int count = Boolean.getBoolean("waystation.full") ? 300_000 : 3_000;
        for (int i = 0; i < count; i++) {
            half("P", "m");
        }
        group.advanceMs(307_000);
        assertEquals(List.of("TRANSACTIONS_OVERDUE P 1024"), alarms(), "two steps");
        group.advanceMs(2L * count + 1_000);
        assertEquals(List.of("TRANSACTIONS_OVERDUE P " + count), alarms());
        assertEquals(
                512,
                step(new Selection("P", OVERDUE, 0, Long.MAX_VALUE), Decision.LIST).items().size());

        assertEquals(count, run("P", OVERDUE, Decision.COMMIT));
        assertEquals(count, group.bodies("T", 1).size());
        assertEquals(List.of(), alarms());
    }

    @Test
    void manySetAsideMessagesAreCommittedInOrder() {
        restart(TWO_CHECKS);
        group.producers.addAll(List.of("P", "other"));
        List<String> bodies = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            half("other", "x");
            half("P", "m" + i);
            bodies.add("m" + i);
        }
        group.advanceMs(2 * MINUTE_MS);

        assertEquals(300, run("P", SET_ASIDE, Decision.COMMIT));
        assertEquals(bodies, group.bodies("T", 1));
        assertEquals(300, run("other", SET_ASIDE, Decision.DISCARD));
        assertEquals(List.of(), alarms());
    }

    @Test
    void anOperatorCannotCommitIntoADeletedTopic() {
        half("P", "a");
        group.engine.topics().deleteTopic("T", group.completion("delete"));
        group.executor.run();

        Set<State> open = Set.of(State.OPEN);
        AssertionError refused =
                assertThrows(AssertionError.class, () -> run("P", open, Decision.COMMIT));
        assertTrue(refused.toString().contains("does not exist any more"), refused::toString);
        assertEquals(1, run("P", open, Decision.LIST));
    }

    private long half(String producerGroup, String body) {
        return half(producerGroup, body, MessageDraft.Half.NO_IMMUNITY);
    }

    private long half(String producerGroup, String body, long immunityMs) {
        String properties =
                "REAL_TOPIC\1copied\2KEYS\1order-%s\2PGROUP\1%s".formatted(body, producerGroup);
        MessageDraft draft =
                GroupFixture.draft(body, properties)
                        .flagged(0, SysFlag.TRANSACTION_PREPARED)
                        .half(new MessageDraft.Half(producerGroup, immunityMs));
        group.send("T", 1, List.of(draft));
        group.executor.run();
        return draft.position();
    }

    private void answer(long position) {
        group.engine
                .pending()
                .endTransaction(
                        new TransactionEnd(position, "P", true, true), group.completion("end"));
        group.executor.run();
    }

    /** Runs all steps, and returns the number of transactions that they have found. */
    private int run(String producerGroup, Set<State> states, Decision decision) {
        int count = 0;
        for (long from = 0; from != PendingState.END; ) {
            Page page = step(new Selection(producerGroup, states, from, Long.MAX_VALUE), decision);
            count += page.items().size();
            from = page.next();
        }
        return count;
    }

    private Page step(Selection selection, Decision decision) {
        return group.result(reply -> group.engine.transactions().step(selection, decision, reply));
    }

    private List<String> alarms() {
        group.advanceMs(1_000);
        return group.engine.alarms().list().stream()
                .filter(alarm -> alarm.kind().startsWith("TRANSACTIONS"))
                .map(alarm -> alarm.kind() + " " + alarm.subject() + " " + alarm.value())
                .toList();
    }

    private void passHours(int hours) {
        for (int i = 0; i < hours; i++) {
            group.environment.advanceMs(HOUR_MS);
            group.advanceMs(2_000);
        }
    }

    private void restart(DataRules rules) {
        long nowMs = group.environment.wallMs();
        group = new GroupFixture(group.store, rules);
        group.environment.setWallMs(nowMs);
        group.started();
    }
}
