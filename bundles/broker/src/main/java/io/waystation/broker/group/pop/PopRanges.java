package io.waystation.broker.group.pop;

import io.waystation.broker.group.format.ConsumerGroupSettings;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.PopDelivery;
import io.waystation.broker.group.format.PopHolder;
import io.waystation.broker.group.format.QueueKey;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.pop.PopAttempt.Range;
import io.waystation.broker.group.pop.PopAttempt.Source;
import io.waystation.broker.group.readers.StartOffsets;
import io.waystation.broker.group.state.GroupState;
import io.waystation.broker.group.state.Overlay;
import io.waystation.broker.group.state.PopQueue;
import io.waystation.broker.group.state.StoredQueues;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.QueueIndex;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Selects the queues and offsets that a POP request reads. Confined to the group's executor. */
final class PopRanges {
    /**
     * Maximum number of open deliveries per consumer group and queue. Deliveries that are not
     * applied yet are not counted.
     */
    static final int QUEUE_DELIVERIES_MAX = 20_000;

    /**
     * Maximum number of open deliveries across all consumer groups. Deliveries that are not applied
     * yet are not counted.
     */
    static final int DELIVERIES_MAX = 200_000;

    /**
     * On average, one in this many requests reads the retry topics first. All other requests read
     * them last.
     */
    private static final int RETRY_FIRST_ONE_IN = 5;

    private final GroupState state;
    private final GroupStore store;
    private final Overlay overlay;
    private final RandomGenerator random;
    private final StartOffsets starts;
    private final Consumer<PopExpired> expired;

    /**
     * The client's attempt id for the last ordered POP from each queue that has open deliveries. A
     * request with the same id is a repeat of that POP.
     */
    private final Map<QueueKey, String> attemptIds = new HashMap<>();

    PopRanges(GroupState state, GroupStore store, Overlay overlay, PopReader.Context context) {
        this.state = state;
        this.store = store;
        this.overlay = overlay;
        this.random = context.random();
        this.starts = context.starts();
        this.expired = context.expired();
    }

    /**
     * Records the start of a new consumer group in all queues at once. From then on it is a reader,
     * which reads a queue without an offset from its first message.
     */
    void start(PopCommand command, TopicSettings topic) {
        String group = command.parameters().group();
        if (command.parameters().isFromFirst()
                || groupOffset(new QueueKey(group, topic.queue(0))) != null) {
            return;
        }
        long startMs = command.start().orElse(Long.MAX_VALUE);
        if (startMs >= 0 && command.start().isPresent()) {
            starts.startAt(group, topic, startMs, _ -> false);
        } else {
            starts.startAt(
                    group,
                    topic,
                    startMs < 0 ? creationMs(group) : startMs,
                    queue ->
                            YoungQueues.isYoung(
                                    group,
                                    topic,
                                    queue,
                                    new StoredQueues(state, store),
                                    store.status()));
        }
    }

    /** Returns the maximum for a group that no operator has created. */
    private long creationMs(String group) {
        ConsumerGroupSettings settings = overlay.group(group);
        return settings == null || settings.createdAtMs() == 0
                ? Long.MAX_VALUE
                : settings.createdAtMs();
    }

    /** Returns the queues of a request, including those of its retry topics, in reading order. */
    List<Source> sources(PopCommand.Parameters parameters, TopicSettings topic) {
        List<Source> own = sources(parameters.group(), topic, false);
        if (parameters.queueId() != PopCommand.ANY_QUEUE) {
            own.removeIf(source -> source.queueId() != parameters.queueId());
        }
        List<Source> retries = new ArrayList<>();
        for (String name :
                List.of(
                        parameters.retryTopic(),
                        Names.popRetryTopicV2(parameters.group(), parameters.topic()))) {
            TopicSettings retryTopic = state.topic(name);
            // An ordered group retries in place, but redelivered dead letters arrive here.
            if (retryTopic != null) {
                retries.addAll(sources(parameters.group(), retryTopic, true));
            }
        }
        if (topic.isPriority() && !parameters.isOrdered()) {
            // Within one priority the retries come first, because they are older.
            retries.addAll(own);
            retries.sort(Comparator.comparingInt(Source::queueId).reversed());
            return retries;
        }
        if (retries.isEmpty()) {
            return own;
        }
        boolean isRetryFirst = random.nextInt(RETRY_FIRST_ONE_IN) == 0;
        List<Source> all = new ArrayList<>(isRetryFirst ? retries : own);
        all.addAll(isRetryFirst ? own : retries);
        return all;
    }

    /**
     * Returns all read queues of a topic, rotated randomly so that each is equally likely to be
     * read first.
     */
    private List<Source> sources(String group, TopicSettings topic, boolean isRetry) {
        List<Source> sources = new ArrayList<>();
        for (int id = 0; id < topic.readQueues(); id++) {
            sources.add(new Source(new QueueKey(group, topic.queue(id)), topic, id, isRetry));
        }
        Collections.rotate(sources, random.nextInt(topic.readQueues()));
        return sources;
    }

