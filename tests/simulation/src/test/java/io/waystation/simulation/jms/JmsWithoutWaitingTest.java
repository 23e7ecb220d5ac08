package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.assertFails;
import static io.waystation.simulation.jms.Requests.bodies;
import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.simulation.jms.Requests.ids;
import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.simulation.jms.Requests.messages;
import static io.waystation.simulation.jms.Requests.numbered;
import static io.waystation.simulation.jms.Requests.numbers;
import static io.waystation.wire.jms.JmsField.ACKNOWLEDGED;
import static io.waystation.wire.jms.JmsField.ATTEMPT;
import static io.waystation.wire.jms.JmsField.BLOCKED_MS;
import static io.waystation.wire.jms.JmsField.CLIENT_ID;
import static io.waystation.wire.jms.JmsField.CREDIT;
import static io.waystation.wire.jms.JmsField.CREDITED;
import static io.waystation.wire.jms.JmsField.DELIVERY_ID;
import static io.waystation.wire.jms.JmsField.DELIVERY_IDS;
import static io.waystation.wire.jms.JmsField.DESTINATION;
import static io.waystation.wire.jms.JmsField.STREAM;
import static io.waystation.wire.jms.JmsField.UNAWAITED;
import static io.waystation.wire.jms.JmsOperation.ACKNOWLEDGE;
import static io.waystation.wire.jms.JmsOperation.CREATE_DESTINATION;
import static io.waystation.wire.jms.JmsOperation.DISCONNECT;
import static io.waystation.wire.jms.JmsOperation.HEARTBEAT;
import static io.waystation.wire.jms.JmsOperation.SEND;
import static io.waystation.wire.jms.JmsOperation.SET_CLIENT_ID;
import static io.waystation.wire.jms.JmsProtocol.UNCONFIRMED_SENDS_MAX;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.jms.request.Caller;
import io.waystation.broker.jms.store.Table;
import io.waystation.internal.access.ClientRights;
import io.waystation.internal.access.Permissions;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.jms.JmsProtocol;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.LongStream;

/** Tests the master's part in acknowledgements and non-persistent sends that do not wait. */
final class JmsWithoutWaitingTest {
    private static final JmsAddress QUEUE = JmsAddress.queue("ORDERS");

    private JmsNode node = JmsNode.withReliableDisk(1);
    private ModelClient other = node.connect();

    private ModelAcknowledgements secondSocket(ModelClient client, long latencyMs) {
        return new ModelAcknowledgements(node, client.caller, client.identity(), latencyMs);
    }

