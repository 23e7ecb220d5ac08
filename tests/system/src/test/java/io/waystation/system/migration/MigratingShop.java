package io.waystation.system.migration;

import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Identity;
import io.waystation.system.client.Outcome;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.ProducerOptions;
import io.waystation.system.client.PushConsumer;
import io.waystation.system.client.PushOptions;
import io.waystation.system.client.Received;
import io.waystation.system.client.RocketClient;
import io.waystation.system.client.Sent;
import io.waystation.system.client.TransactionProducer;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A push, an ordered, a broadcasting and a transactional application, which send all the time and
 * record what arrives.
 */
final class MigratingShop implements AutoCloseable {
    static final String PUSH = "shop-orders";
    static final String ORDERED = "shop-ledger";
    static final String BROADCAST = "shop-prices";
    static final String TRANSACTIONAL = "shop-payments";
    static final List<String> TOPICS = List.of(PUSH, ORDERED, BROADCAST, TRANSACTIONAL);
    static final String POISON = "poison";
    private static final int KEYS = 3;
    private static final int MESSAGES_MAX = 20_000;

    final List<String> failedSends = new CopyOnWriteArrayList<>();
    final List<String> violations = new CopyOnWriteArrayList<>();

    /** The broker of each topic's last send. */
    final Map<String, String> writesTo = new ConcurrentHashMap<>();

    /**
     * The ordered consumer is stuck on the messages of the brokers with this prefix, so that a
     * backlog could be overtaken.
     */
    volatile String stuckAt = "";

    private final ClientVersion version;
    private final Identity user;
    private final boolean hasDefaults;
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<String> received = ConcurrentHashMap.newKeySet();
    private final Map<String, Integer> next = new ConcurrentHashMap<>();
    private final List<PushConsumer> consumers = new CopyOnWriteArrayList<>();
    private final Map<String, RocketClient> consumerClients = new HashMap<>();
    private final ScheduledExecutorService rebalancer =
            Executors.newSingleThreadScheduledExecutor();
    private ScheduledExecutorService senders = Executors.newScheduledThreadPool(0);
    private @Nullable RocketClient producers;

    /** Without {@code hasDefaults}, clients refresh and rebalance every second. */
    MigratingShop(ClientVersion version, Identity user, boolean hasDefaults) {
        this.version = version;
        this.user = user;
        this.hasDefaults = hasDefaults;
        if (!hasDefaults) {
            var _ =
                    rebalancer.scheduleWithFixedDelay(
                            () -> consumers.forEach(PushConsumer::rebalance),
                            1,
                            1,
                            TimeUnit.SECONDS);
        }
    }

    /** Adds a member to each group, and returns them in the order of {@link #TOPICS}. */
    List<PushConsumer> startConsumers(String nameServers) {
        RocketClient client = version.connect(nameServers, user);
        consumerClients.put(nameServers, client);
        List<PushConsumer> started =
                ScopedValue.where(RocketClient.DEFAULT_TIMING, hasDefaults)
                        .call(() ->
                                List.of(
                                        client.pushConsumer(
                                                options(PUSH).retriedAtMost(1),
                                                this::receiveWithRetry),
                                        client.pushConsumer(
                                                options(ORDERED).inOrder(), this::receiveInOrder),
                                        client.pushConsumer(
                                                options(BROADCAST).toEveryMember(),
                                                message -> receive(BROADCAST, message)),
                                        client.pushConsumer(
                                                options(TRANSACTIONAL),
                                                message -> receive(TRANSACTIONAL, message))));
        consumers.addAll(started);
        return started;
    }

    private PushOptions options(String topic) {
        return PushOptions.of(topic + "-readers", topic)
                .from(PushOptions.StartFrom.LAST)
                .commitEveryMs(hasDefaults ? 5_000 : 500);
    }

    void stopConsumers(String nameServers) {
        Objects.requireNonNull(consumerClients.remove(nameServers)).close();
    }

