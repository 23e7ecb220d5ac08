package io.waystation.system.drill;

import io.waystation.system.client.ClientFailure;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.ProducerOptions;
import io.waystation.system.client.PullConsumer;
import io.waystation.system.client.Pulled;
import io.waystation.system.client.PushOptions;
import io.waystation.system.client.QueueRef;
import io.waystation.system.client.Received;
import io.waystation.system.client.RocketClient;
import io.waystation.system.server.MessageServer;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/**
 * A fault-injection test that runs producers and a consumer against a server. By default, it kills
 * and restarts the server at seeded random times. Afterwards, it verifies the acknowledged
 * messages, the consumed messages and the committed offsets. Not thread-safe.
 */
public final class KillDrill {
    /**
     * The interval between the consumer's offset commits. {@link OffsetTimeline} uses it to limit
     * how far a committed offset may move backwards.
     */
    public static final Duration COMMIT_INTERVAL = Duration.ofSeconds(1);

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int ACKNOWLEDGED_MIN = 100;
    private static final int ACKNOWLEDGED_MAX = 4000;
    private static final int PULL_MAX = 32;
    private static final int TOPIC_NOT_EXIST = 17;

    /**
     * The tolerance added to the commit interval, because a commit may be in flight when the server
     * is killed.
     */
    private static final Duration CHECK_SLACK = Duration.ofMillis(500);

    /**
     * The producers' default send timeout. It is short because requests that are in flight when the
     * server is killed get no response.
     */
    private static final int SEND_TIMEOUT_MS = 5_000;

    private final MessageServer server;
    private final Runnable whileDown;
    private final int sendTimeoutMs;
    private final RandomGenerator random;
    private final String topic;
    private final String group;
    private final Ledger ledger = new Ledger();
    private final OffsetTimeline timeline = new OffsetTimeline();
    private final UpGate gate = new UpGate();
    private final Set<String> consumed = ConcurrentHashMap.newKeySet();

    /** The violations and the message counts of a drill. */
    public record Report(
            List<String> violations, long sent, long acknowledged, long stored, int samples) {}

    /**
     * Creates a drill with the default send timeout.
     *
     * @param server a running server, which the drill leaves running
     * @param whileDown an action to run each time the server has been killed or stopped; if the
     *     action damages the server's data, the drill must detect that
     */
    public KillDrill(MessageServer server, long seed, Runnable whileDown) {
        this(server, seed, whileDown, SEND_TIMEOUT_MS);
    }

    /** Creates a drill whose producers wait {@code sendTimeoutMs} for each response. */
    public KillDrill(MessageServer server, long seed, Runnable whileDown, int sendTimeoutMs) {
        this.server = server;
        this.whileDown = whileDown;
        this.sendTimeoutMs = sendTimeoutMs;
        this.random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
        this.topic = "T-drill-" + seed;
        this.group = "G-drill-" + seed;
    }

    /**
     * Runs the load, kills and restarts the server the given number of times, and checks the
     * result.
     */
    public Report run(int kills) {
        return during(() -> {
            for (int i = 0; i < kills; i++) {
                awaitAcknowledged(random.nextInt(ACKNOWLEDGED_MIN, ACKNOWLEDGED_MAX));
                killAndRestart();
            }
        });
    }

    /** Runs the load while the given action injects faults, and checks the result. */
    public Report during(Runnable faults) {
        List<RocketClient> clients =
                List.of(ClientVersion.values()).stream()
                        .map(version -> version.connect(server.nameServer()))
                        .toList();
        try {
            Load load = start(clients);
            faults.run();
            awaitAcknowledged(ACKNOWLEDGED_MIN);
            load.stop();
            return check(load);
        } finally {
            gate.end();
            clients.forEach(RocketClient::close);
        }
    }

    /**
     * Starts the consumer, and then the producers. The producers start only after the consumer
     * group's first offset commit, which guarantees at least one offset sample before the fault
     * injection ends. All producers start at the same time, so that a small disk does not fill up
     * before the first fault.
     */
    private Load start(List<RocketClient> clients) {
        List<QueueRef> queues = createTopic(clients.getFirst());
        clients.getLast()
                .pushConsumer(
                        PushOptions.of(group, topic)
                                .commitEveryMs((int) COMMIT_INTERVAL.toMillis()),
                        message -> {
                            consumed.add(message.keys());
                            return true;
                        });
        Thread.ofPlatform()
                .daemon()
                .start(new OffsetSampler(server.brokerAddress(), group, queues, gate, timeline));
        Awaitility.await("the group commits").atMost(TIMEOUT).until(() -> timeline.size() > 0);
        Load load = new Load(topic, ledger, gate);
        List<Runnable> begin = new ArrayList<>();
        for (int i = 0; i < clients.size(); i++) {
            int number = i;
            ProducerOptions once =
                    ProducerOptions.of("P-drill-" + i).retries(0).timeoutMs(sendTimeoutMs);
            Producer first = clients.get(i).producer(once);
            Producer second = clients.get(i).producer(once);
            Producer third = clients.get(i).producer(once);
            begin.add(() -> load.sendOneByOne("sync" + number, first));
            begin.add(() -> load.sendAsynchronously("async" + number, second));
            begin.add(() -> load.sendBatches("batch" + number, third));
        }
        begin.forEach(Runnable::run);
        return load;
    }