    /** Each application acknowledges some messages, loses sockets, and is killed at any moment. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void killedApplicationsLoseAndRepeatNothing(long seed) {
        node = JmsNode.withReliableDisk(seed);
        other = node.connect();
        other.call(SEND, numbered(QUEUE, 0, 600));
        other.configure(QUEUE, "deliveriesMax", 0L);
        List<String> processed = new ArrayList<>();
        for (int application = 0; application < 12; application++) {
            processed.addAll(runUntilKilled(node.connect()));
            node.advanceTime(node.random.nextInt(3_000));
        }

        processed.addAll(other.drain(other.open(QUEUE), QUEUE));

        processed.sort(Comparator.comparing(Integer::valueOf));
        assertEquals(numbers(0, 600), processed);
    }

    private List<String> runUntilKilled(ModelClient client) {
        List<JmsFields> held = client.receive(client.open(QUEUE), 40);
        List<JmsFields> done = held.subList(0, node.random.nextInt(held.size() + 1));
        ModelAcknowledgements socket = secondSocket(client, node.random.nextInt(1_500));
        int requested = 0;
        for (int i = 0; i < done.size(); i++) {
            socket.write(ids(done.subList(i, i + 1)));
            node.advanceTime(node.random.nextInt(3));
            int choice = node.random.nextInt(20);
            if (choice < 3) {
                var _ =
                        client.start(
                                ACKNOWLEDGE,
                                fields(DELIVERY_IDS, ids(done.subList(requested, i + 1))));
                requested = i + 1;
            } else if (choice == 3) {
                // The client waits for an acknowledgement before it opens another socket.
                socket.end();
                client.dropSocket();
                client.call(ACKNOWLEDGE, fields(DELIVERY_IDS, ids(done.subList(requested, i + 1))));
                requested = i + 1;
                socket = secondSocket(client, node.random.nextInt(1_500));
            }
        }
        client.kill();
        socket.end();
        return bodies(done);
    }

    @Test
    void anIdOfAnotherConnectionIsIgnored() {
        other.call(SEND, numbered(QUEUE, 0, 1));
        long[] foreign = ids(other.receive(other.open(QUEUE), 1));
        ModelClient client = node.connect();
        client.call(HEARTBEAT, new JmsFields());
        secondSocket(client, 1).write(foreign);

        client.kill();
        node.advanceTime(5_000);

        assertEquals(1L, other.attribute(QUEUE, "depth"));
    }

    @Test
    void onlyTheUserAndTheCurrentSocketOfAConnectionOpenItsSecondSocket() {
        ModelClient client = node.connect(user("shop"));
        client.call(HEARTBEAT, new JmsFields());

        assertFails(
                JmsError.SECURITY,
                () -> new ModelAcknowledgements(node, user("guest"), client.identity(), 1));
        assertFails(
                JmsError.ILLEGAL_STATE,
                () ->
                        new ModelAcknowledgements(
                                node, user("shop"), client.identity().with(ATTEMPT, 0L), 1));
    }

    private static Caller user(String name) {
        Permissions none = new Permissions(Map.of());
        return new Caller(new ClientRights(name, "secret", false, none, none));
    }

    @Test
    void aRestartedApplicationGetsItsClientIdOnlyAfterTheLastIds() {
        other.call(SEND, numbered(QUEUE, 0, 2));
        ModelClient client = node.connect();
        client.call(SET_CLIENT_ID, fields(CLIENT_ID, "billing"));
        List<JmsFields> held = client.receive(client.open(QUEUE), 2);
        ModelAcknowledgements socket = secondSocket(client, 500);
        socket.write(ids(held.subList(0, 1)));
        client.kill();
        socket.end();

        assertFails(
                JmsError.INVALID_CLIENT_ID,
                () -> other.call(SET_CLIENT_ID, fields(CLIENT_ID, "billing")));
        node.advanceTime(600);
        other.call(SET_CLIENT_ID, fields(CLIENT_ID, "billing"));

        assertEquals(List.of("1"), other.drain(other.open(QUEUE), QUEUE));
    }

    @Test
    void theIdsThatArriveJustBeforeAConnectionIsReleasedCount() {
        other.call(SEND, numbered(QUEUE, 0, 2));
        ModelClient client = node.connect();
        client.call(SET_CLIENT_ID, fields(CLIENT_ID, "billing"));
        List<JmsFields> held = client.receive(client.open(QUEUE), 2);
        ModelAcknowledgements socket = secondSocket(client, 1);
        socket.write(ids(held.subList(0, 1)));
        client.kill();
        socket.end();

        // The master reads the socket only every 50 ms.
        node.advanceTime(2);
        other.call(SET_CLIENT_ID, fields(CLIENT_ID, "billing"));

        assertEquals(List.of("1"), other.drain(other.open(QUEUE), QUEUE));
    }

    @Test
    void heartbeatsConfirmTheIdsWhileTheSocketIsOpen() {
        other.call(HEARTBEAT, new JmsFields());
        ModelAcknowledgements socket = secondSocket(other, 1);
        socket.write(1, 2, 3);
        node.advanceTime(200);
        assertEquals(3, other.call(HEARTBEAT, new JmsFields()).get(ACKNOWLEDGED));

        socket.close();

        assertNull(other.call(HEARTBEAT, new JmsFields()).find(ACKNOWLEDGED));
    }

    @Test
    void anUnawaitedAcknowledgementSharesTheCommitOfTheNextRequest() {
        JmsFields acknowledgement = unawaitedAcknowledgement();
        long commits = node.committed.lastIndex();

        var acknowledged = other.start(ACKNOWLEDGE, acknowledgement);
        node.advanceTime(1);
        other.call(SEND, numbered(QUEUE, 0, 1));

        assertEquals(Future.State.SUCCESS, acknowledged.state());
        assertEquals(commits + 1, node.committed.lastIndex());
    }

    @Test
    void anUnawaitedAcknowledgementReachesTheLogAloneWithinMilliseconds() {
        for (int i = 0; i < 10; i++) {
            JmsFields acknowledgement = unawaitedAcknowledgement();
            long frames = node.store.log().bounds().lastIndex();

            var acknowledged = other.start(ACKNOWLEDGE, acknowledgement);
            node.advanceTime(5);

            assertTrue(node.store.log().bounds().lastIndex() > frames);
            node.await(acknowledged::isDone);
        }
    }

    private JmsFields unawaitedAcknowledgement() {
        other.call(SEND, numbered(QUEUE, 0, 1));
        long id = other.receive(other.open(QUEUE), 1).getFirst().get(DELIVERY_ID);
        return fields(DELIVERY_IDS, new long[] {id}).with(UNAWAITED, true);
    }

    @Test
    void aProducerOfAnExistingQueueNeedsNoCommit() {
        other.call(CREATE_DESTINATION, fields(DESTINATION, QUEUE));
        long commits = node.committed.lastIndex();

        other.call(CREATE_DESTINATION, fields(DESTINATION, QUEUE));

        assertEquals(commits, node.committed.lastIndex());
    }

    @Test
    void aConnectionForEachSendTakesTwoCommits() {
        other.call(CREATE_DESTINATION, fields(DESTINATION, QUEUE));
        ModelClient sender = node.connect();
        sender.call(SEND, numbered(QUEUE, 0, 1));
        long commits = node.committed.lastIndex();

        sender.call(DISCONNECT, new JmsFields());
        node.connect().call(SEND, numbered(QUEUE, 1, 2));

        assertEquals(commits + 2, node.committed.lastIndex());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCloseThatDidNotWaitLeavesNoConnectionBehind(boolean crashes) {
        other.call(SEND, numbered(QUEUE, 0, 1));
        other.call(DISCONNECT, new JmsFields());
        other.kill();
        if (crashes) {
            node.crash();
        }

        node.advanceTime(crashes ? 2 * JmsProtocol.FAILOVER_GRACE_MS : 500);

        assertFalse(node.hasRows(Table.CONNECTION));
        assertEquals(1L, node.connect().attribute(QUEUE, "depth"));
    }

    @Test
    void theBranchOfAClosedConnectionCanBeCommittedAfterACrash() {
        JmsFields branch = fields(JmsField.XID, new byte[] {0, 0, 0, 1, 1, 7, 8});
        other.call(JmsOperation.XA_START, branch);
        other.call(
                JmsOperation.XA_END,
                numbered(QUEUE, 0, 1).with(JmsField.XID, branch.get(JmsField.XID)));
        other.call(DISCONNECT, new JmsFields());
        other.kill();
        node.crash();
        node.advanceTime(2 * JmsProtocol.FAILOVER_GRACE_MS);

        ModelClient coordinator = node.connect();
        coordinator.call(JmsOperation.XA_PREPARE, branch);
        coordinator.call(JmsOperation.XA_COMMIT, branch);

        assertEquals(1L, coordinator.attribute(QUEUE, "depth"));
    }

    @Test
    void aClosedConnectionsClientIdIsFreeEvenAfterACrash() {
        other.call(SET_CLIENT_ID, fields(CLIENT_ID, "billing"));
        other.call(DISCONNECT, new JmsFields());
        other.kill();
        node.crash();

        assertDoesNotThrow(() -> node.connect().call(SET_CLIENT_ID, fields(CLIENT_ID, "billing")));
    }

    /** The producer always has as many unconfirmed sends as its credit allows. */
    @ParameterizedTest
    @ValueSource(longs = {10, 4_100, 7_000})
    void aProducerMeetsTheLimitWithASendThatWaits(long limit) {
        other.configure(QUEUE, "messagesMax", limit);
        other.configure(QUEUE, "blockTimeoutMs", 0L);
        int sent = 0;
        boolean hasCredit = false;
        try {
            while (sent <= limit) {
                int count = hasCredit ? UNCONFIRMED_SENDS_MAX : 1 + (int) (limit - sent) / 2;
                JmsFields send = numbered(QUEUE, sent, sent + count).with(CREDITED, hasCredit);
                hasCredit = other.call(SEND, send.with(CREDIT, true)).is(CREDIT);
                sent += count;
            }
        } catch (WireException e) {
            assertEquals(JmsError.FULL.code(), e.responseCode());
        }
        assertEquals(limit, sent);
    }

