package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.assertFails;
import static io.waystation.simulation.jms.Requests.bodies;
import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.simulation.jms.Requests.ids;
import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.simulation.jms.Requests.messages;
import static io.waystation.wire.jms.JmsField.BODY;
import static io.waystation.wire.jms.JmsField.BYTES;
import static io.waystation.wire.jms.JmsField.CLIENT_ID;
import static io.waystation.wire.jms.JmsField.CONSUMER;
import static io.waystation.wire.jms.JmsField.COUNT;
import static io.waystation.wire.jms.JmsField.CURSOR;
import static io.waystation.wire.jms.JmsField.DELIVERY_IDS;
import static io.waystation.wire.jms.JmsField.DESTINATION;
import static io.waystation.wire.jms.JmsField.DURABLE;
import static io.waystation.wire.jms.JmsField.FAILED;
import static io.waystation.wire.jms.JmsField.INDEX;
import static io.waystation.wire.jms.JmsField.ITEMS;
import static io.waystation.wire.jms.JmsField.JOIN;
import static io.waystation.wire.jms.JmsField.LAST_DELIVERY;
import static io.waystation.wire.jms.JmsField.NAME;
import static io.waystation.wire.jms.JmsField.NO_LOCAL;
import static io.waystation.wire.jms.JmsField.ONE_PHASE;
import static io.waystation.wire.jms.JmsField.PRIORITY;
import static io.waystation.wire.jms.JmsField.SELECTOR;
import static io.waystation.wire.jms.JmsField.SHARED;
import static io.waystation.wire.jms.JmsField.TIMEOUT_MS;
import static io.waystation.wire.jms.JmsField.TRANSACTION;
import static io.waystation.wire.jms.JmsField.UPLOAD;
import static io.waystation.wire.jms.JmsField.XID;
import static io.waystation.wire.jms.JmsOperation.BROWSE;
import static io.waystation.wire.jms.JmsOperation.CLOSE_CONSUMER;
import static io.waystation.wire.jms.JmsOperation.COMMIT;
import static io.waystation.wire.jms.JmsOperation.CONNECT;
import static io.waystation.wire.jms.JmsOperation.CREATE_DESTINATION;
import static io.waystation.wire.jms.JmsOperation.DISCONNECT;
import static io.waystation.wire.jms.JmsOperation.HEARTBEAT;
import static io.waystation.wire.jms.JmsOperation.SEND;
import static io.waystation.wire.jms.JmsOperation.SET_CLIENT_ID;
import static io.waystation.wire.jms.JmsOperation.UNSUBSCRIBE;
import static io.waystation.wire.jms.JmsOperation.WRITE_CHUNK;
import static io.waystation.wire.jms.JmsOperation.XA_COMMIT;
import static io.waystation.wire.jms.JmsOperation.XA_END;
import static io.waystation.wire.jms.JmsOperation.XA_FORGET;
import static io.waystation.wire.jms.JmsOperation.XA_PREPARE;
import static io.waystation.wire.jms.JmsOperation.XA_RECOVER;
import static io.waystation.wire.jms.JmsOperation.XA_ROLLBACK;
import static io.waystation.wire.jms.JmsOperation.XA_START;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.jms.request.Caller;
import io.waystation.broker.jms.store.Table;
import io.waystation.internal.access.ClientRights;
import io.waystation.internal.access.Permission;
import io.waystation.internal.access.Permissions;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

final class JmsConnectionTest {
    private static final JmsAddress QUEUE = JmsAddress.queue("ORDERS.IN");
    private static final JmsAddress TOPIC = JmsAddress.topic("PRICES");
    private static final JmsAddress TEMPORARY =
            new JmsAddress(JmsAddress.Kind.TEMPORARY_QUEUE, "t");
    private static final byte[] BRANCH = {0, 0, 0, 1, 1, 7, 8};

    private final JmsNode node = new JmsNode(2);
    private final ModelClient client = node.connect();
    private final ModelClient other = node.connect();

