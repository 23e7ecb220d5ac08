package io.waystation.broker.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.memory.MemoryGroupStore;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;

/** What consumers by POP are given, and when. */
final class PopTest extends PopFixture {
    @Test
    void givesEachMessageToOneConsumer() {
        sendToOneQueue("a", "b", "c");
        PopProbe first = pop(2);
        assertEquals("got a b", first.end);
        assertEquals(1, first.remaining());
        assertEquals("got c", pop(2).end);
        assertEquals("nothing", pop(2).end);
    }

    @Test
    void sharesAllQueues() {
        group.engine.putTopic(new TopicSettings("T", 0, 4, 4, 6, 0, false), group.topicReply());
        for (int queue = 0; queue < 4; queue++) {
            group.send("T", queue, "m" + queue);
        }
        group.executor.run();
        assertEquals(4, pop(32).bodies.size());
    }

    @Test
    void showsAMessageAgainOnlyWhenItsTimeIsOver() {
        sendToOneQueue("a", "b");
        acknowledge(List.of(pop(1).receipts().getFirst()));
        pop(1);
        group.pass(INVISIBLE_MS - 1_000);
        assertEquals("nothing", pop(32).end);
        group.pass(1_100);
        PopProbe again = pop(32);
        assertEquals("got b", again.end);
        assertTrue(again.places.getFirst().isRetry());
        assertEquals(1, group.messages("%RETRY%g_T", 0).getFirst().reconsumeTimes());
        assertEquals(2, offset(), "settled where it was");
        acknowledge(again.receipts());
        group.pass(3 * INVISIBLE_MS);
        assertEquals("nothing", pop(32).end);
    }

    @Test
    void isNotHurriedByAJumpOfTheClock() {
        sendToOneQueue("a");
        pop(1);
        group.environment.setWallMs(group.environment.wallMs() + 3_600_000);
        group.pass(INVISIBLE_MS - 1_000);
        assertEquals("nothing", pop(32).end);
        group.environment.setWallMs(group.environment.wallMs() - 7_200_000);
        group.pass(1_100);
        assertEquals("got a", pop(32).end);
    }

    @Test
    void tellsAgainOfADeliveryThatNobodyDealtWith() {
        group.redelivers = false;
        sendToOneQueue("a");
        PopProbe probe = pop(1);
        group.takeTold();
        group.pass(INVISIBLE_MS + 6_000);
        assertEquals(List.of("expired @0", "expired @0"), group.takeTold());
        acknowledge(probe.receipts());
        group.pass(20_000);
        assertEquals(List.of("settled 1"), group.takeTold());
    }

    @Test
    void letsWaitForMessages() {
        sendToOneQueue("a");
        acknowledge(pop(1).receipts());
        PopProbe first = pop(PopProbe.wanted(1, INVISIBLE_MS, 15_000));
        PopProbe second = pop(PopProbe.wanted(1, INVISIBLE_MS, 15_000));
        group.pass(3_000);
        assertEquals("", first.end);
        group.send("T", 0, "b", "c", "d");
        group.executor.run();
        assertEquals("got b", first.end);
        assertEquals("got c", second.end);
        PopProbe third = pop(PopProbe.wanted(2, INVISIBLE_MS, 2_000));
        assertEquals("got d", third.end);
        PopProbe fourth = pop(PopProbe.wanted(2, INVISIBLE_MS, 2_000));
        group.pass(3_100);
        assertEquals("nothing", fourth.end);
    }

    @Test
    void wakesWhoWaitsWhenAMessageComesAgain() {
        sendToOneQueue("a");
        pop(1);
        PopProbe waiting = pop(PopProbe.wanted(1, INVISIBLE_MS, 60_000));
        group.pass(INVISIBLE_MS + 200);
        assertEquals("got a", waiting.end);
    }

    @Test
    void givesNothingToWhoIsGone() {
        sendToOneQueue("a");
        acknowledge(pop(1).receipts());
        PopProbe gone = pop(PopProbe.wanted(1, INVISIBLE_MS, 60_000));
        PopProbe there = pop(PopProbe.wanted(1, INVISIBLE_MS, 60_000));
        gone.isGone = true;
        group.send("T", 0, "b");
        group.executor.run();
        assertEquals("nothing", gone.end);
        assertEquals("got b", there.end);
    }