    @Test
    void onlyAsManySessionsHaveCreditAsTheLimitHasRoomFor() {
        other.configure(QUEUE, "messagesMax", 9_000L);
        long credited =
                LongStream.range(0, 12)
                        .mapToObj(session ->
                                numbered(QUEUE, 0, 1).with(CREDIT, true).with(STREAM, session))
                        .filter(send -> other.call(SEND, send).is(CREDIT))
                        .count();

        assertEquals((9_000 - 12) / UNCONFIRMED_SENDS_MAX, credited);

        assertFalse(grantsCredit(QUEUE));
        node.advanceTime(21_000);
        assertTrue(grantsCredit(QUEUE));
    }

    @Test
    void creditNeedsRoomInEverySubscriptionAndALastingDestination() {
        JmsAddress topic = JmsAddress.topic("NEWS");
        JmsAddress temporary = new JmsAddress(JmsAddress.Kind.TEMPORARY_QUEUE, "reply");
        other.call(CREATE_DESTINATION, fields(DESTINATION, temporary));
        other.subscribe(topic, "archive");
        assertTrue(grantsCredit(topic));
        assertFalse(grantsCredit(temporary));

        other.configure(topic, "bytesMax", 1L << 20);

        assertFalse(grantsCredit(topic));
    }

    private boolean grantsCredit(JmsAddress destination) {
        return other.call(SEND, messages(message(destination, "a")).with(CREDIT, true)).is(CREDIT);
    }

