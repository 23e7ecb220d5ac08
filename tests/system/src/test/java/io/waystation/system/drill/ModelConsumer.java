package io.waystation.system.drill;

import io.waystation.client.Failure;
import io.waystation.client.PopConsumer;
import io.waystation.client.PoppedMessage;
import io.waystation.client.WaystationException;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

/**
 * The POP consumer of a {@link ModelDrill}. A seeded random generator decides how it handles each
 * message. Not thread-safe.
 */
final class ModelConsumer {
    static final int POP_MAX = 16;

    private static final int EXTENDED_INVISIBLE_MS = 15_000;

    /**
     * The number of initial delivery attempts in which a normal message may randomly fail to be
     * consumed. Poison messages fail in every attempt.
     */
    private static final int RANDOM_ATTEMPTS = 2;

    private static final int POISON_ONE_IN = 12;

    private final PopConsumer consumer;
    private final RandomGenerator random;
    private final PopModel model;
    private final AtomicInteger popped = new AtomicInteger();

    ModelConsumer(PopConsumer consumer, RandomGenerator random, PopModel model) {
        this.consumer = consumer;
        this.random = random;
        this.model = model;
    }

    int popped() {
        return popped.get();
    }

    /** Returns whether the key marks a poison message, which is never consumed successfully. */
    static boolean isPoison(String key) {
        return Math.floorMod(key.hashCode() / 2, POISON_ONE_IN) == 0;
    }

    static Set<String> poisonKeys(Set<String> keys) {
        return Set.copyOf(keys.stream().filter(ModelConsumer::isPoison).toList());
    }

    /** Pops a random number of messages, handles each, and records the outcomes in the model. */
    void popOnce() {
        popOnce(random.nextInt(1, POP_MAX + 1), 0);
    }

    void popOnce(int messagesMax, long waitMs) {
        List<PoppedMessage> batch;
        try {
            batch = consumer.pop(messagesMax, waitMs);
        } catch (WaystationException failure) {
            // The failure can be ignored. Any messages that the broker popped for this request are
            // redelivered after their invisible time.
            return;
        }
        List<PoppedMessage> consumed = new ArrayList<>();
        for (PoppedMessage message : batch) {
            popped.incrementAndGet();
            model.popped(
                    key(message),
                    message.message().attempt(),
                    message.poppedAtMs(),
                    message.invisibleUntilMs());
            decide(message, consumed);
        }
        if (random.nextBoolean()) {
            consumed.forEach(each -> settle(List.of(each), () -> consumer.acknowledge(each)));
        } else {
            settle(consumed, () -> consumer.acknowledge(consumed));
            // A batch acknowledgement does not report expired receipts, so those messages may be
            // redelivered.
            long nowMs = System.currentTimeMillis();
            consumed.stream()
                    .filter(each -> each.invisibleUntilMs() <= nowMs)
                    .forEach(each -> model.uncertain(key(each)));
        }
    }

    private void decide(PoppedMessage message, List<PoppedMessage> consumed) {
        if (isPoison(key(message))) {
            retry(message);
            return;
        }
        boolean mayFail = message.message().attempt() <= RANDOM_ATTEMPTS;
        switch (mayFail ? random.nextInt(10) : 9) {
            case 0 -> retry(message);
            case 1 -> attempt(message, () -> extendAndAcknowledge(message));
            case 2 -> {
                // The message is left unacknowledged, so it is redelivered after its invisible
                // time.
            }
            default -> consumed.add(message);
        }
    }

    private void retry(PoppedMessage message) {
        attempt(
                message,
                () -> {
                    consumer.retry(message, 0);
                    model.invisible(key(message), 0);
                });
    }

    private void extendAndAcknowledge(PoppedMessage message) {
        PoppedMessage next = consumer.changeInvisible(message, EXTENDED_INVISIBLE_MS);
        model.invisible(key(next), next.invisibleUntilMs());
        settle(List.of(next), () -> consumer.acknowledge(next));
    }

    private void settle(List<PoppedMessage> messages, Runnable request) {
        try {
            request.run();
            messages.forEach(message -> model.settled(key(message)));
        } catch (WaystationException e) {
            messages.forEach(message -> failed(message, e));
        }
    }

    private void attempt(PoppedMessage message, Runnable request) {
        try {
            request.run();
        } catch (WaystationException e) {
            failed(message, e);
        }
    }

    private void failed(PoppedMessage message, WaystationException e) {
        if (e.failure() == Failure.NOT_FOUND) {
            model.refused(key(message), System.currentTimeMillis());
        } else {
            model.uncertain(key(message));
        }
    }

    private static String key(PoppedMessage message) {
        return message.message().keys().getFirst();
    }
}
