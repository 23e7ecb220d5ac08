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
 * Producers and a consumer on a server that is killed at seeded moments and started again, or to
 * which something else happens; at last it is checked what was acknowledged, what the group
 * consumed, how its offsets moved.
 */
public final class KillDrill {
    /** How often the consumer's client sends its offsets; also how far they may go back. */
    public static final Duration COMMIT_INTERVAL = Duration.ofSeconds(1);

    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final int ACKNOWLEDGED_MIN = 100;
    private static final int ACKNOWLEDGED_MAX = 4000;
    private static final int PULL_MAX = 32;
    private static final int TOPIC_NOT_EXIST = 17;

    /** Half the commit interval: a sent offset may still be on its way when the server dies. */
    private static final Duration CHECK_SLACK = Duration.ofMillis(500);

    /** Not long: what was under way when the server died has no answer. */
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

    /** What a drill has found. */
    public record Report(
            List<String> violations, long sent, long acknowledged, long stored, int samples) {}

    /**
     * @param server running; it is left running
     * @param whileDown done after each end; harm done here must be found by the checks
     */
    public KillDrill(MessageServer server, long seed, Runnable whileDown) {
        this(server, seed, whileDown, SEND_TIMEOUT_MS);
    }

    /**
     * @param sendTimeoutMs how long a producer waits for an answer
     */
    public KillDrill(MessageServer server, long seed, Runnable whileDown, int sendTimeoutMs) {
        this.server = server;
        this.whileDown = whileDown;
        this.sendTimeoutMs = sendTimeoutMs;
        this.random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
        this.topic = "T-drill-" + seed;
        this.group = "G-drill-" + seed;
    }

    /** Runs the load over so many kills and checks what is left. */
    public Report run(int kills) {
        return during(
                () -> {
                    for (int i = 0; i < kills; i++) {
                        awaitAcknowledged(random.nextInt(ACKNOWLEDGED_MIN, ACKNOWLEDGED_MAX));
                        killAndRestart();
                    }
                });
    }

    /** Runs the load while something happens to the server, and checks what is left. */
    public Report during(Runnable trouble) {
        List<RocketClient> clients =
                List.of(ClientVersion.values()).stream()
                        .map(version -> version.connect(server.nameServer()))
                        .toList();
        try {
            Load load = start(clients);
            trouble.run();
            awaitAcknowledged(ACKNOWLEDGED_MIN);
            load.end();
            return check(load);
        } finally {
            gate.end();
            clients.forEach(RocketClient::close);
        }
    }

    /**
     * Begins the load when the group has committed, or its trouble may be over before anything is
     * seen of the group; and all at once, or a small disk is full before the trouble begins.
     */
    private Load start(List<RocketClient> clients) {
        List<QueueRef> queues = makeTopic(clients.getFirst());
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
        Awaitility.await("the group commits").atMost(PATIENCE).until(() -> timeline.size() > 0);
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

    /** Sends until a message is taken, none of them twice. */
    private List<QueueRef> makeTopic(RocketClient client) {
        Producer first = client.producer(ProducerOptions.of("P-drill").retries(0));
        AtomicInteger sequence = new AtomicInteger();
        return Awaitility.await("a first message")
                .atMost(PATIENCE)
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

    /** SIGKILL under load, and up again. */
    public void killAndRestart() {
        restartAfter(server::kill);
    }

    /** SIGTERM under load, and up again. */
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

    /** Waits until so many more messages are acknowledged. */
    public void awaitAcknowledged(int more) {
        long target = ledger.acknowledgedCount() + more;
        Awaitility.await("load goes on")
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(1))
                .until(() -> ledger.acknowledgedCount() >= target);
    }

    /** Waits until the group has got what is acknowledged now, as long as it gets any of it. */
    public void awaitConsumed() {
        Set<String> missing = new HashSet<>();
        ledger.acknowledged().forEach(message -> missing.add(message.key()));
        missing.removeAll(consumed);
        while (!missing.isEmpty()) {
            Awaitility.await("the group goes on")
                    .atMost(PATIENCE)
                    .until(() -> missing.removeIf(consumed::contains));
        }
    }

    /** What the group has not got, after it had the time for it. */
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
            // Nobody need wait for what is not there.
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

    /** The first failure of a send for each code that there was. */
    public Map<Integer, String> failures() {
        return ledger.failures();
    }

    /** All messages of the topic, read apart from the group. */
    public List<Stored> readAll() {
        try (RocketClient client = ClientVersion.V5_5_0.connect(server.nameServer())) {
            return readAll(client, topic).stream().map(Stored::of).toList();
        }
    }

    /** All messages of a topic, read apart from any group; none if there is no such topic. */
    static List<Received> readAll(RocketClient client, String topic) {
        List<Received> all = new ArrayList<>();
        try (PullConsumer consumer = client.pullConsumer("G-reader")) {
            for (QueueRef queue : insist(() -> queues(consumer, topic))) {
                long end = insist(() -> consumer.maxOffset(queue));
                long at = insist(() -> consumer.minOffset(queue));
                while (at < end) {
                    long from = at;
                    Pulled pulled = insist(() -> consumer.pull(queue, "*", from, PULL_MAX));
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

    /** Asks again where a busy machine gave no answer in time. */
    private static <T> T insist(Supplier<T> question) {
        long startNs = System.nanoTime();
        while (true) {
            try {
                return question.get();
            } catch (ClientFailure noAnswer) {
                if (System.nanoTime() - startNs > PATIENCE.toNanos()) {
                    throw noAnswer;
                }
                UpGate.pace();
            }
        }
    }
}