    @Test
    void passesOverWhatItDoesNotWant() {
        group.engine.putTopic(new TopicSettings("T", 0, 1, 1, 6, 0, false), group.topicReply());
        group.send("T", 0, List.of(GroupFixture.draft("a", "").tagged(7)));
        group.send("T", 0, List.of(GroupFixture.draft("b", "").tagged(8)));
        group.executor.run();
        PopProbe probe = new PopProbe(PopProbe.wanted(32, INVISIBLE_MS, 0), group.told);
        probe.tags = hash -> hash == 8;
        group.engine.pops().pop(probe);
        group.executor.run();
        group.pass(WRITTEN_MS);
        assertEquals("got b", probe.end);
        assertEquals(1, offset());
        acknowledge(probe.receipts());
        assertEquals(2, offset());
    }

    @Test
    void beginsWhereTheGroupIs() {
        sendToOneQueue("a", "b", "c");
        group.engine.updateOffsets(
                "g", new long[] {queue()}, new long[] {2}, group.completion("offset"));
        group.executor.run();
        assertEquals("got c", pop(32).end);
    }

    @Test
    void goesOnWhereSomebodySendsTheGroup() {
        sendToOneQueue("a", "b", "c");
        PopProbe before = pop(32);
        group.pass(10);
        group.engine.updateOffsets(
                "g", new long[] {queue()}, new long[] {1}, group.completion("offset"));
        // Decided before the new offset is committed, and still from there on.
        PopProbe next = new PopProbe(PopProbe.wanted(1, INVISIBLE_MS, 0), group.told);
        group.engine.pops().pop(next);
        group.executor.run();
        assertEquals("got b", next.end);
        assertEquals("got c", pop(32).end);
        group.takeTold();
        acknowledge(before.receipts());
        assertEquals(List.of("settled refused RECEIPT_UNKNOWN"), group.takeTold());
    }

    @Test
    void readsFromTheDiskElsewhere() {
        sendToOneQueue("a", "b");
        group.store.queuesInMemory(false);
        PopProbe slow = new PopProbe(PopProbe.wanted(1, INVISIBLE_MS, 0), group.told);
        slow.defers = true;
        group.engine.pops().pop(slow);
        group.executor.run();
        assertEquals("nothing", pop(1).end, "the queue is being read");
        slow.deferred.run();
        group.executor.run();
        assertEquals("got a", slow.end);
        assertEquals("got b", pop(1).end);
    }

    @Test
    void forgetsWhoReadsForTooLong() {
        sendToOneQueue("a", "b");
        group.store.queuesInMemory(false);
        PopProbe slow = new PopProbe(PopProbe.wanted(1, INVISIBLE_MS, 0), group.told);
        slow.defers = true;
        group.engine.pops().pop(slow);
        group.executor.run();
        group.pass(61_000);
        assertEquals("got a", pop(1).end);
        slow.deferred.run();
        group.executor.run();
        assertEquals("refused BUSY", slow.end);
        assertEquals("got b", pop(1).end);
    }

    @Test
    void refusesWhoWaitsWhenMastershipEnds() {
        sendToOneQueue("a");
        acknowledge(pop(1).receipts());
        PopProbe waiting = pop(PopProbe.wanted(1, INVISIBLE_MS, 60_000));
        group.engine.detach();
        group.executor.run();
        assertEquals("refused NOT_MASTER", waiting.end);
        assertEquals("refused NOT_MASTER", pop(1).end);
    }

    @Test
    void remembersDeliveriesAfterARestart() {
        sendToOneQueue("a", "b", "c");
        PopProbe probe = pop(32);
        acknowledge(List.of(probe.receipts().get(1)));
        group.engine
                .pops()
                .putRequestMode(new RequestMode("g", "T", true, 0), group.completion("mode"));
        group.executor.run();
        group.pass(4_000);

        restart(group.store);
        assertEquals("nothing", pop(32).end);
        assertEquals(new RequestMode("g", "T", true, 0), group.engine.view().requestMode("g", "T"));
        acknowledge(List.of(probe.receipts().get(0)));
        assertEquals(2, offset());
        group.pass(INVISIBLE_MS - 4_000 + 200);
        assertEquals("got c", pop(32).end);
    }

