package io.waystation.system.drill;

import io.waystation.system.client.ClientFailure;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outcome;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.ProducerOptions;
import io.waystation.system.client.QueueRef;
import io.waystation.system.client.RocketClient;
import io.waystation.system.client.Sent;
import io.waystation.system.client.TransactionProducer;

import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A producer of a {@link ModelDrill}. It sends synchronously, and a seeded random generator chooses
 * the kind of each message. Not thread-safe.
 */
final class ModelSender {
    private static final int TIMEOUT_MS = 5_000;
    private static final int TIMER_MS_MIN = 200;
    private static final int TIMER_MS_MAX = 2_000;
    private static final int FIRST_LEVEL_MS = 1_000;
    private static final int NEVER_MS = 600_000;

    final String name;
    private final List<QueueRef> queues;
    private final boolean hasTimers;
    private final RandomGenerator random;
    private final Ledger ledger;
    private final DeliveryExpectations expectations;
    private final Producer producer;
    private final TransactionProducer transactions;
    private long sequence;

    ModelSender(
            ClientVersion version,
            RocketClient client,
            List<QueueRef> queues,
            RandomGenerator random,
            Ledger ledger,
            DeliveryExpectations expectations) {
        name = "model-" + version.name();
        hasTimers = version != ClientVersion.V4_9_8;
        this.queues = queues;
        this.random = random;
        this.ledger = ledger;
        this.expectations = expectations;
        producer =
                client.producer(ProducerOptions.of("P-" + name).retries(0).timeoutMs(TIMEOUT_MS));
        transactions =
                client.transactionProducer("P-tx-" + name, message -> outcome(message.keys()));
    }

    /**
     * Returns whether the transaction of the message with this key commits or rolls back. The
     * result depends only on the key, so the send and any later transaction check agree.
     */
    private static Outcome outcome(String key) {
        return key.hashCode() % 2 == 0 ? Outcome.COMMIT : Outcome.ROLLBACK;
    }

    /** Sends one message of a random kind and records its expected delivery. */
    void sendOne() {
        String key = Payload.key(name, sequence);
        ledger.sending(key);
        Outgoing message = Outgoing.of(queues.getFirst().topic(), Payload.body(key)).keyed(key);
        try {
            switch (random.nextInt(8)) {
                case 0 -> timed(message);
                case 1 -> recalled(message);
                case 2 -> transaction(message, outcome(key));
                case 3 -> transaction(message, Outcome.UNKNOWN);
                default -> plain(message);
            }
        } catch (ClientFailure failure) {
            ledger.failed(failure);
        }
        sequence++;
    }

    /**
     * Sends a transactional message, which registers the producer with the server for transaction
     * checks.
     *
     * @return false if the send failed
     */
    boolean transaction() {
        String key = Payload.key(name, sequence);
        ledger.sending(key);
        sequence++;
        Outgoing message = Outgoing.of(queues.getFirst().topic(), Payload.body(key)).keyed(key);
        try {
            transaction(message, outcome(key));
            return true;
        } catch (ClientFailure failure) {
            ledger.failed(failure);
            return false;
        }
    }

    private void plain(Outgoing message) {
        Sent sent = producer.send(message, queues.get(random.nextInt(queues.size())));
        if (sent.ok()) {
            ledger.acknowledged(
                    new Acknowledged(name, sequence, sent.msgId(), sent.queue(), sent.offset()));
        }
    }

    private void timed(Outgoing message) {
        long waitMs = hasTimers ? random.nextInt(TIMER_MS_MIN, TIMER_MS_MAX) : FIRST_LEVEL_MS;
        long dueMs = System.currentTimeMillis() + waitMs;
        producer.send(hasTimers ? message.deliveredAt(dueMs) : message.delayed(1));
        expectations.later(message.keys(), dueMs);
    }

    private void recalled(Outgoing message) {
        if (!hasTimers) {
            plain(message);
            return;
        }
        long dueMs = System.currentTimeMillis() + NEVER_MS;
        String handle = producer.sendRecallable(message.deliveredAt(dueMs));
        producer.recall(message.topic(), handle);
        expectations.never(message.keys());
    }

    /**
     * Sends a transactional message. If the reported outcome is unknown or lost, the broker
     * resolves it by a transaction check.
     */
    private void transaction(Outgoing message, Outcome reported) {
        Outcome outcome = outcome(message.keys());
        if (outcome == Outcome.ROLLBACK) {
            expectations.never(message.keys());
        }
        if (transactions.send(message, reported).ok() && outcome == Outcome.COMMIT) {
            expectations.later(message.keys(), 0);
        }
    }
}
