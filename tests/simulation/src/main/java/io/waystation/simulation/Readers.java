package io.waystation.simulation;

import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.state.GroupView;
import io.waystation.internal.store.QueueIndex;
import io.waystation.simulation.Violation.Rule;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/**
 * Performs random reads, as consumers and tools do, and checks that they return only committed
 * messages.
 */
final class Readers {
    private static final int MESSAGES_MAX = 20;
    private static final int BYTES_MAX = 4000;
    private static final int SCANNED_MAX = 30;

    private final Oracle oracle;
    private final RandomGenerator random;
    private long messagesRead;

    Readers(Oracle oracle, RandomGenerator random) {
        this.oracle = oracle;
        this.random = random;
    }

    long messagesRead() {
        return messagesRead;
    }

    void readRandomly(GroupView view) {
        switch (random.nextInt(5)) {
            case 0, 1 -> readQueue(view);
            case 2 -> readByPosition(view);
            case 3 -> checkPendingIsInvisible(view);
            default -> readByKey(view);
        }
    }

    /** Pulls from near the end of a random queue, where uncommitted messages would appear. */
    private void readQueue(GroupView view) {
        List<TopicSettings> topics = new ArrayList<>(view.topics());
        if (topics.isEmpty()) {
            return;
        }
        topics.sort((first, second) -> Integer.compare(first.number(), second.number()));
        TopicSettings topic = topics.get(random.nextInt(topics.size()));
        QueueIndex queue = view.queue(topic, random.nextInt(topic.readQueues()));
        long next = queue.nextOffset();
        long from = Math.max(0, next - random.nextInt(10));
        AtomicLong expected = new AtomicLong(skipGap(queue, Math.max(from, queue.minOffset())));
        QueueIndex.QueueRead read =
                queue.read(
                        from,
                        new QueueIndex.Limits(MESSAGES_MAX, BYTES_MAX, SCANNED_MAX),
                        tags -> true,
                        (offset, message) -> {
                            oracle.checkRead(offset, message);
                            messagesRead++;
                            return expected.getAndSet(skipGap(queue, offset + 1)) == offset;
                        });
        Violation.unless(
                skipGap(queue, read.nextOffset()) == expected.get(),
                Rule.READ_IS_COMMITTED,
                "a reader of %s from %s was sent to %s and has seen up to %s",
                topic.name(),
                from,
                read.nextOffset(),
                expected.get());
    }

    /**
     * Returns the given queue offset or, if it lies in a range of unused offsets, the end of that
     * range.
     */
    private static long skipGap(QueueIndex queue, long offset) {
        QueueIndex.Hole gap = queue.holeFrom(offset);
        return gap == null || offset < gap.start() ? offset : gap.end();
    }

    private void readByPosition(GroupView view) {
        List<CommittedMessage> messages = oracle.messages();
        if (messages.isEmpty()) {
            return;
        }
        CommittedMessage target = messages.get(random.nextInt(messages.size()));
        view.finder()
                .at(
                        target.position(),
                        (offset, message) -> {
                            CommittedMessage found = oracle.checkRead(offset, message);
                            return check(found.number() == target.number(), "position", target);
                        });
    }

    /**
     * Checks that a lookup by log position does not return any pending scheduled or half message.
     */
    private void checkPendingIsInvisible(GroupView view) {
        for (PendingMessageModel.PendingMessage each : oracle.pending().all()) {
            boolean isFound = view.finder().at(each.position(), (offset, message) -> true);
            Violation.unless(
                    !isFound, Rule.WAITS_UNSEEN, "message %s is seen and waits", each.number());
        }
    }

    private void readByKey(GroupView view) {
        List<CommittedMessage> messages = oracle.messages();
        if (messages.isEmpty()) {
            return;
        }
        CommittedMessage target = messages.get(random.nextInt(messages.size()));
        long key = Workload.keyOf(target.view().topic(), target.number());
        view.finder()
                .byKey(
                        key,
                        0,
                        Long.MAX_VALUE,
                        position -> {
                            CommittedMessage found = oracle.at(position);
                            return check(
                                    found != null && found.number() == target.number(),
                                    "key",
                                    target);
                        });
    }

    private boolean check(boolean isRight, String by, CommittedMessage target) {
        Violation.unless(
                isRight, Rule.READ_IS_COMMITTED, "message %s not by its %s", target.number(), by);
        messagesRead++;
        return true;
    }
}
