package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.assertFails;
import static io.waystation.simulation.jms.Requests.bodies;
import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.simulation.jms.Requests.ids;
import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.simulation.jms.Requests.messages;
import static io.waystation.wire.jms.JmsField.BLOCKED_MS;
import static io.waystation.wire.jms.JmsField.BODY;
import static io.waystation.wire.jms.JmsField.DELIVERY_COUNT;
import static io.waystation.wire.jms.JmsField.DELIVERY_IDS;
import static io.waystation.wire.jms.JmsField.FAILED;
import static io.waystation.wire.jms.JmsField.JOIN;
import static io.waystation.wire.jms.JmsField.NAME;
import static io.waystation.wire.jms.JmsField.TRANSACTION;
import static io.waystation.wire.jms.JmsField.UPLOAD;
import static io.waystation.wire.jms.JmsField.XID;
import static io.waystation.wire.jms.JmsOperation.COMMIT;
import static io.waystation.wire.jms.JmsOperation.ROLLBACK;
import static io.waystation.wire.jms.JmsOperation.SEND;
import static io.waystation.wire.jms.JmsOperation.SETTLE;
import static io.waystation.wire.jms.JmsOperation.WRITE_CHUNK;
import static io.waystation.wire.jms.JmsOperation.XA_END;
import static io.waystation.wire.jms.JmsOperation.XA_ROLLBACK;
import static io.waystation.wire.jms.JmsOperation.XA_START;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.group.health.DiskUsage;
import io.waystation.broker.jms.request.Caller;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOutcome;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Tests that a delivery is not counted if it fails because the broker has no room for a send. */
final class JmsRefusalTest {
    private static final JmsAddress IN = JmsAddress.queue("IN");
    private static final JmsAddress OUT = JmsAddress.queue("OUT");
    private static final int ATTEMPTS = 25;

    private final JmsNode node = JmsNode.withReliableDisk(1);
    private final ModelClient client = node.connect();
    private byte transactions;

    /** The request that the broker refuses. */
    enum Refused {
        COMMIT,
        STAGED_SEND,
        PLAIN_SEND,
        CHUNK,
        SEND_BEFORE_A_LOST_CONNECTION
    }

    @BeforeEach
    void storeInput() {
        client.send(message(IN, "first"), message(IN, "second"));
    }

    @ParameterizedTest
    @EnumSource
    void aFullDiskMakesNoDeadLetters(Refused request) {
        useDisk(JmsNode.ALMOST_FULL);
        assertNeverCounted(held -> {
            switch (request) {
                case COMMIT -> refuseCommit(OUT, held);
                case STAGED_SEND ->
                        assertFails(
                                JmsError.FULL,
                                () -> client.call(SEND, output(OUT).with(TRANSACTION, 1L)));
                case PLAIN_SEND, SEND_BEFORE_A_LOST_CONNECTION -> refuseSend(client, OUT);
                case CHUNK ->
                        assertFails(
                                JmsError.FULL,
                                () ->
                                        client.call(
                                                WRITE_CHUNK,
                                                fields(UPLOAD, 1L).with(BODY, new byte[1])));
            }
            if (request == Refused.SEND_BEFORE_A_LOST_CONNECTION) {
                client.disconnectFor(5_000);
            }
            client.call(ROLLBACK, fields(DELIVERY_IDS, held));
        });
        useDisk(DiskUsage.UNLIMITED);
        assertEquals(List.of("first", "second"), client.consume(client.open(IN)));
    }

    @Test
    void aFullDestinationMakesNoDeadLetters() {
        fill(OUT);
        assertNeverCounted(held -> refuseCommit(OUT, held));
    }

    @Test
    void aTransactionThatSendsBackToItsFullQueueMakesNoDeadLetters() {
        client.configure(IN, "messagesMax", 2L);
        assertNeverCounted(held -> refuseCommit(IN, held));
    }

    @Test
    void aCommitThatGivesUpWaitingMakesNoDeadLetters() {
        fill(OUT);
        client.putPolicy("OUT", Map.of("blockTimeoutMs", 60_000L));
        assertNeverCounted(held -> {
            JmsFields commit = output(OUT).with(DELIVERY_IDS, held).with(BLOCKED_MS, 0L);
            assertFails(JmsError.BLOCKED, () -> client.call(COMMIT, commit));
            client.call(ROLLBACK, fields(DELIVERY_IDS, held));
        });
    }

    /** An application server receives on one connection, and sends on another. */
    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void aRefusalCoversTheWholeXaTransaction(boolean sharesBranch, boolean consumerEndsFirst) {
        ModelClient sender = node.connect();
        useDisk(JmsNode.ALMOST_FULL);
        assertNeverCounted(held -> {
            byte[] consuming = {0, 0, 0, 1, 1, ++transactions, 1};
            byte[] sending = sharesBranch ? consuming : new byte[] {0, 0, 0, 1, 1, transactions, 2};
            client.call(XA_START, fields(XID, consuming));
            sender.call(XA_START, fields(XID, sending).with(JOIN, sharesBranch));
            if (consumerEndsFirst) {
                client.call(XA_END, fields(XID, consuming).with(DELIVERY_IDS, held));
            }
            assertFails(
                    JmsError.ROLLED_BACK,
                    () -> sender.call(XA_END, output(OUT).with(XID, sending)));
            if (!sharesBranch) {
                sender.call(XA_ROLLBACK, fields(XID, sending));
            }
            if (!consumerEndsFirst) {
                client.call(ROLLBACK, fields(DELIVERY_IDS, held));
                var _ = client.start(XA_END, fields(XID, consuming).with(FAILED, true));
            }
            client.call(XA_ROLLBACK, fields(XID, consuming));
        });
    }