    @Test
    void whatIsNotInTheLogAtTheEndIsGivenOutAgain() {
        sendToOneQueue("a");
        PopProbe lost = popNow(PopProbe.wanted(1, INVISIBLE_MS, 0));
        assertEquals("got a", lost.end);
        restart(group.store);
        group.pass(1);
        PopProbe again = pop(1);
        assertEquals("got a", again.end);
        acknowledge(lost.receipts());
        assertEquals(0, offset(), "the old receipt is for nothing");
        acknowledge(again.receipts());
        assertEquals(1, offset());
    }

    @Test
    void makesTheSameStateFromTheLogAlone() {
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
        group.pass(INVISIBLE_MS + 1_000);
        pop(1);
        MemoryGroupStore before = group.store;
        restart(before.withLogOnly());
        assertEquals(before.stateAsText(), group.store.stateAsText());
    }

    @Test
    void takesNoMoreThanItsBound() {
        String[] bodies = new String[PopReader.QUEUE_DELIVERIES_MAX + 10];
        Arrays.fill(bodies, "m");
        sendToOneQueue(bodies);
        PopProbe first = pop(10_000);
        pop(10_000);
        assertEquals(PopReader.QUEUE_DELIVERIES_MAX, 2 * first.places.size());
        PopProbe refused = pop(PopProbe.wanted(1, INVISIBLE_MS, 60_000));
        assertEquals("full", refused.end);
        acknowledge(List.of(first.receipts().getFirst()));
        assertEquals("got m", pop(PopProbe.wanted(1, INVISIBLE_MS, 60_000)).end);
    }

    @Test
    void givesNothingMoreOfAQueueBeforeAllIsSettled() {
        sendToOneQueue("a", "b", "c");
        PopProbe first = pop(PopProbe.ordered(2, INVISIBLE_MS));
        assertEquals("got a b", first.end);
        assertEquals("nothing", pop(PopProbe.ordered(2, INVISIBLE_MS)).end);
        acknowledge(List.of(first.receipts().get(1)));
        assertEquals("nothing", pop(PopProbe.ordered(2, INVISIBLE_MS)).end);
        acknowledge(List.of(first.receipts().get(0)));
        assertEquals("got c", pop(PopProbe.ordered(2, INVISIBLE_MS)).end);
    }

    @Test
    void givesTheUnsettledAgainInOrder() {
        sendToOneQueue("a", "b", "c");
        PopProbe first = pop(PopProbe.ordered(3, INVISIBLE_MS));
        acknowledge(List.of(first.receipts().get(1)));
        group.pass(INVISIBLE_MS + 100);
        PopProbe second = pop(PopProbe.ordered(3, INVISIBLE_MS));
        assertEquals("got a again 1 c again 1", second.end);
        group.takeTold();
        acknowledge(List.of(first.receipts().get(0)));
        assertEquals(List.of("settled refused RECEIPT_UNKNOWN"), group.takeTold());
        acknowledge(second.receipts());
        assertEquals(3, offset());
    }

    @Test
    void givesUpInOrderToTheDeadLetters() {
        group.engine.putGroup(
                new ConsumerGroupSettings("g", true, true, true, true, 1, 1, true, 15, 0),
                group.completion("group"));
        sendToOneQueue("a", "b");
        pop(PopProbe.ordered(1, INVISIBLE_MS));
        group.pass(INVISIBLE_MS + 100);
        assertEquals("got a again 1", pop(PopProbe.ordered(1, INVISIBLE_MS)).end);
        group.pass(INVISIBLE_MS + 100);
        assertEquals("nothing", pop(PopProbe.ordered(1, INVISIBLE_MS)).end);
        assertEquals(List.of("a"), group.bodies("%DLQ%g", 0));
        assertEquals("got b", pop(PopProbe.ordered(1, INVISIBLE_MS)).end);
    }
}