    @Test
    void aLostConnectionFreesItsResourcesAndCannotCommit() {
        client.call(SET_CLIENT_ID, fields(CLIENT_ID, "app"));
        client.call(CREATE_DESTINATION, fields(DESTINATION, TEMPORARY));
        other.send(message(QUEUE, "a"), message(TEMPORARY, "reply"));
        long[] held = ids(client.receive(client.open(QUEUE), 1));
        client.call(SEND, messages(message(QUEUE, "staged")).with(TRANSACTION, 1L));
        client.call(WRITE_CHUNK, fields(UPLOAD, 1L).with(BODY, new byte[1]));
        node.crash();
        assertFails(
                JmsError.INVALID_CLIENT_ID,
                () -> other.call(SET_CLIENT_ID, fields(CLIENT_ID, "app")));
        assertFails(JmsError.INVALID_DESTINATION, () -> other.open(TEMPORARY));

        client.disconnectFor(20_000);
        assertFails(JmsError.ROLLED_BACK, () -> client.call(COMMIT, fields(DELIVERY_IDS, held)));
        assertFails(
                JmsError.ROLLED_BACK,
                () -> client.call(COMMIT, fields(TRANSACTION, 1L).with(COUNT, 1)));
        assertEquals(2, client.epoch);
        other.call(SET_CLIENT_ID, fields(CLIENT_ID, "app"));
        assertFails(JmsError.INVALID_DESTINATION, () -> other.send(message(TEMPORARY, "late")));
        assertEquals(
                List.of("a"),
                other.consume(
                        other.open(
                                fields(DESTINATION, QUEUE)
                                        .with(SELECTOR, "JMSXDeliveryCount = 2"))));
        node.assertEmpty();
    }

    /** The request has no sequence number, so a client's repeat after a failover runs again. */
    @Test
    void aRepeatedCreationKeepsTheMessagesOfATemporaryQueue() {
        client.call(CREATE_DESTINATION, fields(DESTINATION, TEMPORARY));
        other.send(message(TEMPORARY, "reply"));
        node.crash();

        client.call(CREATE_DESTINATION, fields(DESTINATION, TEMPORARY));

        assertEquals(List.of("reply"), client.consume(client.open(TEMPORARY)));
    }

    @Test
    void repeatsLostOutcomesAfterALongAbsence() {
        client.call(HEARTBEAT, new JmsFields());
        CompletableFuture<JmsFields> refused =
                client.start(SEND, messages(message(TEMPORARY, "a")));
        CompletableFuture<JmsFields> stored = client.start(SEND, messages(message(QUEUE, "b")));
        node.await(() -> node.hasRows(Table.RUN));
        client.disconnectFor(20_000);
        other.call(CREATE_DESTINATION, fields(DESTINATION, TEMPORARY));
        assertFalse(stored.isDone());
        node.await(stored::isDone);
        assertTrue(refused.isCompletedExceptionally());
        assertEquals(List.of("b"), other.consume(other.open(QUEUE)));
    }

    @Test
    void aDurableSubscriptionCollectsUntilItsSelectorChanges() {
        JmsFields durable =
                fields(DESTINATION, TOPIC).with(NAME, "s").with(DURABLE, true).with(NO_LOCAL, true);
        assertFails(JmsError.ILLEGAL_STATE, () -> client.open(durable));
        client.call(SET_CLIENT_ID, fields(CLIENT_ID, "app"));
        client.call(CLOSE_CONSUMER, fields(CONSUMER, client.open(durable)));
        client.send(message(TOPIC, "own"));
        other.send(message(TOPIC, "foreign"));
        node.crash();
        long consumer = client.open(durable);
        assertFails(JmsError.ILLEGAL_STATE, () -> client.open(durable));
        assertFails(JmsError.ILLEGAL_STATE, () -> client.call(UNSUBSCRIBE, durable));
        assertEquals(List.of("foreign"), bodies(client.receive(consumer, 9)));
        client.call(CLOSE_CONSUMER, fields(CONSUMER, consumer));
        assertEquals(List.of(), client.consume(client.open(durable.with(SELECTOR, "TRUE"))));
        node.assertEmpty();
    }

    @Test
    void aPreparedBranchOutlivesItsConnectionTimeoutAndRetention() {
        client.send(message(QUEUE, "in"));
        JmsFields work =
                messages(message(QUEUE, "out"))
                        .with(XID, BRANCH)
                        .with(TIMEOUT_MS, 5_000L)
                        .with(DELIVERY_IDS, ids(client.receive(client.open(QUEUE), 1)));
        Stream.of(XA_START, XA_END, XA_PREPARE).forEach(operation -> client.call(operation, work));
        client.disconnectFor(1_000_000);
        node.advanceTime(20_000);
        node.trim();
        node.advanceTime(100);
        node.crash();
        long consumer = other.open(QUEUE);
        assertEquals(List.of(), other.consume(consumer));
        assertArrayEquals(
                BRANCH, other.call(XA_RECOVER, new JmsFields()).get(ITEMS).getFirst().get(XID));
        other.manage(JmsCommand.COMMIT_TRANSACTION, work);
        assertFails(JmsError.HEURISTIC_COMMIT, () -> other.call(XA_ROLLBACK, work));
        other.call(XA_FORGET, work);
        assertFails(JmsError.XID_UNKNOWN, () -> other.call(XA_COMMIT, work));
        assertEquals(List.of("out"), other.consume(consumer));
        node.assertEmpty();
    }

