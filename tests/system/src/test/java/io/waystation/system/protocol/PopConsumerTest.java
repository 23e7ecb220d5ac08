package io.waystation.system.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.BrokerTest;
import io.waystation.system.OwnServer;
import io.waystation.system.WithClients;
import io.waystation.system.client.Admin;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.PullConsumer;
import io.waystation.system.client.PushOptions;
import io.waystation.system.client.Received;
import io.waystation.system.client.RocketClient;
import io.waystation.system.server.ServerKind;

import org.junit.jupiter.params.ParameterizedTest;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;

/**
 * Tests push consumers in POP mode, in which the server distributes individual messages among them.
 */
final class PopConsumerTest extends BrokerTest {
    private static final int COUNT = 60;
    private static final long INVISIBLE_MS = 60_000;

    /**
     * The POP invisible time of the messages that are still unacknowledged when the server is
     * killed. They are redelivered after this time.
     */
    private static final long OPEN_MS = 15_000;

    private final Queue<Received> first = new ConcurrentLinkedQueue<>();
    private final Queue<Received> second = new ConcurrentLinkedQueue<>();

    /** Runs a test with each client that supports POP, which 4.x does not. */
    @Target(ElementType.METHOD)
    @Retention(RetentionPolicy.RUNTIME)
    @ParameterizedTest(name = "{0}")
    @WithClients({ClientVersion.V5_5_0, ClientVersion.V5_5_0_BINARY})
    @interface EachPopClient {}

    @EachPopClient
    void membersShareEveryQueue(ClientVersion version) {
        RocketClient client = connect(version);
        createPopTopic(client, 2);
        client.popConsumer(options(), INVISIBLE_MS, first::add);
        client.popConsumer(options(), INVISIBLE_MS, second::add);
        awaitBothServed(client);
        Set<String> sent = send(client, "m");
        await().until(() -> bodies(first, second).containsAll(sent));
        awaitAcknowledged(client);
        long received = Stream.concat(first.stream(), second.stream()).count();
        assertEquals(bodies(first, second).size(), received, "a message was delivered twice");
    }

    @EachPopClient
    void redeliversAfterConsumerFailure(ClientVersion version) {
        RocketClient client = connect(version);
        createPopTopic(client, 1);
        client.popConsumer(options(), INVISIBLE_MS, it -> first.add(it) && it.reconsumeTimes() > 0);
        client.producer("P-" + group).send(Outgoing.of(topic, "fails once").tagged("A"));
        await().until(() -> first.size() >= 2);
        Received again = first.stream().skip(1).findFirst().orElseThrow();
        assertEquals("fails once", again.body());
        assertEquals("A", again.tags());
        assertEquals(topic, again.queue().topic());
        assertEquals(1, again.reconsumeTimes());
        awaitAcknowledged(client);
        PullConsumer retries = client.pullConsumer(group);
        String retryTopic =
                "%RETRY%"
                        + group
                        + (ServerKind.chosen() == ServerKind.WAYSTATION ? "+" : "_")
                        + topic;
        await().ignoreExceptions()
                .until(() ->
                        retries.queues(retryTopic).stream().mapToLong(retries::committed).sum()
                                == 1);
    }

    @EachPopClient
    @OwnServer
    void redeliversOnlyUnacknowledgedAfterKill(ClientVersion version) throws InterruptedException {
        RocketClient client = connect(version);
        createPopTopic(client, 1);
        Set<String> settled = send(client, "done");
        Set<String> open = send(client, "open", 5);
        CountDownLatch killed = new CountDownLatch(1);
        client.popConsumer(options(), OPEN_MS, it -> first.add(it) && isDone(it, killed));
        await().until(() -> bodies(first).containsAll(open));
        await().until(() -> committed(client) >= settled.size());
        killServer();
        killed.countDown();

        RocketClient next = connect(version);
        next.popConsumer(options(), INVISIBLE_MS, second::add);
        Set<String> more = send(next, "more");
        await().until(() -> bodies(second).containsAll(open) && bodies(second).containsAll(more));
        Set<String> again = bodies(second);
        again.retainAll(settled);
        assertEquals(Set.of(), again, "acknowledged before the kill");
        assertTrue(
                second.stream()
                        .filter(it -> open.contains(it.body()))
                        .allMatch(it -> it.reconsumeTimes() >= 1),
                "redelivered early, or not through the retry topic");
        awaitAcknowledged(next);
    }

    /**
     * Handles a delivered message and returns whether it should be acknowledged. If the body starts
     * with "open", blocks until the server has been killed and returns false.
     */
    private static boolean isDone(Received message, CountDownLatch killed) {
        if (message.body().startsWith("open")) {
            try {
                killed.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return false;
        }
        return true;
    }

    private PushOptions options() {
        return PushOptions.of(group, topic);
    }

    private void createPopTopic(RocketClient client, int queues) {
        Admin admin = client.admin();
        admin.putTopic(server().brokerAddress(), topic, queues, 6);
        await().ignoreExceptions().until(() -> admin.topics().contains(topic));
        admin.enablePop(server().brokerAddress(), topic, group);
    }

    private Set<String> send(RocketClient client, String prefix) {
        return send(client, prefix, COUNT);
    }

    private Set<String> send(RocketClient client, String prefix, int count) {
        Producer producer = client.producer("P-" + prefix + group);
        Set<String> bodies = new HashSet<>();
        for (int i = 0; i < count; i++) {
            producer.send(Outgoing.of(topic, prefix + i));
            bodies.add(prefix + i);
        }
        return bodies;
    }

    private void awaitBothServed(RocketClient client) {
        Producer producer = client.producer("P-early" + group);
        await().until(() -> {
            producer.send(Outgoing.of(topic, "early " + System.nanoTime()));
            return !first.isEmpty() && !second.isEmpty();
        });
    }

    /**
     * Waits until all messages are acknowledged, so that the committed offsets reach the queues'
     * ends.
     */
    private void awaitAcknowledged(RocketClient client) {
        PullConsumer tool = client.pullConsumer(group);
        await().until(() ->
                tool.queues(topic).stream()
                        .allMatch(queue ->
                                Math.max(0, tool.committed(queue)) == tool.maxOffset(queue)));
    }

    private long committed(RocketClient client) {
        PullConsumer tool = client.pullConsumer(group);
        List<Long> offsets = tool.queues(topic).stream().map(tool::committed).toList();
        tool.close();
        return offsets.stream().mapToLong(Long::longValue).sum();
    }

    @SafeVarargs
    private static Set<String> bodies(Queue<Received>... received) {
        Set<String> bodies = new HashSet<>();
        for (Queue<Received> each : received) {
            each.forEach(it -> bodies.add(it.body()));
        }
        return bodies;
    }
}