    /**
     * Creates the topic by sending distinct messages until one is acknowledged, and returns its
     * queues.
     */
    private List<QueueRef> createTopic(RocketClient client) {
        Producer first = client.producer(ProducerOptions.of("P-drill").retries(0));
        AtomicInteger sequence = new AtomicInteger();
        return Awaitility.await("a first message")
                .atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(ClientFailure.class)
                .until(
                        () -> {
                            String key = Payload.key("first", sequence.getAndIncrement());
                            ledger.sending(key);
                            first.send(Outgoing.of(topic, Payload.body(key)).keyed(key));
                            return first.queues(topic);
                        },
                        queues -> !queues.isEmpty());
    }

    /** Kills the server with SIGKILL and restarts it while the load runs. */
    public void killAndRestart() {
        restartAfter(server::kill);
    }

    /** Stops the server with SIGTERM and restarts it while the load runs. */
    public void stopAndRestart() {
        restartAfter(server::stop);
    }

    private void restartAfter(Runnable end) {
        long beforeNs = System.nanoTime();
        end.run();
        timeline.killed(beforeNs, System.nanoTime());
        gate.set(false);
        whileDown.run();
        server.start();
        gate.set(true);
    }

    /** Waits until the given number of additional messages is acknowledged. */
    public void awaitAcknowledged(int more) {
        long target = ledger.acknowledgedCount() + more;
        Awaitility.await("more acknowledgements")
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(1))
                .until(() -> ledger.acknowledgedCount() >= target);
    }

    /**
     * Waits until the consumer group has consumed all messages acknowledged so far. The wait times
     * out only if consumption stops making progress.
     */
    public void awaitConsumed() {
        Set<String> missing = new HashSet<>();
        ledger.acknowledged().forEach(message -> missing.add(message.key()));
        missing.removeAll(consumed);
        while (!missing.isEmpty()) {
            Awaitility.await("the group makes progress")
                    .atMost(TIMEOUT)
                    .until(() -> missing.removeIf(consumed::contains));
        }
    }

    /**
     * Waits for the consumer to catch up, and returns a violation for each acknowledged message
     * that it did not receive.
     */
    private List<String> neverConsumed() {
        try {
            awaitConsumed();
            return List.of();
        } catch (ConditionTimeoutException missing) {
            return ledger.acknowledged().stream()
                    .map(Acknowledged::key)
                    .filter(key -> !consumed.contains(key))
                    .map(key -> "never consumed: " + key)
                    .toList();
        }
    }

    private Report check(Load load) {
        List<Stored> stored = readAll();
        List<String> violations =
                new ArrayList<>(
                        new DeliveryChecker(ledger.sent(), ledger.acknowledged(), load.ordered())
                                .check(stored));
        if (violations.isEmpty()) {
            // Waiting for the consumer is pointless if messages are already known to be lost.
            violations.addAll(neverConsumed());
        }
        violations.addAll(timeline.check(COMMIT_INTERVAL.plus(CHECK_SLACK)));
        return new Report(
                violations,
                ledger.sent().size(),
                ledger.acknowledgedCount(),
                stored.size(),
                timeline.size());
    }

    /** Returns the first send failure for each error code. */
    public Map<Integer, String> failures() {
        return ledger.failures();
    }

    /** Reads all messages of the topic, without affecting the drill's consumer group. */
    public List<Stored> readAll() {
        try (RocketClient client = ClientVersion.V5_5_0.connect(server.nameServer())) {
            return readAll(client, topic).stream().map(Stored::of).toList();
        }
    }

    /**
     * Reads all messages of a topic with a separate pull consumer. Returns an empty list if the
     * topic does not exist.
     */
    static List<Received> readAll(RocketClient client, String topic) {
        List<Received> all = new ArrayList<>();
        try (PullConsumer consumer = client.pullConsumer("G-reader")) {
            for (QueueRef queue : retryRead(() -> queues(consumer, topic))) {
                long end = retryRead(() -> consumer.maxOffset(queue));
                long at = retryRead(() -> consumer.minOffset(queue));
                while (at < end) {
                    long from = at;
                    Pulled pulled = retryRead(() -> consumer.pull(queue, "*", from, PULL_MAX));
                    all.addAll(pulled.messages());
                    at = pulled.nextOffset();
                }
            }
        }
        return all;
    }

    private static List<QueueRef> queues(PullConsumer consumer, String topic) {
        try {
            return consumer.queues(topic);
        } catch (ClientFailure failure) {
            if (failure.code() == TOPIC_NOT_EXIST) {
                return List.of();
            }
            throw failure;
        }
    }

    /**
     * Retries a read from the server until it succeeds or the timeout expires, because the server
     * may still be recovering from a fault.
     */
    private static <T> T retryRead(Supplier<T> read) {
        long startNs = System.nanoTime();
        while (true) {
            try {
                return read.get();
            } catch (ClientFailure failure) {
                if (System.nanoTime() - startNs > TIMEOUT.toNanos()) {
                    throw failure;
                }
                UpGate.backOff();
            }
        }
    }
}
