package io.waystation.broker.group.pop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.group.format.PopReceipt;
import io.waystation.broker.memory.MemoryGroupStore;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** Tests the acknowledgement of POP deliveries. */
final class PopAcknowledgementsTest extends PopFixture {
    @Test
    void movesTheOffsetToTheFirstUnsettled() {
        sendToOneQueue("a", "b", "c");
        PopProbe probe = pop(32);
        assertEquals(0, offset());
        acknowledge(List.of(probe.receipts().get(1)));
        assertEquals(0, offset());
        acknowledge(List.of(probe.receipts().get(0)));
        assertEquals(2, offset());
        acknowledge(List.of(probe.receipts().get(2)));
        assertEquals(3, offset());
    }

    @Test
    void settlesADeliveryOnce() {
        sendToOneQueue("a", "b");
        PopProbe probe = pop(32);
        group.drainEvents();
        acknowledge(probe.receipts());
        acknowledge(probe.receipts());
        assertEquals(List.of("settled 2", "settled refused RECEIPT_UNKNOWN"), group.drainEvents());
        PopReceipt first = probe.receipts().getFirst();
        group.engine.pops().changeInvisible(first, 1_000, false, group.reply("changed"));
        group.engine.pops().acknowledge("other", List.of(first), group.reply("settled"));
        group.executor.run();
        assertEquals(
                List.of("changed refused RECEIPT_UNKNOWN", "settled refused RECEIPT_UNKNOWN"),
                group.drainEvents());
    }

    @Test
    void refusesDuplicateAcknowledgementBeforeCommit() {
        sendToOneQueue("a");
        PopProbe probe = pop(32);
        group.drainEvents();
        group.engine.pops().acknowledge("g", probe.receipts(), group.reply("one"));
        group.engine.pops().acknowledge("g", probe.receipts(), group.reply("two"));
        group.executor.run();
        assertEquals(List.of("two refused RECEIPT_UNKNOWN", "one 1"), group.drainEvents());
    }

    @Test
    void settlesDeliveryThatIsNotLoggedYet() {
        sendToOneQueue("a", "b");
        PopProbe probe = popNow(PopProbe.unordered(32, INVISIBLE_MS, 0));
        acknowledge(probe.receipts());
        assertEquals(2, offset());
    }

    @Test
    void doesNotRedeliverMessageAcknowledgedAfterExpiry() {
        group.redelivers = false;
        sendToOneQueue("a");
        PopProbe probe = pop(1);
        group.advanceMs(INVISIBLE_MS + 1_000);
        group.drainEvents();
        group.engine.pops().acknowledge("g", probe.receipts(), group.reply("settled"));
        group.redelivers = true;
        group.onPopExpired(new PopExpired(probe.receipts().getFirst(), true, false));
        group.executor.run();
        assertEquals(
                List.of("expired @0", "refused RECEIPT_UNKNOWN", "settled 1"), group.drainEvents());
        assertEquals(List.of(), group.bodies("%RETRY%g_T", 0));
    }

    @Test
    void changingInvisibleTimeReplacesReceipt() {
        sendToOneQueue("a");
        PopReceipt old = pop(1).receipts().getFirst();
        group.drainEvents();
        group.engine.pops().changeInvisible(old, 2_000, false, group.reply("changed"));
        group.executor.run();
        assertEquals(List.of("changed " + (old.popTimeMs() + LINGER_MS)), group.drainEvents());
        acknowledge(List.of(old));
        assertEquals(List.of("settled refused RECEIPT_UNKNOWN"), group.drainEvents());
        group.advanceMs(2_100);
        assertEquals("got a", pop(1).outcome);
    }

    @Test
    void tracksDeliveriesOfOneResponseIndividually() {
        String[] bodies = new String[100];
        Arrays.setAll(bodies, i -> "m" + i);
        sendToOneQueue(bodies);
        List<PopReceipt> receipts = new ArrayList<>(pop(100).receipts());
        for (int later : new int[] {80, 63, 3, 0}) {
            PopReceipt receipt = receipts.remove(later);
            group.engine.pops().changeInvisible(receipt, 60_000, true, group.reply("changed"));
            group.executor.run();
        }
        restart(group.store);
        group.drainEvents();
        acknowledge(receipts);
        assertEquals(List.of("settled 96"), group.drainEvents());
        assertEquals(0, offset());
        MemoryGroupStore before = group.store;
        restart(before.withLogOnly());
        assertEquals(before.stateAsText(), group.store.stateAsText());
        group.advanceMs(INVISIBLE_MS + 1_000);
        assertEquals("nothing", pop(100).outcome);
        group.advanceMs(60_000);
        assertEquals(Set.of("m0", "m3", "m63", "m80"), Set.copyOf(pop(100).bodies));
    }

    @Test
    void batchesAcknowledgementsUnderLoad() {
        String[] bodies = new String[40];
        Arrays.fill(bodies, "m");
        sendToOneQueue(bodies);
        List<PopReceipt> receipts = pop(40).receipts();
        group.drainEvents();
        receipts.subList(0, 20).forEach(this::queueAcknowledgement);
        group.executor.run();
        assertEquals(20, group.drainEvents().size(), "the first ones do not wait");
        receipts.subList(20, 30).forEach(this::queueAcknowledgement);
        group.executor.run();
        assertEquals(List.of(), group.drainEvents());
        group.advanceMs(10);
        assertEquals(10, group.drainEvents().size());
        receipts.subList(30, 39).forEach(this::queueAcknowledgement);
        pop(PopProbe.ordered(1, INVISIBLE_MS));
        assertEquals(39, offset(), "an ordered POP flushes queued acknowledgements");
        group.advanceMs(10);
        group.advanceMs(10);
        group.drainEvents();
        acknowledge(List.of(receipts.getLast()));
        assertEquals(
                List.of("settled 1"),
                group.drainEvents(),
                "an isolated acknowledgement does not linger");
    }

    @Test
    void refusesQueuedAcknowledgementsWhenMastershipEnds() {
        String[] bodies = new String[40];
        Arrays.fill(bodies, "m");
        sendToOneQueue(bodies);
        List<PopReceipt> receipts = pop(40).receipts();
        receipts.subList(0, 20).forEach(this::queueAcknowledgement);
        group.executor.run();
        group.drainEvents();
        queueAcknowledgement(receipts.getLast());
        group.engine.replication().detach();
        group.executor.run();
        queueAcknowledgement(receipts.getLast());
        group.advanceMs(10);
        assertEquals(
                List.of("settled refused NOT_MASTER", "not master", "settled refused NOT_MASTER"),
                group.drainEvents());
    }
}
