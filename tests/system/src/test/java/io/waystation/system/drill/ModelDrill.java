package io.waystation.system.drill;

import io.waystation.client.ClientOptions;
import io.waystation.client.PopOptions;
import io.waystation.client.Puller;
import io.waystation.client.StartFrom;
import io.waystation.client.Waystation;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.QueueRef;
import io.waystation.system.client.Received;
import io.waystation.system.client.RocketClient;
import io.waystation.system.server.MessageServer;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.QueueData;
import io.waystation.wire.body.SubscriptionGroupConfig;
import io.waystation.wire.body.TopicConfig;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Collectors;

/**
 * Runs seeded random operations with real clients against a server that is killed and restarted.
 * The operations are sends, scheduled messages, recalls, transactions, offset commits and every POP
 * outcome. Each deviation from a model of RocketMQ's guarantees is reported as a violation. Not
 * thread-safe.
 */
public final class ModelDrill {
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final int QUEUES = 3;
    private static final int SEQUENTIAL_OPERATIONS = 60;
    private static final int BURST_MIN = 30;
    private static final int BURST_MAX = 150;
    private static final int RETRIES = 6;

    /**
     * The POP invisible time. It far exceeds the processing time of one batch, even on a slow disk.
     */
    private static final int INVISIBLE_MS = 10_000;

    private static final int POP_WAIT_MS = 3_000;

    private final MessageServer server;
    private final RandomGenerator random;
    private final String topic;
    private final String group;
    private final Ledger ledger = new Ledger();
    private final DeliveryExpectations expectations = new DeliveryExpectations();
    private final PopModel pops = new PopModel(RETRIES + 1);
    private final Map<MessageQueue, Long> offsets = new HashMap<>();
    private final List<String> violations = new ArrayList<>();

    /** The violations and the message counts of a drill. */
    public record Report(List<String> violations, int sent, long acknowledged, int popped) {}

    /** Creates a drill for a running server, which the drill leaves running. */
    public ModelDrill(MessageServer server, long seed) {
        this.server = server;
        random = random(seed);
        topic = "T-model-" + seed;
        group = "G-model-" + seed;
    }

    private static RandomGenerator random(long seed) {
        return RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    }

    /**
     * Runs the client operations, kills and restarts the server the given number of times, and
     * checks the results against the model.
     */
    public Report run(int kills) {
        Map<ClientVersion, RocketClient> clients = new EnumMap<>(ClientVersion.class);
        for (ClientVersion version : ClientVersion.values()) {
            clients.put(version, version.connect(server.nameServer()));
        }
        try (Waystation own = Waystation.connect(ClientOptions.of(server.nameServer()))) {
            List<QueueRef> queues = createTopicAndGroup(own);
            List<ModelSender> senders = new ArrayList<>();
            clients.forEach((version, client) ->
                    senders.add(
                            new ModelSender(
                                    version,
                                    client,
                                    queues,
                                    random(random.nextLong()),
                                    ledger,
                                    expectations)));
            ModelConsumer consumer =
                    new ModelConsumer(
                            own.popConsumer(
                                    PopOptions.group(group)
                                            .subscribe(topic)
                                            .startFrom(StartFrom.earliest())
                                            .invisibleMs(INVISIBLE_MS)),
                            random(random.nextLong()),
                            pops);
            Puller puller = own.puller("G-offsets-" + group);
            for (int i = 0; i < kills; i++) {
                runSequentially(senders, consumer, puller);
                killUnderLoad(senders, consumer);
                checkOffsets(puller);
            }
            runSequentially(senders, consumer, puller);
            finish(clients.values().iterator().next(), senders, consumer);
            return new Report(
                    List.copyOf(violations),
                    ledger.sent().size(),
                    ledger.acknowledgedCount(),
                    consumer.popped());
        } finally {
            clients.values().forEach(RocketClient::close);
        }
    }

    private List<QueueRef> createTopicAndGroup(Waystation own) {
        int perm = QueueData.PERM_READ | QueueData.PERM_WRITE;
        TopicConfig config = new TopicConfig(topic, QUEUES, QUEUES, perm, false);
        own.admin().putTopic(config);
        own.admin().putGroup(new SubscriptionGroupConfig(group, RETRIES));
        return PlannedLoad.retry(() -> own.puller(group).queues(topic)).stream()
                .map(queue -> new QueueRef(topic, queue.brokerName(), queue.queueId()))
                .toList();
    }

