package io.waystation.broker.group.pop;

import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.command.CommandDispatcher;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Refusal.Reason;
import io.waystation.broker.group.format.ConsumerGroupSettings;
import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.PopCodec;
import io.waystation.broker.group.format.PopDelivery;
import io.waystation.broker.group.format.QueueKey;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.pop.PopAttempt.Range;
import io.waystation.broker.group.pop.PopAttempt.Source;
import io.waystation.broker.group.state.GroupState;
import io.waystation.broker.group.state.Overlay;
import io.waystation.broker.group.state.PopQueue;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.store.GroupStore;
import io.waystation.spi.store.QueueIndex;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Serves POP requests: selects and reads the messages, writes their delivery to the log and
 * completes the request. {@link PopCommand} describes when the response waits for the commit. While
 * a queue is being read for one consumer, other consumers of the same group skip it. Confined to
 * the group's executor.
 */
public final class PopReader {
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

    /**
     * Maximum time for which a POP request has exclusive use of the queues that it is reading.
     * After that, its read is considered lost and other requests may claim the queues.
     */
    private static final long CLAIM_TIMEOUT_NS = TimeUnit.MINUTES.toNanos(1);

    private final GroupState state;
    private final GroupStore store;
    private final Overlay overlay;
    private final BatchPipeline pipeline;
    private final NodeClock clock;
    private final RandomGenerator random;
    private final CommandDispatcher dispatcher;
    private final Consumer<PopExpired> expired;
    private final Runnable writeAcknowledgements;
    private final PopLongPolls polls;
    private final Map<QueueKey, PopAttempt> claims = new HashMap<>();
    private final Set<PopLongPolls.Key> woken = new LinkedHashSet<>();

    /**
     * The client's attempt id for the last ordered POP from each queue that has open deliveries. A
     * request with the same id is a repeat of that POP.
     */
    private final Map<QueueKey, String> attemptIds = new HashMap<>();

    /**
     * Creates a reader.
     *
     * @param writeAcknowledgements writes the queued acknowledgements to the open batch
     */
    PopReader(
            GroupState state,
            GroupStore store,
            Overlay overlay,
            BatchPipeline pipeline,
            Context context,
            Runnable writeAcknowledgements) {
        this.state = state;
        this.store = store;
        this.overlay = overlay;
        this.pipeline = pipeline;
        this.clock = context.clock;
        this.random = context.random;
        this.dispatcher = context.dispatcher;
        this.expired = context.expired;
        this.writeAcknowledgements = writeAcknowledgements;
        this.polls = new PopLongPolls(clock);
    }

    /**
     * The services that POP handling uses: a clock, a source of randomness, the command dispatcher
     * and an expiry callback.
     *
     * @param expired called for each expired delivery whose message the host must move to a retry
     *     or dead-letter topic, or drop
     */
    public record Context(
            NodeClock clock,
            RandomGenerator random,
            CommandDispatcher dispatcher,
            Consumer<PopExpired> expired) {}

    void pop(PopCommand command) {
        if (command.parameters().isOrdered()) {
            // Write queued acknowledgements first, because they determine which messages come next.
            writeAcknowledgements.run();
        }
        attempt(polls.newPoll(command));
    }

    /** Wakes the polls for a queue that has new messages or an expired ordered delivery. */
    void arrived(long queue) {
        if (polls.isEmpty()) {
            return;
        }
        TopicSettings topic = state.topic((int) (queue >>> Integer.SIZE));
        if (topic != null) {
            wake(polls.of(topic.name()));
        }
    }

    /**
     * Wakes the long polls that may be able to proceed after a POP delivery, an acknowledgement or
     * an offset reset was applied.
     */
    void changed(QueueKey key, boolean isReset) {
        if (attemptIds.containsKey(key)) {
            PopQueue queue = state.pops().find(key);
            if (queue == null || queue.deliveries().isEmpty()) {
                attemptIds.remove(key);
            }
        }
        TopicSettings topic =
                polls.isEmpty() ? null : state.topic((int) (key.queue() >>> Integer.SIZE));
        if (topic == null) {
            return;
        }
        for (PopLongPolls.Key pollKey : polls.of(topic.name())) {
            if ((isReset || pollKey.isOrdered()) && pollKey.group().equals(key.group())) {
                wake(List.of(pollKey));
            }
        }
    }

    /** Completes the polls that have timed out or are cancelled, without messages. */
    void expirePolls() {
        polls.expire(command -> command.completeEmpty(false));
    }

    /**
     * Refuses all waiting long polls, and releases the queues that POP requests have claimed for
     * reading. Called when this node stops being master.
     */
    void stop(Refusal refusal) {
        claims.clear();
        attemptIds.clear();
        woken.clear();
        polls.drain(command -> command.refused(refusal));
    }

    private void wake(Collection<PopLongPolls.Key> pollKeys) {
        boolean isScheduled = !woken.isEmpty();
        woken.addAll(pollKeys);
        if (!isScheduled && !woken.isEmpty()) {
            dispatcher.post(this::serveWoken, refusal -> {});
        }
    }