    @Test
    void aClientThatCountsItsOwnRollbacksGetsTheMessageAgainWhenItGivesUp() {
        ModelClient gateway = new ModelClient(node, "gateway", Caller.UNRESTRICTED, 1L);
        useDisk(JmsNode.ALMOST_FULL);
        long consumer = gateway.open(IN);
        JmsFields held = fields(DELIVERY_IDS, ids(gateway.receive(consumer, 1)));
        for (int i = 0; i < ATTEMPTS; i++) {
            refuseSend(gateway, OUT);
            gateway.call(SETTLE, held.with(NAME, JmsOutcome.RETRIED.name()));
        }
        gateway.call(SETTLE, held.with(NAME, JmsOutcome.REJECTED.name()));

        List<JmsFields> again = gateway.receive(consumer, 1);
        assertEquals(List.of("first"), bodies(again));
        assertEquals(2, again.getFirst().get(DELIVERY_COUNT));
        gateway.call(
                SETTLE, fields(DELIVERY_IDS, ids(again)).with(NAME, JmsOutcome.REJECTED.name()));
        assertEquals(1L, client.attribute(IN, "deadLettered"));
    }

    @Test
    void repeatedRefusalsPauseTheConsumerEvenWithoutABackoff() {
        client.putPolicy("IN", Map.of("backoffInitialMs", 0L));
        useDisk(JmsNode.ALMOST_FULL);
        long consumer = client.open(IN);
        refuseCommit(OUT, ids(client.receive(consumer, 1)));
        refuseCommit(OUT, ids(client.receive(consumer, 1)));
        client.received.clear();
        client.listen(consumer);
        node.advanceTime(300);
        assertEquals(List.of(), client.received);
        node.advanceTime(700);
        assertEquals(List.of("first", "second"), bodies(client.received));
    }

    @Test
    void aRefusalBeforeTheDeliveryOrOnAnotherConnectionDoesNotProtectAPoisonMessage() {
        ModelClient other = node.connect();
        useDisk(JmsNode.ALMOST_FULL);
        assertCounted(held -> {
            refuseSend(other, OUT);
            client.call(ROLLBACK, fields(DELIVERY_IDS, held));
            refuseSend(client, OUT);
        });
    }

    /** The poison message would keep its queue full, and the full queue would keep the message. */
    @Test
    void refusedProducersOfItsOwnQueueDoNotProtectAPoisonMessage() {
        client.configure(IN, "messagesMax", 2L);
        assertCounted(held -> {
            refuseSend(client, IN);
            client.call(ROLLBACK, fields(DELIVERY_IDS, held));
        });
    }

    @Test
    void refusedProducersOfItsOwnQueueDoNotHideAnotherRefusal() {
        client.configure(IN, "messagesMax", 2L);
        fill(OUT);
        assertNeverCounted(held -> {
            refuseSend(client, OUT);
            refuseSend(client, IN);
            refuseSend(client, IN);
            client.call(ROLLBACK, fields(DELIVERY_IDS, held));
        });
    }

    @Test
    void anOutputThatCanNeverFitIsCounted() {
        client.configure(OUT, "bytesMax", 1L);
        assertCounted(held -> refuseCommit(OUT, held));
    }

    @Test
    void aReplyToADeletedDestinationIsCounted() {
        JmsAddress gone = new JmsAddress(JmsAddress.Kind.TEMPORARY_QUEUE, "gone");
        assertCounted(held -> refuseCommit(gone, held));
    }

    private void assertNeverCounted(Consumer<long[]> failure) {
        for (int i = 0; i < ATTEMPTS; i++) {
            assertEquals(i == 0 ? 1 : 2, attempt(failure), "the count of delivery " + (i + 1));
        }
    }

    private void assertCounted(Consumer<long[]> failure) {
        for (int count = 1; count <= 10; count++) {
            assertEquals(count, attempt(failure));
        }
        assertEquals(1L, client.attribute(IN, "deadLettered"));
    }

    /** Fails a delivery of the first message, waits for any pause, and returns its count. */
    private int attempt(Consumer<long[]> failure) {
        long consumer = client.open(IN);
        List<JmsFields> held = client.receive(consumer, 1);
        assertEquals(List.of("first"), bodies(held));
        failure.accept(ids(held));
        client.close(consumer);
        node.advanceTime(4_000);
        return held.getFirst().get(DELIVERY_COUNT);
    }

    private void refuseCommit(JmsAddress target, long[] held) {
        assertFails(
                JmsError.ROLLED_BACK,
                () -> client.call(COMMIT, output(target).with(DELIVERY_IDS, held)));
    }

    private static void refuseSend(ModelClient sender, JmsAddress target) {
        assertFails(JmsError.FULL, () -> sender.call(SEND, output(target)));
    }

    private static JmsFields output(JmsAddress target) {
        return messages(message(target, "output"));
    }

    private void fill(JmsAddress queue) {
        client.configure(queue, "messagesMax", 1L);
        client.send(message(queue, "filler"));
    }

    private void useDisk(DiskUsage usage) {
        node.disk = usage;
        node.advanceTime(2_000);
    }
}