    @Test
    void aForgottenPreparedBranchRaisesAnAlarmUntilItIsResolved() {
        JmsFields work = messages(message(QUEUE, "out")).with(XID, BRANCH).with(TIMEOUT_MS, 5_000L);
        Stream.of(XA_START, XA_END, XA_PREPARE).forEach(operation -> client.call(operation, work));
        node.advanceTime(300_000);
        assertEquals(List.of(), node.alarms());
        node.advanceTime(10_000);
        assertEquals(List.of("JMS_TRANSACTIONS_OVERDUE "), node.alarms());

        other.manage(JmsCommand.COMMIT_TRANSACTION, work);
        node.advanceTime(2_000);
        assertEquals(List.of(), node.alarms());
    }

    @Test
    void aSynchronousLinkHoldsPreparesAndCommitsAlsoWhenTheyAreRepeated() {
        SimulatedMirror mirror = new SimulatedMirror(node);
        JmsFields work = messages(message(QUEUE, "out")).with(XID, BRANCH);
        Stream.of(XA_START, XA_END).forEach(operation -> client.call(operation, work));
        for (JmsOperation operation : List.of(XA_PREPARE, XA_COMMIT)) {
            mirror.silenceFor(6_000);
            CompletableFuture<JmsFields> response = client.start(operation, work);
            node.advanceTime(3_000);
            node.crash();
            node.advanceTime(2_900);
            assertFalse(response.isDone(), operation.name());
            node.await(response::isDone);
            assertFalse(response.isCompletedExceptionally(), operation.name());
        }
        assertEquals(List.of("out"), client.consume(client.open(QUEUE)));
    }

    @Test
    void anUnpreparedBranchTimesOut() {
        JmsFields work = messages(message(QUEUE, "out")).with(XID, BRANCH).with(TIMEOUT_MS, 5_000L);
        Stream.of(XA_START, XA_END).forEach(operation -> client.call(operation, work));
        assertFails(JmsError.XID_DUPLICATE, () -> other.call(XA_START, work));
        node.advanceTime(6_000);
        assertFails(JmsError.ROLLED_BACK, () -> client.call(XA_PREPARE, work));
        node.assertEmpty();
    }

    @Test
    void enforcesPermissionsByDestinationName() {
        Permissions rights = new Permissions(Map.of("ORDERS.*", Permission.PUB));
        ModelClient shop =
                node.connect(new Caller(new ClientRights("shop", "secret", false, rights, rights)));
        shop.send(message(QUEUE, "a"));
        JmsFields shared =
                fields(DESTINATION, TOPIC).with(NAME, "s").with(DURABLE, true).with(SHARED, true);
        client.call(CLOSE_CONSUMER, fields(CONSUMER, client.open(shared)));
        assertFails(JmsError.SECURITY, () -> shop.send(message(TOPIC, "a")));
        assertFails(JmsError.SECURITY, () -> shop.open(QUEUE));
        assertFails(JmsError.SECURITY, () -> shop.call(BROWSE, fields(DESTINATION, QUEUE)));
        assertFails(JmsError.SECURITY, () -> shop.call(UNSUBSCRIBE, shared));
        assertFails(
                JmsError.SECURITY, () -> shop.manage(JmsCommand.PURGE, fields(DESTINATION, QUEUE)));
    }

    @Test
    void randomRequestsLeaveAStateThatLoadsAndDrains() {
        List<JmsOperation> operations =
                Stream.of(JmsOperation.values())
                        .filter(each -> each != CONNECT && each != DISCONNECT)
                        .toList();
        for (int i = 0; i < 6_000; i++) {
            CompletableFuture<JmsFields> response =
                    any(List.of(client, other)).start(any(operations), randomRequest());
            node.await(response::isDone);
            if (i % 300 == 0) {
                node.crash();
            }
        }
        client.disconnectFor(1_000_000);
        other.disconnectFor(1_000_000);
        node.advanceTime(20_000);
        ModelClient admin = node.connect();
        admin.call(XA_RECOVER, new JmsFields())
                .get(ITEMS)
                .forEach(branch -> node.await(admin.start(XA_ROLLBACK, branch)::isDone));
        admin.manage(JmsCommand.LIST_DESTINATIONS, new JmsFields())
                .get(ITEMS)
                .forEach(each -> admin.manage(JmsCommand.DELETE_DESTINATION, each));
        node.expireDeletions();
        node.assertEmpty();
    }

