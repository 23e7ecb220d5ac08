package io.waystation.broker.group.pop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.format.ConsumerGroupSettings;
import io.waystation.broker.group.format.PopReceipt;
import io.waystation.broker.group.format.RequestMode;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.memory.MemoryGroupStore;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;

/** Tests which messages POP consumers receive, and when. */
final class PopTest extends PopFixture {
    @Test
    void aNewGroupCanRepeatTheOrderedRequestThatRecordedItsStart() {
        sendToOneQueue("a");
        PopCommand.Parameters fromLast =
                new PopCommand.Parameters(
                        "g",
                        "T",
                        "%RETRY%g_T",
                        PopCommand.ANY_QUEUE,
                        1,
                        1 << 24,
                        INVISIBLE_MS,
                        false,
                        true,
                        0);
        for (int i = 0; i < 2; i++) {
            PopProbe probe = new PopProbe(fromLast, group.events);
            probe.attemptId = "first";
            group.engine.pops().pop(probe);
            group.advanceMs(LINGER_MS);
            assertEquals(List.of("a"), probe.bodies, "request " + i);
        }
    }

    @Test
    void deliversEachMessageToOneConsumer() {
        sendToOneQueue("a", "b", "c");
        PopProbe first = pop(2);
        assertEquals("got a b", first.outcome);
        assertEquals(1, first.remaining());
        assertEquals("got c", pop(2).outcome);
        assertEquals("nothing", pop(2).outcome);
    }

    @Test
    void readsFromAllQueues() {
        group.engine
                .topics()
                .putTopic(new TopicSettings("T", 0, 4, 4, 6, 0, false), group.topicReply());
        for (int queue = 0; queue < 4; queue++) {
            group.send("T", queue, "m" + queue);
        }
        group.executor.run();
        assertEquals(4, pop(32).bodies.size());
    }

    @Test
    void redeliversOnlyAfterInvisibleTime() {
        sendToOneQueue("a", "b");
        acknowledge(List.of(pop(1).receipts().getFirst()));
        pop(1);
        group.advanceMs(INVISIBLE_MS - 1_000);
        assertEquals("nothing", pop(32).outcome);
        group.advanceMs(1_100);
        PopProbe again = pop(32);
        assertEquals("got b", again.outcome);
        assertTrue(again.locations.getFirst().isRetry());
        assertEquals(1, group.messages("%RETRY%g_T", 0).getFirst().reconsumeTimes());
        assertEquals(2, offset(), "settled in the original queue");
        acknowledge(again.receipts());
        group.advanceMs(3 * INVISIBLE_MS);
        assertEquals("nothing", pop(32).outcome);
    }

    @Test
    void renewalKeepsTheReceiptAndCountsFromNow() {
        sendToOneQueue("a", "b");
        List<PopReceipt> receipts = pop(2).receipts();
        for (int renewal = 0; renewal < 3; renewal++) {
            group.advanceMs(INVISIBLE_MS - 1_000);
            receipts.forEach(each ->
                    group.engine.pops().renew(each, INVISIBLE_MS, false, group.reply("renewed")));
            group.executor.run();
        }
        acknowledge(receipts.subList(0, 1));
        assertEquals(1, offset());

        group.advanceMs(INVISIBLE_MS - 1_000);
        assertEquals("nothing", pop(1).outcome);
        group.advanceMs(2_000);
        assertEquals("got b", pop(1).outcome);
    }

    @Test
    void invisibleTimeIgnoresWallClockJumps() {
        sendToOneQueue("a");
        pop(1);
        group.environment.setWallMs(group.environment.wallMs() + 3_600_000);
        group.advanceMs(INVISIBLE_MS - 1_000);
        assertEquals("nothing", pop(32).outcome);
        group.environment.setWallMs(group.environment.wallMs() - 7_200_000);
        group.advanceMs(1_100);
        assertEquals("got a", pop(32).outcome);
    }

    @Test
    void reportsExpiredDeliveryUntilSettled() {
        group.redelivers = false;
        sendToOneQueue("a");
        PopProbe probe = pop(1);
        group.drainEvents();
        group.advanceMs(INVISIBLE_MS + 6_000);
        assertEquals(List.of("expired @0", "expired @0"), group.drainEvents());
        acknowledge(probe.receipts());
        group.advanceMs(20_000);
        assertEquals(List.of("settled 1"), group.drainEvents());
    }

    @Test
    void longPollWaitsForMessages() {
        sendToOneQueue("a");
        acknowledge(pop(1).receipts());
        PopProbe first = pop(PopProbe.unordered(1, INVISIBLE_MS, 15_000));
        PopProbe second = pop(PopProbe.unordered(1, INVISIBLE_MS, 15_000));
        group.advanceMs(3_000);
        assertEquals("", first.outcome);
        group.send("T", 0, "b", "c", "d");
        group.executor.run();
        assertEquals("got b", first.outcome);
        assertEquals("got c", second.outcome);
        PopProbe third = pop(PopProbe.unordered(2, INVISIBLE_MS, 2_000));
        assertEquals("got d", third.outcome);
        PopProbe fourth = pop(PopProbe.unordered(2, INVISIBLE_MS, 2_000));
        group.advanceMs(3_100);
        assertEquals("nothing", fourth.outcome);
    }