    private void serveWoken() {
        List<PopLongPolls.Key> pollKeys = List.copyOf(woken);
        woken.clear();
        for (PopLongPolls.Key pollKey : pollKeys) {
            PopLongPolls.Poll poll = polls.take(pollKey);
            while (poll != null && poll.command().isCancelled()) {
                poll.command().completeEmpty(false);
                poll = polls.take(pollKey);
            }
            if (poll != null) {
                PopLongPolls.Poll first = poll;
                dispatcher.post(() -> attempt(first), first.command());
            }
        }
    }

    private void attempt(PopLongPolls.Poll poll) {
        PopCommand command = poll.command();
        TopicSettings topic = state.topic(command.parameters().topic());
        if (topic == null) {
            command.refused(
                    new Refusal(
                            Reason.TOPIC_UNKNOWN,
                            "topic " + command.parameters().topic() + " does not exist"));
        } else if (pipeline.isFull()) {
            command.refused(busy("too many uncommitted writes"));
        } else {
            PopAttempt attempt =
                    new PopAttempt(poll, clock.monotonicNs(), sources(command.parameters(), topic));
            if (command.isNotification()) {
                notifyOrPark(attempt);
            } else {
                advance(attempt);
            }
        }
    }

    private void notifyOrPark(PopAttempt attempt) {
        if (attempt.sources().stream().allMatch(source -> range(attempt, source) == null)) {
            park(attempt);
        } else {
            attempt.poll().command().committed();
            wake(List.of(PopLongPolls.Key.of(attempt.poll().command())));
        }
    }