    /** Runs random operations sequentially, without faults. */
    private void runSequentially(List<ModelSender> senders, ModelConsumer consumer, Puller puller) {
        for (int i = 0; i < SEQUENTIAL_OPERATIONS; i++) {
            switch (random.nextInt(6)) {
                case 0, 1 -> consumer.popOnce();
                case 2 -> moveOffset(puller);
                default -> senders.get(random.nextInt(senders.size())).sendOne();
            }
        }
    }

    private void moveOffset(Puller puller) {
        List<MessageQueue> queues = PlannedLoad.retry(() -> puller.queues(topic));
        MessageQueue queue = queues.get(random.nextInt(queues.size()));
        long offset = random.nextLong(PlannedLoad.retry(() -> puller.maxOffset(queue)) + 1);
        puller.commit(queue, offset);
        offsets.put(queue, offset);
    }

    private void checkOffsets(Puller puller) {
        offsets.forEach((queue, offset) -> {
            long found = PlannedLoad.retry(() -> puller.committed(queue)).orElse(-1);
            if (found != offset) {
                violations.add(queue + " committed at " + offset + ", is at " + found);
            }
        });
    }

    /** Kills the server with SIGKILL while all clients run concurrently, and restarts it. */
    private void killUnderLoad(List<ModelSender> senders, ModelConsumer consumer) {
        AtomicBoolean stopped = new AtomicBoolean();
        List<Future<?>> running = new ArrayList<>();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            senders.forEach(it -> running.add(threads.submit(() -> repeat(it::sendOne, stopped))));
            running.add(threads.submit(() -> repeat(consumer::popOnce, stopped)));
            long target = ledger.acknowledgedCount() + random.nextInt(BURST_MIN, BURST_MAX);
            await("more acknowledgements", () -> ledger.acknowledgedCount() >= target);
            server.kill();
            stopped.set(true);
        }
        running.forEach(ModelDrill::join);
        server.start();
    }

    private static void repeat(Runnable operation, AtomicBoolean stopped) {
        while (!stopped.get()) {
            operation.run();
        }
    }

    private static void join(Future<?> ended) {
        try {
            ended.get();
        } catch (Exception e) {
            throw new IllegalStateException("an operation of the drill has failed", e);
        }
    }

    private void finish(RocketClient client, List<ModelSender> senders, ModelConsumer consumer) {
        senders.forEach(sender -> await("a transaction is acknowledged", sender::transaction));
        await(
                "all scheduled and committed messages are visible",
                () -> expectations.areAllVisible(keys(KillDrill.readAll(client, topic))));
        List<Received> stored = KillDrill.readAll(client, topic);
        Set<String> names = senders.stream().map(it -> it.name).collect(Collectors.toSet());
        violations.addAll(
                new DeliveryChecker(ledger.sent(), ledger.acknowledged(), names)
                        .check(stored.stream().map(Stored::of).toList()));
        violations.addAll(expectations.check(stored));
        Set<String> visible = keys(stored);
        Set<String> poison = ModelConsumer.poisonKeys(visible);
        await(
                "everything is consumed or dead",
                () -> {
                    consumer.popOnce(ModelConsumer.POP_MAX, POP_WAIT_MS);
                    Set<String> open = pops.open(visible);
                    open.removeAll(poison);
                    return open.isEmpty() && deadLetters(client).containsAll(poison);
                });
        // Only poison messages may be dead-lettered. This holds for all messages, including those
        // that became visible after the topic was read.
        Set<String> wronglyDead = deadLetters(client);
        wronglyDead.removeIf(ModelConsumer::isPoison);
        wronglyDead.forEach(key -> violations.add("dead before its last attempt: " + key));
        violations.addAll(pops.violations());
    }

    private Set<String> deadLetters(RocketClient client) {
        return keys(KillDrill.readAll(client, "%DLQ%" + group));
    }

    private void await(String what, BooleanSupplier condition) {
        try {
            Awaitility.await(what)
                    .atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(20))
                    .until(condition::getAsBoolean);
        } catch (ConditionTimeoutException e) {
            violations.add("not in time: " + what);
        }
    }

    private static Set<String> keys(List<Received> messages) {
        return messages.stream().map(Received::keys).collect(Collectors.toSet());
    }
}