    @Test
    void redeliveryWakesLongPoll() {
        sendToOneQueue("a");
        pop(1);
        PopProbe waiting = pop(PopProbe.unordered(1, INVISIBLE_MS, 60_000));
        group.advanceMs(INVISIBLE_MS + 200);
        assertEquals("got a", waiting.outcome);
    }

    @Test
    void skipsCancelledLongPoll() {
        sendToOneQueue("a");
        acknowledge(pop(1).receipts());
        PopProbe cancelled = pop(PopProbe.unordered(1, INVISIBLE_MS, 60_000));
        PopProbe active = pop(PopProbe.unordered(1, INVISIBLE_MS, 60_000));
        cancelled.isCancelled = true;
        group.send("T", 0, "b");
        group.executor.run();
        assertEquals("nothing", cancelled.outcome);
        assertEquals("got b", active.outcome);
    }

    @Test
    void skipsMessagesWithFilteredTags() {
        group.engine
                .topics()
                .putTopic(new TopicSettings("T", 0, 1, 1, 6, 0, false), group.topicReply());
        group.send("T", 0, List.of(GroupFixture.draft("a", "").tagged(7)));
        group.send("T", 0, List.of(GroupFixture.draft("b", "").tagged(8)));
        group.executor.run();
        PopProbe probe = new PopProbe(PopProbe.unordered(32, INVISIBLE_MS, 0), group.events);
        probe.tags = hash -> hash == 8;
        group.engine.pops().pop(probe);
        group.executor.run();
        group.advanceMs(LINGER_MS);
        assertEquals("got b", probe.outcome);
        assertEquals(1, offset());
        acknowledge(probe.receipts());
        assertEquals(2, offset());
    }

    @Test
    void startsAtCommittedOffset() {
        sendToOneQueue("a", "b", "c");
        group.engine
                .offsets()
                .updateOffsets(
                        "g", new long[] {queue()}, new long[] {2}, group.completion("offset"));
        group.executor.run();
        assertEquals("got c", pop(32).outcome);
    }

    @Test
    void resumesFromResetOffset() {
        sendToOneQueue("a", "b", "c");
        PopProbe before = pop(32);
        group.advanceMs(10);
        group.engine
                .offsets()
                .updateOffsets(
                        "g", new long[] {queue()}, new long[] {1}, group.completion("offset"));
        // This request runs before the new offset is committed, and must already start from it.
        PopProbe next = new PopProbe(PopProbe.unordered(1, INVISIBLE_MS, 0), group.events);
        group.engine.pops().pop(next);
        group.executor.run();
        assertEquals("got b", next.outcome);
        assertEquals("got c", pop(32).outcome);
        group.drainEvents();
        acknowledge(before.receipts());
        assertEquals(List.of("settled refused RECEIPT_UNKNOWN"), group.drainEvents());
    }

    @Test
    void readsFromDiskAsynchronously() {
        sendToOneQueue("a", "b");
        group.store.queuesInMemory(false);
        PopProbe slow = new PopProbe(PopProbe.unordered(1, INVISIBLE_MS, 0), group.events);
        slow.defers = true;
        group.engine.pops().pop(slow);
        group.executor.run();
        assertEquals("nothing", pop(1).outcome, "the queue is being read");
        slow.deferred.run();
        group.executor.run();
        assertEquals("got a", slow.outcome);
        assertEquals("got b", pop(1).outcome);
    }

    @Test
    void releasesQueueAfterReadTimeout() {
        sendToOneQueue("a", "b");
        group.store.queuesInMemory(false);
        PopProbe slow = new PopProbe(PopProbe.unordered(1, INVISIBLE_MS, 0), group.events);
        slow.defers = true;
        group.engine.pops().pop(slow);
        group.executor.run();
        group.advanceMs(61_000);
        assertEquals("got a", pop(1).outcome);
        slow.deferred.run();
        group.executor.run();
        assertEquals("refused BUSY", slow.outcome);
        assertEquals("got b", pop(1).outcome);
    }

    @Test
    void refusesLongPollsWhenMastershipEnds() {
        sendToOneQueue("a");
        acknowledge(pop(1).receipts());
        PopProbe waiting = pop(PopProbe.unordered(1, INVISIBLE_MS, 60_000));
        group.engine.replication().detach();
        group.executor.run();
        assertEquals("refused NOT_MASTER", waiting.outcome);
        assertEquals("refused NOT_MASTER", pop(1).outcome);
    }