    private List<Source> sources(PopCommand.Parameters parameters, TopicSettings topic) {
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
            if (retryTopic != null && !parameters.isOrdered()) {
                retries.addAll(sources(parameters.group(), retryTopic, true));
            }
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

    private void advance(PopAttempt attempt) {
        for (Source source = attempt.next(); source != null; source = attempt.next()) {
            Range range = isClaimed(source.key()) ? null : range(attempt, source);
            if (range == null) {
                continue;
            }
            claims.put(source.key(), attempt);
            if (store.queue(source.key().queue()).isInMemory(range.from())) {
                attempt.read(store, range);
            } else {
                readAsync(attempt, range);
                return;
            }
        }
        finish(attempt);
    }

    private void readAsync(PopAttempt attempt, Range range) {
        PopCommand command = attempt.poll().command();
        boolean isSubmitted =
                command.submitRead(
                        () -> {
                            attempt.read(store, range);
                            dispatcher.post(() -> resumeAfterRead(attempt), command);
                        });
        if (!isSubmitted) {
            release(attempt);
            command.refused(busy("too many queued disk reads"));
        }
    }

    private void resumeAfterRead(PopAttempt attempt) {
        if (attempt.ranges().stream().allMatch(range -> claims.get(range.key()) == attempt)) {
            advance(attempt);
        } else {
            release(attempt);
            attempt.poll().command().refused(busy("the read timed out"));
        }
    }

    private boolean isClaimed(QueueKey key) {
        PopAttempt holder = claims.get(key);
        return holder != null && clock.monotonicNs() - holder.startNs() < CLAIM_TIMEOUT_NS;
    }

    private void release(PopAttempt attempt) {
        claims.values().removeIf(holder -> holder == attempt);
    }

    /**
     * Returns the range to read from a queue, or null if the queue has nothing for this consumer.
     */
    private @Nullable Range range(PopAttempt attempt, Source source) {
        QueueIndex queue = store.queue(source.key().queue());
        long next = queue.nextOffset();
        Long groupOffset = groupOffset(source.key());
        if (groupOffset == null && !startsAtFirstMessage(attempt, source, queue)) {
            return Range.empty(source, next);
        }
        long from = Math.max(groupOffset == null ? 0 : groupOffset, queue.minOffset());
        if (attempt.poll().command().parameters().isOrdered()) {
            PopQueue popQueue = state.pops().find(source.key());
            if (overlay.hasUnappliedPop(source.key())) {
                return null;
            }
            if (popQueue != null && !popQueue.deliveries().isEmpty()) {
                boolean isRepeat =
                        attempt.poll().command().attemptId().equals(attemptIds.get(source.key()));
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
            boolean isDead = !isRepeat && delivery.attempts() > retriesMax(source.key().group());
            if (isDead || delivery.receipt().offset() < min) {
                expired.accept(new PopExpired(delivery.receipt(), true, true));
                isBlocked = true;
            }
        }
        return isBlocked
                ? null
                : Range.ofRedeliveries(source, groupOffset(source.key()), unsettled, isRepeat);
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

    private boolean startsAtFirstMessage(PopAttempt attempt, Source source, QueueIndex queue) {
        if (source.isRetry() || attempt.poll().command().parameters().isFromFirst()) {
            return true;
        }
        // Return false for an empty queue, so that the caller records the queue's current end as
        // the start offset. Otherwise the group could miss the first messages, if they are too far
        // behind the log end by its next request (see YoungQueues).
        return queue.minOffset() < queue.nextOffset() && YoungQueues.isYoung(queue, store.status());
    }

    private boolean isAtLimit(QueueKey key) {
        PopQueue queue = state.pops().find(key);
        return state.pops().deliveryCount() >= DELIVERIES_MAX
                || (queue != null && queue.deliveries().size() >= QUEUE_DELIVERIES_MAX);
    }

    private void finish(PopAttempt attempt) {
        release(attempt);
        PopCommand command = attempt.poll().command();
        RuntimeException failure = attempt.failure();
        if (failure != null) {
            command.refused(new Refusal(Reason.INVALID, "reading failed: " + failure));
        } else if (attempt.isCongested()) {
            defer(attempt.poll());
        } else if (attempt.ranges().isEmpty()) {
            park(attempt);
        } else {
            write(attempt);
        }
    }

    /**
     * Retries a POP request once there is memory for its response. The messages stay available to
     * other consumers meanwhile.
     */
    private void defer(PopLongPolls.Poll poll) {
        PopCommand command = poll.command();
        if (!command.whenMemoryAvailable(() -> dispatcher.post(() -> attempt(poll), command))) {
            command.refused(busy("too many responses wait to be read"));
        }
        wake(List.of(PopLongPolls.Key.of(command)));
    }

    private void park(PopAttempt attempt) {
        if (attempt.isAtLimit() || !polls.park(attempt.poll())) {
            attempt.poll().command().completeEmpty(attempt.isAtLimit() || polls.isFull());
        }
    }

    private void write(PopAttempt attempt) {
        PopCommand command = attempt.poll().command();
        PopCommand.Parameters parameters = command.parameters();
        PopCodec.DeliveryAttributes attributes =
                new PopCodec.DeliveryAttributes(
                        parameters.group(),
                        Math.max(clock.wallMs(), attempt.popTimeMsMin()),
                        parameters.invisibleMs(),
                        parameters.isOrdered());
        List<PopCodec.Part> parts = attempt.parts();
        int length = PopCodec.deliveriesLengthMax(attributes, parts);
        boolean awaitsCommit = parameters.isOrdered() || !pipeline.mayRespondEarly();
        BatchBuilder batch = awaitsCommit ? pipeline.open(length) : pipeline.openLingering(length);
        if (!attempt.ranges().stream().allMatch(this::isOffsetUnchanged)) {
            // The start offset has changed since the read, because an earlier batch failed or the
            // offset was reset.
            command.refused(busy("the consumer group's offset was just reset: retry"));
            return;
        }
        long position = batch.nextPosition();
        PopCodec.putDeliveries(
                batch.beginEntry(EntryKind.POP_DELIVERY, EntryCodec.VERSION, length),
                attributes,
                parts);
        batch.endEntry();
        parts.forEach(part -> overlay.putPopNext(part.key(), part.next(), position));
        if (parameters.isOrdered()) {
            recordOrdered(attempt, attributes, batch);
        }
        command.setResult(attributes.popTimeMs(), remaining(attempt));
        if (attempt.messages() == 0) {
            park(attempt);
        } else if (awaitsCommit) {
            pipeline.complete(command);
        } else {
            // Respond before the commit. If the entry is lost, the messages are redelivered like
            // unacknowledged ones.
            parts.forEach(part -> deliver(attributes, part, position));
            command.committed();
        }
        if (command.remaining() > 0) {
            wake(List.of(PopLongPolls.Key.of(command)));
        }
    }

    private void recordOrdered(
            PopAttempt attempt, PopCodec.DeliveryAttributes attributes, BatchBuilder batch) {
        String id = attempt.poll().command().attemptId();
        for (PopCodec.Part part : attempt.parts()) {
            if (!part.offsets().isEmpty()) {
                attemptIds.compute(part.key(), (key, before) -> id.isEmpty() ? null : id);
            }
        }
        for (PopDelivery delivery : attempt.repeated()) {
            if (overlay.delivery(delivery.receipt()) != null) {
                PopWriter.putInvisible(
                        batch,
                        overlay,
                        delivery.renewed(attributes.popTimeMs(), attributes.invisibleMs(), false));
            }
        }
    }

    private void deliver(
            PopCodec.DeliveryAttributes attributes, PopCodec.Part part, long position) {
        for (long offset : part.offsets()) {
            PopDelivery delivery = PopDelivery.of(part.key(), offset, 1, attributes);
            overlay.putDelivery(delivery.receipt(), delivery, position);
        }
    }

    private boolean isOffsetUnchanged(Range range) {
        return Objects.equals(range.groupOffset(), groupOffset(range.key()));
    }

    private long remaining(PopAttempt attempt) {
        long remaining = 0;
        for (Source source : attempt.sources()) {
            QueueIndex queue = store.queue(source.key().queue());
            Long groupOffset = groupOffset(source.key());
            long from = Math.max(groupOffset == null ? 0 : groupOffset, queue.minOffset());
            remaining += Math.max(0, queue.nextOffset() - from - queue.holesFrom(from));
        }
        return remaining;
    }

    private static Refusal busy(String text) {
        return new Refusal(Reason.BUSY, text);
    }
}
