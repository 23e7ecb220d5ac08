package io.waystation.system.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.BrokerTest;
import io.waystation.system.EachClient;
import io.waystation.system.EachVersion;
import io.waystation.system.OwnServer;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.PushConsumer;
import io.waystation.system.client.PushOptions;
import io.waystation.system.client.QueueRef;
import io.waystation.system.client.Received;
import io.waystation.system.client.RocketClient;
import io.waystation.system.server.NodeKind;
import io.waystation.system.wire.RawConnection;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tests push consumers in clustering mode, in which a group's members share a topic's queues. */
final class PushClusteringTest extends BrokerTest {
    private static final int COUNT = 80;

    private final Queue<Received> first = new ConcurrentLinkedQueue<>();
    private final Queue<Received> second = new ConcurrentLinkedQueue<>();

    @EachClient
    void eachMessageGoesToOneMember(ClientVersion version) {
        RocketClient client = connect(version);
        Producer producer = topicWithQueues(client);
        PushConsumer one = client.pushConsumer(options(), first::add);
        PushConsumer two = client.pushConsumer(options(), second::add);
        awaitShared(producer.queues(topic), one, two);

        Set<String> sent = send(producer, "shared");
        awaitReceived(sent);
        List<Received> all = Stream.concat(first.stream(), second.stream()).toList();
        assertEquals(List.of(), redelivered(of(sent, all)));
        assertFalse(of(sent, first).isEmpty(), "the first consumer received nothing");
        assertFalse(of(sent, second).isEmpty(), "the second consumer received nothing");
    }

    /**
     * Checks that queues are reassigned when a consumer joins or leaves. The broker's {@code
     * MembershipTest} separately checks that consumers are notified of such a change immediately.
     */
    @EachVersion
    void queuesMoveWhenAMemberJoinsAndLeaves(ClientVersion version) {
        RocketClient client = connect(version);
        Producer producer = topicWithQueues(client);
        List<QueueRef> queues = producer.queues(topic);
        PushConsumer one = client.pushConsumer(options(), first::add);
        await().until(() -> one.assigned().equals(queues));

        PushConsumer two = client.pushConsumer(options(), second::add);
        awaitShared(queues, one, two);
        two.close();
        await().until(() -> one.assigned().equals(queues));
        Set<String> sent = send(producer, "alone again");
        await().until(() -> bodies(first).containsAll(sent));
    }

    @EachVersion
    void resumesAtTheGroupsOffsets(ClientVersion version) {
        RocketClient client = connect(version);
        Producer producer = topicWithQueues(client);
        Set<String> before = send(producer, "before");
        consumeAndStop(client, before);
        Set<String> after = send(producer, "after");
        client.pushConsumer(options(), second::add);
        await().until(() -> bodies(second).containsAll(after));
        assertEquals(List.of(), of(before, second), "delivered again");
    }

    @EachClient
    void receivesOnlyItsTags(ClientVersion version) {
        RocketClient client = connect(version);
        Producer producer = topicWithQueues(client);
        for (int i = 0; i < 30; i++) {
            producer.send(Outgoing.of(topic, "Tag" + i % 3).tagged("Tag" + i % 3));
        }
        client.pushConsumer(options().filteredBy("Tag0 || Tag2"), first::add);
        Set<String> expected = Set.of("Tag0", "Tag2");
        await().until(() -> first.size() >= 20);
        assertEquals(expected, bodies(first));
        assertEquals(List.of(), redelivered(first));
    }

    @EachVersion
    @OwnServer
    void resumesAtTheGroupsOffsetsAfterKill(ClientVersion version) {
        RocketClient client = connect(version);
        Set<String> before = send(topicWithQueues(client), "before");
        consumeAndStop(client, before);
        killServer();

        RocketClient next = connect(version);
        Producer producer = next.producer("P-" + group);
        Set<String> after = send(producer, "after");
        PushConsumer one = next.pushConsumer(options(), first::add);
        PushConsumer two = next.pushConsumer(options(), second::add);
        awaitReceived(after);
        assertEquals(List.of(), redelivered(of(before, first)), "delivered again to the first");
        assertEquals(List.of(), of(before, second), "delivered again to the second");
        awaitShared(producer.queues(topic), one, two);
    }

    @EachVersion
    @OwnServer
    void runningConsumersReconnectAfterKill(ClientVersion version) {
        RocketClient client = connect(version);
        Producer producer = topicWithQueues(client);
        PushConsumer one = client.pushConsumer(options(), first::add);
        PushConsumer two = client.pushConsumer(options(), second::add);
        awaitShared(producer.queues(topic), one, two);
        killServerUnderClients();

        // Only the first send may fail, while the producer reconnects.
        await().ignoreExceptions()
                .until(() -> producer.send(Outgoing.of(topic, "reconnects")).ok());
        awaitReceived(send(producer, "after"));
        awaitShared(producer.queues(topic), one, two);
    }

    /**
     * Checks that clients see a TCP reset when the broker is killed. If the connection were closed
     * gracefully instead, a 4.9 consumer would wait 30 s for its pending pulls.
     */
    @Test
    @DisabledIfSystemProperty(
            named = "server",
            matches = "rocketmq",
            disabledReason = "it closes gracefully")
    @Tag("full")
    @Tag("clients")
    @OwnServer(NodeKind.PROCESS)
    void aKilledBrokerResetsItsConnections() throws IOException {
        try (RawConnection connection = RawConnection.open(server().brokerAddress())) {
            assertEquals(
                    ResponseCode.SUCCESS,
                    connection.call(RequestCode.GET_BROKER_RUNTIME_INFO, Map.of(), "").code());
            killServer();
            assertTrue(connection.isResetByServer());
        }
    }

    private PushOptions options() {
        return PushOptions.of(group, topic);
    }

    private Producer topicWithQueues(RocketClient client) {
        emptyQueue(client);
        return client.producer("P-" + group);
    }

    private Set<String> send(Producer producer, String prefix) {
        Set<String> bodies = new HashSet<>();
        IntStream.range(0, COUNT)
                .mapToObj(i -> prefix + " " + i)
                .forEach(body -> {
                    producer.send(Outgoing.of(topic, body));
                    bodies.add(body);
                });
        return bodies;
    }

    private void consumeAndStop(RocketClient client, Set<String> bodies) {
        PushConsumer consumer = client.pushConsumer(options(), first::add);
        await().until(() -> bodies(first).containsAll(bodies));
        awaitConsumed(client, consumer);
        consumer.close();
    }

    private void awaitReceived(Set<String> bodies) {
        await().until(() -> {
            Set<String> all = bodies(first);
            all.addAll(bodies(second));
            return all.containsAll(bodies);
        });
    }

    private static void awaitShared(List<QueueRef> queues, PushConsumer one, PushConsumer two) {
        await().until(() -> areShared(queues, one, two));
    }

    private static Set<String> bodies(Queue<Received> received) {
        return received.stream().map(Received::body).collect(Collectors.toCollection(HashSet::new));
    }

    private static List<Received> of(Set<String> bodies, Collection<Received> received) {
        return received.stream().filter(it -> bodies.contains(it.body())).toList();
    }
}