    private boolean receiveWithRetry(Received message) {
        boolean fails =
                message.body().equals(POISON)
                        || (message.body().endsWith("7") && message.reconsumeTimes() == 0);
        return !fails && receive(PUSH, message);
    }

    private boolean receiveInOrder(Received message) {
        String prefix = stuckAt;
        if (!prefix.isEmpty() && message.queue().broker().startsWith(prefix)) {
            return false;
        }
        int previous = Integer.parseInt(message.body()) - KEYS;
        if (previous >= 0 && !received.contains(ORDERED + " " + previous)) {
            violations.add(message.body() + " overtook " + previous);
        }
        return receive(ORDERED, message);
    }

    private boolean receive(String topic, Received message) {
        if (topic.equals(TRANSACTIONAL) && outcome(message.body()) == Outcome.ROLLBACK) {
            violations.add(message.body() + " was rolled back");
        }
        received.add(topic + " " + message.body());
        return true;
    }

    private static Outcome outcome(String body) {
        return body.endsWith("9") ? Outcome.ROLLBACK : Outcome.COMMIT;
    }

    /** Starts the producers, or restarts them with another address. */
    void startProducers(String nameServers) {
        stopSending();
        if (producers != null) {
            producers.close();
        }
        RocketClient client = version.connect(nameServers, user);
        producers = client;
        senders = Executors.newScheduledThreadPool(TOPICS.size());
        ScopedValue.where(RocketClient.DEFAULT_TIMING, hasDefaults)
                .run(() -> startProducers(client));
    }

    private void startProducers(RocketClient client) {
        Producer producer =
                client.producer(
                        ProducerOptions.of("shop")
                                .timeoutMs(3_000)
                                .pollMs(hasDefaults ? 30_000 : 1_000));
        TransactionProducer payer =
                client.transactionProducer("payer", half -> outcome(half.body()));
        keepSending(
                PUSH,
                message ->
                        producer.send(message.body().endsWith("5") ? message.delayed(2) : message));
        keepSending(
                ORDERED,
                message -> producer.sendSelected(message, Integer.parseInt(message.body()) % KEYS));
        keepSending(BROADCAST, producer::send);
        keepSending(
                TRANSACTIONAL,
                message ->
                        payer.send(
                                message,
                                message.body().endsWith("3")
                                        ? Outcome.UNKNOWN
                                        : outcome(message.body())));
    }

    private void keepSending(String topic, Function<Outgoing, Sent> send) {
        var _ =
                senders.scheduleWithFixedDelay(
                        () -> sendNext(topic, send), 0, 200, TimeUnit.MILLISECONDS);
    }

    /** A message whose send has failed is sent again the next time. */
    private void sendNext(String topic, Function<Outgoing, Sent> send) {
        int number = next.getOrDefault(topic, 0);
        if (number == MESSAGES_MAX) {
            return;
        }
        String body = Integer.toString(number);
        try {
            Sent sent = send.apply(Outgoing.of(topic, body));
            if (!sent.ok()) {
                throw new IllegalStateException(sent.status());
            }
            if (!topic.equals(TRANSACTIONAL) || outcome(body) == Outcome.COMMIT) {
                acknowledged.add(topic + " " + body);
            }
            writesTo.put(topic, sent.queue().broker());
            next.put(topic, number + 1);
        } catch (RuntimeException e) {
            failedSends.add(Instant.now() + " " + topic + " " + body + ": " + e);
        }
    }

    void stopSending() {
        senders.close();
    }

    Set<String> acknowledged() {
        return Set.copyOf(acknowledged);
    }

    List<String> missing(Set<String> expected) {
        return expected.stream().filter(each -> !received.contains(each)).sorted().toList();
    }

    @Override
    public void close() {
        stopSending();
        rebalancer.close();
        if (producers != null) {
            producers.close();
        }
        consumerClients.values().forEach(RocketClient::close);
    }
}