    /**
     * Returns the range to read from a queue, or null if the queue has nothing for this consumer.
     */
    @Nullable Range range(PopAttempt attempt, Source source) {
        QueueIndex queue = store.queue(source.key().queue());
        long next = queue.nextOffset();
        Long groupOffset = groupOffset(source.key());
        long from = Math.max(groupOffset == null ? 0 : groupOffset, queue.minOffset());
        if (attempt.poll().command().parameters().isOrdered()) {
            PopQueue popQueue = state.pops().find(source.key());
            if (overlay.hasUnappliedPop(source.key())) {
                return null;
            }
            if (popQueue != null && !popQueue.deliveries().isEmpty()) {
                boolean isRepeat = isRepeat(attempt.poll().command(), source.key(), popQueue);
                return redeliveryRange(
                        source, List.copyOf(popQueue.deliveries()), queue.minOffset(), isRepeat);
            }
        }
        if (from >= next) {
            return null;
        }
        if (isAtLimit(source.key())) {
            attempt.markAtLimit();
            return null;
        }
        return Range.ofNewMessages(source, groupOffset, from, next);
    }

    /**
     * Returns the range for redelivering the open deliveries of an ordered queue, which must be
     * consumed before any new message. Returns null while any of them has not expired, unless the
     * client is repeating its request. Also returns null if one of them must first be moved to the
     * dead-letter topic.
     */
    private @Nullable Range redeliveryRange(
            Source source, List<PopDelivery> unsettled, long min, boolean isRepeat) {
        boolean isBlocked = false;
        for (PopDelivery delivery : unsettled) {
            if (overlay.hasUnappliedDelivery(delivery.receipt())
                    || (!isRepeat && !state.pops().schedule().isExpired(delivery))) {
                return null;
            }
            boolean isDead =
                    !isRepeat
                            && !delivery.isSuspended()
                            && delivery.attempts() > retriesMax(source.key().group());
            if (isDead || delivery.receipt().offset() < min) {
                expired.accept(new PopExpired(delivery.receipt(), true, true));
                isBlocked = true;
            }
        }
        return isBlocked
                ? null
                : Range.ofRedeliveries(source, groupOffset(source.key()), unsettled, isRepeat);
    }

    /** Unlike the attempt id, a holder is also known to the next master. */
    private boolean isRepeat(PopCommand command, QueueKey key, PopQueue queue) {
        PopHolder holder = command.holder();
        return command.attemptId().equals(attemptIds.get(key))
                || (holder != null
                        && holder.isSameResponse(queue.deliveries().iterator().next().holder()));
    }

    private int retriesMax(String group) {
        ConsumerGroupSettings settings = overlay.group(group);
        return (settings == null ? ConsumerGroupSettings.defaults(group) : settings).retriesMax();
    }

    /** Returns the consumer group's next offset in a queue, or null if it has none. */
    private @Nullable Long groupOffset(QueueKey key) {
        Long next = overlay.popNext(key);
        return next == null ? overlay.offset(key) : next;
    }

    private boolean isAtLimit(QueueKey key) {
        PopQueue queue = state.pops().find(key);
        return state.pops().deliveryCount() >= DELIVERIES_MAX
                || (queue != null && queue.deliveries().size() >= QUEUE_DELIVERIES_MAX);
    }

    /** Returns whether the consumer group's offset is still the one at which a range was chosen. */
    boolean isOffsetUnchanged(Range range) {
        return Objects.equals(range.groupOffset(), groupOffset(range.key()));
    }

    /** Returns the number of messages that are left for later requests. */
    long remaining(PopAttempt attempt) {
        long remaining = 0;
        for (Source source : attempt.sources()) {
            QueueIndex queue = store.queue(source.key().queue());
            Long groupOffset = groupOffset(source.key());
            long from = Math.max(groupOffset == null ? 0 : groupOffset, queue.minOffset());
            remaining += Math.max(0, queue.nextOffset() - from - queue.holesFrom(from));
        }
        return remaining;
    }

    /** Records the attempt id, possibly empty, of an ordered POP that has taken messages. */
    void rememberAttempt(QueueKey key, String id) {
        attemptIds.compute(key, (_, _) -> id.isEmpty() ? null : id);
    }

    void forgetAttemptIfSettled(QueueKey key) {
        // A new group's start is applied before the delivery that the same request has written.
        if (attemptIds.containsKey(key) && !overlay.hasUnappliedPop(key)) {
            PopQueue queue = state.pops().find(key);
            if (queue == null || queue.deliveries().isEmpty()) {
                attemptIds.remove(key);
            }
        }
    }

    void forgetAttempts() {
        attemptIds.clear();
    }
}