    @Test
    void theSendsOnCreditAreStoredEvenIfTheLimitIsLoweredFarBelowTheDepth() {
        other.call(SEND, numbered(QUEUE, 0, 10_000));
        other.call(SEND, numbered(QUEUE, 0, 1_000));
        assertTrue(grantsCredit(QUEUE));
        other.configure(QUEUE, "messagesMax", 1L);

        JmsFields window = numbered(QUEUE, 0, UNCONFIRMED_SENDS_MAX).with(CREDITED, true);
        assertFalse(other.call(SEND, window.with(CREDIT, true)).is(CREDIT));

        JmsFields beyond = numbered(QUEUE, 0, 1).with(CREDITED, true);
        assertFails(JmsError.BLOCKED, () -> other.call(SEND, beyond));
    }

    @Test
    void aCreditedSendExceedsALimitAndThenWaitsForSomeTime() {
        other.configure(QUEUE, "messagesMax", 1L);
        other.configure(QUEUE, "blockTimeoutMs", 0L);
        other.call(SEND, numbered(QUEUE, 0, 1));
        other.call(SEND, numbered(QUEUE, 0, 10_000).with(CREDITED, true));

        JmsFields credited = numbered(QUEUE, 0, 1).with(CREDITED, true);
        assertFails(JmsError.BLOCKED, () -> other.call(SEND, credited.with(BLOCKED_MS, 9_999L)));
        assertFails(JmsError.FULL, () -> other.call(SEND, credited.with(BLOCKED_MS, 10_000L)));
        assertFails(JmsError.FULL, () -> other.call(SEND, numbered(QUEUE, 0, 1)));
    }
}