    @Test
    void aBrokerThatLostAnsweredRequestsStartsANewEpoch() {
        client.send(message(QUEUE, "a"));
        client.receive(client.open(QUEUE), 1);
        client.confirmedSequence = ++client.sequence;
        client.lastDelivery += 1L << 40;
        for (int i = 0; i < 2; i++) {
            client.dropSocket();
            client.call(HEARTBEAT, new JmsFields());
            assertEquals(2, client.epoch);
        }
        assertEquals(List.of("a"), client.consume(client.open(QUEUE)));
    }

    @Test
    void aSkippedSequenceIsNotReportedAsExecuted() {
        client.sequence = 2;
        client.send(message(QUEUE, "third"));
        client.sequence = 0;
        assertFails(JmsError.INTERNAL, () -> client.send(message(QUEUE, "first")));
        assertFails(JmsError.INTERNAL, () -> client.send(message(QUEUE, "second")));
        client.send(message(QUEUE, "third"));
        assertEquals(1L, client.attribute(QUEUE, "depth"));
    }

    @Test
    void limitsStorageOfUserWithoutPermissions() {
        Permissions none = new Permissions(Map.of());
        ModelClient guest =
                node.connect(new Caller(new ClientRights("guest", "secret", false, none, none)));
        JmsAddress topic = new JmsAddress(JmsAddress.Kind.TEMPORARY_TOPIC, "t");
        guest.call(CREATE_DESTINATION, fields(DESTINATION, topic));
        long[] consumers = LongStream.range(0, 1_023).map(i -> guest.open(topic)).toArray();
        JmsFields large = message(topic, "x".repeat(1 << 20)).with(UPLOAD, 1L);
        guest.send(message(topic, "x".repeat(1 << 20)));
        node.crash();
        assertFails(JmsError.FULL, () -> guest.send(message(topic, "x".repeat(1 << 20))));
        assertFails(JmsError.FULL, () -> guest.call(WRITE_CHUNK, large));
        guest.call(CLOSE_CONSUMER, fields(CONSUMER, consumers[0]));
        guest.call(WRITE_CHUNK, large);
        assertFails(
                JmsError.SECURITY, () -> guest.call(WRITE_CHUNK, large.with(DESTINATION, QUEUE)));
    }

    @Test
    @Tag("full")
    @Tag("simulation")
    void fanOutWaitsForCommits() {
        IntStream.range(0, 500).forEach(i -> client.open(TOPIC));
        List<CompletableFuture<JmsFields>> sends =
                IntStream.range(0, 400)
                        .mapToObj(i -> client.start(SEND, messages(message(TOPIC, ""))))
                        .toList();
        while (!sends.getLast().isDone()) {
            node.loop.runUntil(node.loop.nowNs() + 10_000);
            long uncommitted =
                    node.store.log().bounds().endPosition() - node.store.status().appliedPosition();
            assertTrue(uncommitted < 4 << 20, uncommitted + " bytes are uncommitted");
        }
        assertEquals(200_000L, client.attribute(TOPIC, "depth"));
    }

    private JmsFields randomRequest() {
        List<JmsAddress> addresses = List.of(QUEUE, TOPIC, TEMPORARY);
        JmsFields request =
                messages(message(any(addresses), "x").with(PRIORITY, node.random.nextInt(-1, 11)));
        Stream.of(CONSUMER, TRANSACTION, UPLOAD, CURSOR, BYTES, LAST_DELIVERY)
                .forEach(field ->
                        request.with(field, any(Arrays.asList(null, -1L, 1L, Long.MAX_VALUE))));
        Stream.of(COUNT, INDEX)
                .forEach(field ->
                        request.with(field, any(Arrays.asList(null, -1, 1, Integer.MAX_VALUE))));
        Stream.of(DURABLE, SHARED, JOIN, FAILED, ONE_PHASE)
                .forEach(field -> request.with(field, node.random.nextBoolean()));
        Stream.of(XID, BODY)
                .forEach(field ->
                        request.with(field, any(Arrays.asList(null, new byte[0], BRANCH, BRANCH))));
        Stream.of(NAME, CLIENT_ID, SELECTOR)
                .forEach(field ->
                        request.with(
                                field,
                                any(
                                        Arrays.asList(
                                                null,
                                                "",
                                                "PURGE",
                                                "DELETE_DESTINATION",
                                                "(",
                                                "界".repeat(255)))));
        return request.with(DESTINATION, any(addresses));
    }

    private <T> T any(List<T> choices) {
        return choices.get(node.random.nextInt(choices.size()));
    }
}
