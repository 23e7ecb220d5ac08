package io.waystation.system;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.client.Admin;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Identity;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.PushConsumer;
import io.waystation.system.client.QueueRef;
import io.waystation.system.client.Received;
import io.waystation.system.client.RocketClient;
import io.waystation.system.client.Sent;
import io.waystation.system.server.MessageServer;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.ExtendWith;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Base class of tests that use RocketMQ clients. Closes the clients after each test, and gives each
 * test its own topic and group name.
 */
@ExtendWith(LogOnFailure.class)
public abstract class ClientTest {
    /**
     * How long a test waits for an expected condition. The limit only detects hangs. It spans
     * several rebalances, because clients rebalance every 20 s and repeat a failed request only at
     * the next rebalance.
     */
    protected static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** Matches the timeout exceptions that {@code mqadmin} prints. */
    private static final Pattern MQADMIN_TIMEOUT =
            Pattern.compile("Remoting(Timeout|TooMuchRequest)Exception");

    private static final AtomicInteger NAMES = new AtomicInteger();

    private final List<RocketClient> connected = new ArrayList<>();
    protected String topic = "";
    protected String group = "";

    @BeforeEach
    void chooseNames(TestInfo test) {
        String name = test.getTestMethod().orElseThrow().getName() + "-" + NAMES.incrementAndGet();
        topic = "T-" + name;
        group = "G-" + name;
    }

    @AfterEach
    protected void closeClients() {
        // Close the clients in parallel, because closing one blocks until its threads have stopped.
        try (ExecutorService executor = Executors.newCachedThreadPool()) {
            CompletableFuture.allOf(
                            connected.stream()
                                    .map(it -> CompletableFuture.runAsync(it::close, executor))
                                    .toArray(CompletableFuture[]::new))
                    .join();
        }
        connected.clear();
    }

    protected abstract MessageServer server();

    /** Connects a client that is closed after the test. */
    protected final RocketClient connect(ClientVersion version) {
        RocketClient client = version.connect(server().nameServer());
        connected.add(client);
        return client;
    }

    /** Connects a client with credentials. The client is closed after the test. */
    protected final RocketClient connect(ClientVersion version, Identity identity) {
        RocketClient client = version.connect(server().nameServer(), identity);
        connected.add(client);
        return client;
    }

    /**
     * Kills the server and restarts it. Closes the clients first, so that their state cannot hide a
     * loss on the server.
     */
    protected final void killServer() {
        server().awaitOffsetsPersisted();
        closeClients();
        killServerUnderClients();
    }

    /** Kills the server and restarts it while its clients stay open but idle. */
    protected void killServerUnderClients() {
        server().killAndRestart();
    }

    /** Creates the topic by sending one message, and returns a queue that is still empty. */
    protected final QueueRef emptyQueue(RocketClient client) {
        Producer producer = client.producer("P-empty-" + group);
        QueueRef used = producer.send(Outgoing.of(topic, "creates the topic")).queue();
        await().ignoreExceptions().until(() -> producer.queues(topic).size() > 1);
        return producer.queues(topic).stream()
                .filter(queue -> !queue.equals(used))
                .findFirst()
                .orElseThrow();
    }

    /**
     * Sends {@code count} messages to one queue in order. Their bodies are the numbers 0 to {@code
     * count - 1}.
     */
    protected final void fill(RocketClient client, QueueRef queue, String tag, int count) {
        Producer producer = client.producer("P-fill-" + group);
        for (String body : numbers(0, count)) {
            Sent sent = producer.send(Outgoing.of(topic, body).tagged(tag), queue);
            assertTrue(sent.ok(), sent::toString);
        }
    }

    /**
     * Runs a command of RocketMQ's {@code mqadmin} and returns its output. Fails if the tool times
     * out, which it does after 3 to 5 s.
     */
    protected static String mqadmin(RocketClient client, String... command) {
        String output = client.mqadmin(command);
        assertFalse(MQADMIN_TIMEOUT.matcher(output).find(), output);
        return output;
    }

    /**
     * Repeatedly commits the consumer's offsets until the server reports no lag for the test's
     * consumer group and topic. Clients commit without waiting for a response, so only a lag of
     * zero proves that the consumed messages will not be redelivered.
     */
    protected final void awaitConsumed(RocketClient client, PushConsumer consumer) {
        Admin admin = client.admin();
        await().ignoreExceptions()
                .until(() -> {
                    consumer.commit();
                    return admin.lag(group, topic) == 0;
                });
    }

    /**
     * Returns whether each queue is assigned to exactly one of the two consumers, and each consumer
     * has at least one queue.
     */
    protected static boolean areShared(List<QueueRef> queues, PushConsumer one, PushConsumer two) {
        List<QueueRef> ofOne = one.assigned();
        List<QueueRef> ofTwo = two.assigned();
        return !ofOne.isEmpty()
                && !ofTwo.isEmpty()
                && Stream.concat(ofOne.stream(), ofTwo.stream()).sorted().toList().equals(queues);
    }

    /**
     * Returns the deliveries whose queue and offset had already been delivered. Bodies are not
     * compared, because a producer that loses its connection resends messages and can store the
     * same body twice.
     */
    protected static List<Received> redelivered(Collection<Received> received) {
        Set<String> places = new HashSet<>();
        return received.stream()
                .filter(it -> !places.add(it.queue().id() + "@" + it.offset()))
                .toList();
    }

    /**
     * Returns the numbers from {@code first} (inclusive) to {@code last} (exclusive) as strings.
     */
    public static List<String> numbers(int first, int last) {
        return IntStream.range(first, last).mapToObj(Integer::toString).toList();
    }

    public static ConditionFactory await() {
        return Awaitility.await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(20));
    }
}