    @Test
    void keepsDeliveriesAcrossRestart() {
        sendToOneQueue("a", "b", "c");
        PopProbe probe = pop(32);
        acknowledge(List.of(probe.receipts().get(1)));
        group.engine
                .pops()
                .putRequestMode(new RequestMode("g", "T", true, 0), group.completion("mode"));
        group.executor.run();
        group.advanceMs(4_000);

        restart(group.store);
        assertEquals("nothing", pop(32).outcome);
        assertEquals(new RequestMode("g", "T", true, 0), group.engine.view().requestMode("g", "T"));
        acknowledge(List.of(probe.receipts().get(0)));
        assertEquals(2, offset());
        group.advanceMs(INVISIBLE_MS - 4_000 + 200);
        assertEquals("got c", pop(32).outcome);
    }

    @Test
    void redeliversUnloggedDeliveryAfterRestart() {
        sendToOneQueue("a");
        PopProbe lost = popNow(PopProbe.unordered(1, INVISIBLE_MS, 0));
        assertEquals("got a", lost.outcome);
        restart(group.store);
        group.advanceMs(1);
        PopProbe again = pop(1);
        assertEquals("got a", again.outcome);
        acknowledge(lost.receipts());
        assertEquals(0, offset(), "the old receipt is invalid");
        acknowledge(again.receipts());
        assertEquals(1, offset());
    }

    @Test
    void rebuildsSameStateFromLog() {
        sendToOneQueue("a", "b", "c", "d");
        PopProbe probe = pop(3);
        acknowledge(List.of(probe.receipts().get(1)));
        group.engine
                .pops()
                .changeInvisible(probe.receipts().getFirst(), 60_000, true, group.reply("changed"));
        group.engine
                .pops()
                .putRequestMode(new RequestMode("g", "T", true, 0), group.completion("mode"));
        group.executor.run();
        group.advanceMs(INVISIBLE_MS + 1_000);
        pop(1);
        MemoryGroupStore before = group.store;
        restart(before.withLogOnly());
        assertEquals(before.stateAsText(), group.store.stateAsText());
    }

    @Test
    void limitsOpenDeliveriesPerQueue() {
        String[] bodies = new String[PopRanges.QUEUE_DELIVERIES_MAX + 10];
        Arrays.fill(bodies, "m");
        sendToOneQueue(bodies);
        PopProbe first = pop(10_000);
        pop(10_000);
        assertEquals(PopRanges.QUEUE_DELIVERIES_MAX, 2 * first.locations.size());
        PopProbe refused = pop(PopProbe.unordered(1, INVISIBLE_MS, 60_000));
        assertEquals("full", refused.outcome);
        acknowledge(List.of(first.receipts().getFirst()));
        assertEquals("got m", pop(PopProbe.unordered(1, INVISIBLE_MS, 60_000)).outcome);
    }

    @Test
    void orderedPopWaitsUntilAllDeliveriesAreSettled() {
        sendToOneQueue("a", "b", "c");
        PopProbe first = pop(PopProbe.ordered(2, INVISIBLE_MS));
        assertEquals("got a b", first.outcome);
        assertEquals("nothing", pop(PopProbe.ordered(2, INVISIBLE_MS)).outcome);
        acknowledge(List.of(first.receipts().get(1)));
        assertEquals("nothing", pop(PopProbe.ordered(2, INVISIBLE_MS)).outcome);
        acknowledge(List.of(first.receipts().get(0)));
        assertEquals("got c", pop(PopProbe.ordered(2, INVISIBLE_MS)).outcome);
    }

    @Test
    void orderedPopRedeliversUnsettledMessagesInOrder() {
        sendToOneQueue("a", "b", "c");
        PopProbe first = pop(PopProbe.ordered(3, INVISIBLE_MS));
        acknowledge(List.of(first.receipts().get(1)));
        group.advanceMs(INVISIBLE_MS + 100);
        PopProbe second = pop(PopProbe.ordered(3, INVISIBLE_MS));
        assertEquals("got a again 1 c again 1", second.outcome);
        group.drainEvents();
        acknowledge(List.of(first.receipts().get(0)));
        assertEquals(List.of("settled refused RECEIPT_UNKNOWN"), group.drainEvents());
        acknowledge(second.receipts());
        assertEquals(3, offset());
    }

    @Test
    void orderedPopDeadLettersAfterMaximumRetries() {
        group.engine
                .topics()
                .putGroup(
                        new ConsumerGroupSettings(
                                "g", true, true, true, true, 1, 1, true, 15, 0, List.of(), 0),
                        group.completion("group"));
        sendToOneQueue("a", "b");
        pop(PopProbe.ordered(1, INVISIBLE_MS));
        group.advanceMs(INVISIBLE_MS + 100);
        assertEquals("got a again 1", pop(PopProbe.ordered(1, INVISIBLE_MS)).outcome);
        group.advanceMs(INVISIBLE_MS + 100);
        assertEquals("nothing", pop(PopProbe.ordered(1, INVISIBLE_MS)).outcome);
        assertEquals(List.of("a"), group.bodies("%DLQ%g", 0));
        assertEquals("got b", pop(PopProbe.ordered(1, INVISIBLE_MS)).outcome);
    }
}
