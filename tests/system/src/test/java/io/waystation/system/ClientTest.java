package io.waystation.system;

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

/** What the tests with clients have in common: a server, clients, fresh names. */
@ExtendWith(LogOnFailure.class)
abstract class ClientTest {
    /**
     * Guards against hanging alone. Clients look for their queues every 20 s, and what they have
     * asked in vain on a busy machine they ask again in a later round.
     */
    static final Duration PATIENCE = Duration.ofMinutes(3);

    /** Of a tool's exceptions. */
    private static final Pattern TOO_SLOW =
            Pattern.compile("Remoting(Timeout|TooMuchRequest)Exception");

    private static final AtomicInteger NAMES = new AtomicInteger();

    private static final RestartBarrier RESTARTS = new RestartBarrier();

    private final List<RocketClient> connected = new ArrayList<>();
    String topic = "";
    String group = "";

    @BeforeEach
    void chooseNames(TestInfo test) {
        String name = test.getTestMethod().orElseThrow().getName() + "-" + NAMES.incrementAndGet();
        topic = "T-" + name;
        group = "G-" + name;
    }

    @BeforeEach
    void joinRestartBarrier() {
        RESTARTS.testStarted();
    }

    @AfterEach
    void leaveRestartBarrier() {
        try {
            closeClients();
        } finally {
            RESTARTS.testFinished();
        }
    }

    void closeClients() {
        // All at a time: each waits for its threads.
        try (ExecutorService executor = Executors.newCachedThreadPool()) {
            CompletableFuture.allOf(
                            connected.stream()
                                    .map(it -> CompletableFuture.runAsync(it::close, executor))
                                    .toArray(CompletableFuture[]::new))
                    .join();
        }
        connected.clear();
    }

    /** The server of this test; the shared one unless a class has its own. */
    MessageServer server() {
        return SharedServer.get();
    }

    /** A client that is closed after the test. */
    final RocketClient connect(ClientVersion version) {
        RocketClient client = version.connect(server().nameServer());
        connected.add(client);
        return client;
    }

    /** The same for somebody who says who he is. */
    final RocketClient connect(ClientVersion version, Identity identity) {
        RocketClient client = version.connect(server().nameServer(), identity);
        connected.add(client);
        return client;
    }

    /** SIGKILL and restart. Clients are closed: nothing that they remember can help the server. */
    final void killServer() {
        server().settle();
        closeClients();
        killServerUnderClients();
    }

    /** SIGKILL and restart while the clients stay open. */
    final void killServerUnderClients() {
        RESTARTS.killAndRestart(server());
    }

    /** Makes the topic by a first message and returns a queue that has none. */
    final QueueRef emptyQueue(RocketClient client) {
        Producer producer = client.producer("P-empty-" + group);
        QueueRef used = producer.send(Outgoing.of(topic, "makes the topic")).queue();
        await().ignoreExceptions().until(() -> producer.queues(topic).size() > 1);
        return producer.queues(topic).stream()
                .filter(queue -> !queue.equals(used))
                .findFirst()
                .orElseThrow();
    }

    /** Sends messages with the numbers as bodies to one queue, one after the other. */
    final void fill(RocketClient client, QueueRef queue, String tag, int count) {
        Producer producer = client.producer("P-fill-" + group);
        for (String body : numbers(0, count)) {
            Sent sent = producer.send(Outgoing.of(topic, body).tagged(tag), queue);
            assertTrue(sent.ok(), sent::toString);
        }
    }

    /**
     * What a command of the real {@code mqadmin} prints; typed again when the tool has given up on
     * a busy machine, as it does after 3 to 5 s.
     */
    static String mqadmin(RocketClient client, String... command) {
        return await().until(
                        () -> client.mqadmin(command),
                        printed -> !TOO_SLOW.matcher(printed).find());
    }

    /**
     * Waits until the server has it that this group has consumed all of the topic. Clients commit
     * without waiting for an answer: a message that a listener has had can still come again.
     */
    final void awaitConsumed(RocketClient client, PushConsumer consumer) {
        Admin admin = client.admin();
        await().ignoreExceptions()
                .until(
                        () -> {
                            consumer.commit();
                            return admin.lag(group, topic) == 0;
                        });
    }

    /** Each queue is one member's, and each member has some. */
    static boolean areShared(List<QueueRef> queues, PushConsumer one, PushConsumer two) {
        List<QueueRef> ofOne = one.assigned();
        List<QueueRef> ofTwo = two.assigned();
        return !ofOne.isEmpty()
                && !ofTwo.isEmpty()
                && Stream.concat(ofOne.stream(), ofTwo.stream()).sorted().toList().equals(queues);
    }

    /**
     * Those that have come more than once from the same place. A body alone tells nothing: a client
     * that loses its connection sends again what may be stored already.
     */
    static List<Received> deliveredAgain(Collection<Received> received) {
        Set<String> places = new HashSet<>();
        return received.stream()
                .filter(it -> !places.add(it.queue().id() + "@" + it.offset()))
                .toList();
    }

    /** The numbers from the first to before the last, as text. */
    static List<String> numbers(int first, int last) {
        return IntStream.range(first, last).mapToObj(Integer::toString).toList();
    }

    static ConditionFactory await() {
        return Awaitility.await().atMost(PATIENCE).pollInterval(Duration.ofMillis(20));
    }
}
