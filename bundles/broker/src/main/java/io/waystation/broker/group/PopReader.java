package io.waystation.broker.group;

import io.waystation.broker.group.PopAttempt.Range;
import io.waystation.broker.group.PopAttempt.Source;
import io.waystation.broker.group.Refusal.Reason;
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
 * Gives messages out by POP: decides which, reads them, writes that they are given, and answers
 * when that is committed. While a queue is read for one consumer, others of its group pass it by.
 * For the executor.
 */
final class PopReader {
    /** Messages that a group may have unsettled in a queue; what is under way comes on top. */
    static final int QUEUE_DELIVERIES_MAX = 20_000;

    /** Messages that all groups may have unsettled; what is under way comes on top. */
    static final int DELIVERIES_MAX = 200_000;

    /** One time in so many, messages that come back go first; else last. */
    private static final int RETRY_FIRST_ONE_IN = 5;

    /** Who reads for longer than this has got lost, and its queues are free again. */
    private static final long CLAIM_NS = TimeUnit.MINUTES.toNanos(1);

    private final GroupState state;
    private final GroupStore store;
    private final Overlay overlay;
    private final BatchPipeline pipeline;
    private final NodeClock clock;
    private final RandomGenerator random;
    private final Posts posts;
    private final Consumer<PopExpired> expired;
    private final Runnable acknowledgements;
    private final PopPolls polls;
    private final Map<QueueKey, PopAttempt> claims = new HashMap<>();
    private final Set<PopPolls.Kind> woken = new LinkedHashSet<>();

    /** The attempt id of the last ordered delivery from each queue that has open deliveries. */
    private final Map<QueueKey, String> attemptIds = new HashMap<>();

    /**
     * @param acknowledgements writes those that have come
     */
    PopReader(
            GroupState state,
            GroupStore store,
            Overlay overlay,
            BatchPipeline pipeline,
            Surroundings around,
            Runnable acknowledgements) {
        this.state = state;
        this.store = store;
        this.overlay = overlay;
        this.pipeline = pipeline;
        this.clock = around.clock;
        this.random = around.random;
        this.posts = around.posts;
        this.expired = around.expired;
        this.acknowledgements = acknowledgements;
        this.polls = new PopPolls(clock);
    }

    /**
     * What is not the group's own.
     *
     * @param expired told of deliveries that do not go on in their queue
     */
    record Surroundings(
            NodeClock clock, RandomGenerator random, Posts posts, Consumer<PopExpired> expired) {}

    void pop(PopCommand command) {
        if (command.wanted().isOrdered()) {
            // What comes next depends on them.
            acknowledgements.run();
        }
        attempt(polls.begin(command));
    }

    /** A queue has messages, or room for deliveries, that it did not have before. */
    void arrived(long queue) {
        if (polls.isEmpty()) {
            return;
        }
        TopicSettings topic = state.topic((int) (queue >>> Integer.SIZE));
        if (topic != null) {
            wake(polls.of(topic.name()));
        }
    }

    /** Wakes the polls that an applied delivery, acknowledgement or reset may have unblocked. */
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
        for (PopPolls.Kind kind : polls.of(topic.name())) {
            if ((isReset || kind.isOrdered()) && kind.group().equals(key.group())) {
                wake(List.of(kind));
            }
        }
    }

    /** Answers those who have waited long enough. */
    void expirePolls() {
        polls.expire(command -> command.nothing(false));
    }

    /** Mastership ends. */
    void stop(Refusal refusal) {
        claims.clear();
        attemptIds.clear();
        woken.clear();
        polls.drain(command -> command.refused(refusal));
    }

    private void wake(Collection<PopPolls.Kind> kinds) {
        boolean isUnderWay = !woken.isEmpty();
        woken.addAll(kinds);
        if (!isUnderWay && !woken.isEmpty()) {
            posts.post(this::serveWoken, refusal -> {});
        }
    }

    private void serveWoken() {
        List<PopPolls.Kind> kinds = List.copyOf(woken);
        woken.clear();
        for (PopPolls.Kind kind : kinds) {
            PopPolls.Poll poll = polls.take(kind);
            while (poll != null && poll.command().isGone()) {
                poll.command().nothing(false);
                poll = polls.take(kind);
            }
            if (poll != null) {
                PopPolls.Poll first = poll;
                posts.post(() -> attempt(first), first.command()::refused);
            }
        }
    }

    // --- one attempt

    private void attempt(PopPolls.Poll poll) {
        PopCommand command = poll.command();
        TopicSettings topic = state.topic(command.wanted().topic());
        if (topic == null) {
            command.refused(
                    new Refusal(
                            Reason.TOPIC_UNKNOWN,
                            "topic " + command.wanted().topic() + " does not exist"));
        } else if (pipeline.isFull()) {
            command.refused(busy("too many uncommitted writes"));
        } else {
            PopAttempt attempt =
                    new PopAttempt(poll, clock.monotonicNs(), sources(command.wanted(), topic));
            if (command.isNotification()) {
                notifyOrHold(attempt);
            } else {
                advance(attempt);
            }
        }
    }

    private void notifyOrHold(PopAttempt attempt) {
        if (attempt.sources().stream().allMatch(source -> range(attempt, source) == null)) {
            hold(attempt);
        } else {
            attempt.poll().command().committed();
            wake(List.of(PopPolls.Kind.of(attempt.poll().command())));
        }
    }

    private List<Source> sources(PopCommand.Wanted wanted, TopicSettings topic) {
        List<Source> own = sources(wanted.group(), topic, false);
        if (wanted.queueId() != PopCommand.ANY_QUEUE) {
            own.removeIf(source -> source.queueId() != wanted.queueId());
        }
        List<Source> retries = new ArrayList<>();
        for (String name :
                List.of(
                        wanted.retryTopic(),
                        Names.popRetryTopicV2(wanted.group(), wanted.topic()))) {
            TopicSettings retryTopic = state.topic(name);
            if (retryTopic != null && !wanted.isOrdered()) {
                retries.addAll(sources(wanted.group(), retryTopic, true));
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

    /** All queues of a topic, each the first one as often as another. */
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
                readElsewhere(attempt, range);
                return;
            }
        }
        finish(attempt);
    }

    private void readElsewhere(PopAttempt attempt, Range range) {
        PopCommand command = attempt.poll().command();
        boolean isTaken =
                command.read(
                        () -> {
                            attempt.read(store, range);
                            posts.post(() -> goOn(attempt), command::refused);
                        });
        if (!isTaken) {
            release(attempt);
            command.refused(busy("too many queued disk reads"));
        }
    }

    private void goOn(PopAttempt attempt) {
        if (attempt.ranges().stream().allMatch(range -> claims.get(range.key()) == attempt)) {
            advance(attempt);
        } else {
            release(attempt);
            attempt.poll().command().refused(busy("the read timed out"));
        }
    }

    private boolean isClaimed(QueueKey key) {
        PopAttempt holder = claims.get(key);
        return holder != null && clock.monotonicNs() - holder.beganNs() < CLAIM_NS;
    }

    private void release(PopAttempt attempt) {
        claims.values().removeIf(holder -> holder == attempt);
    }

    // --- which messages

    /** What is to be read of a queue; null when there is nothing for this consumer. */
    private @Nullable Range range(PopAttempt attempt, Source source) {
        QueueIndex queue = store.queue(source.key().queue());
        long next = queue.nextOffset();
        Long known = known(source.key());
        if (known == null && !beginsWithFirst(attempt, source, queue)) {
            return Range.none(source, next);
        }
        long from = Math.max(known == null ? 0 : known, queue.minOffset());
        if (attempt.poll().command().wanted().isOrdered()) {
            PopQueue given = state.pops().find(source.key());
            if (overlay.isPopAhead(source.key())) {
                return null;
            }
            if (given != null && !given.deliveries().isEmpty()) {
                boolean isRepeat =
                        attempt.poll().command().attemptId().equals(attemptIds.get(source.key()));
                return again(source, List.copyOf(given.deliveries()), queue.minOffset(), isRepeat);
            }
        }
        if (from >= next) {
            return null;
        }
        if (isAtBound(source.key())) {
            attempt.atBound();
            return null;
        }
        return Range.ahead(source, known, from, next);
    }

    /** In ordered POP: what is unsettled is given again before anything else, when it is over. */
    private @Nullable Range again(
            Source source, List<PopDelivery> unsettled, long min, boolean isRepeat) {
        boolean isBlocked = false;
        for (PopDelivery delivery : unsettled) {
            if (overlay.isDeliveryAhead(delivery.receipt())
                    || (!isRepeat && !state.pops().schedule().isOver(delivery))) {
                return null;
            }
            boolean isDead = !isRepeat && delivery.attempts() > retriesMax(source.key().group());
            if (isDead || delivery.receipt().offset() < min) {
                expired.accept(new PopExpired(delivery.receipt(), true, true));
                isBlocked = true;
            }
        }
        return isBlocked ? null : Range.again(source, known(source.key()), unsettled, isRepeat);
    }

    private int retriesMax(String group) {
        ConsumerGroupSettings settings = overlay.group(group);
        return (settings == null ? ConsumerGroupSettings.defaults(group) : settings).retriesMax();
    }

    /** Where the group goes on in a queue; null when it was never there. */
    private @Nullable Long known(QueueKey key) {
        Long next = overlay.popNext(key);
        return next == null ? overlay.offset(key) : next;
    }

    private boolean beginsWithFirst(PopAttempt attempt, Source source, QueueIndex queue) {
        if (source.isRetry() || attempt.poll().command().wanted().isFromFirst()) {
            return true;
        }
        // The start in an empty queue is recorded now: the queue may be old at the next request.
        return queue.minOffset() < queue.nextOffset() && YoungQueues.isYoung(queue, store.status());
    }

    private boolean isAtBound(QueueKey key) {
        PopQueue queue = state.pops().find(key);
        return state.pops().deliveryCount() >= DELIVERIES_MAX
                || (queue != null && queue.deliveries().size() >= QUEUE_DELIVERIES_MAX);
    }

    // --- the end of an attempt

    private void finish(PopAttempt attempt) {
        release(attempt);
        PopCommand command = attempt.poll().command();
        RuntimeException failure = attempt.failure();
        if (failure != null) {
            command.refused(new Refusal(Reason.INVALID, "reading failed: " + failure));
        } else if (attempt.isCongested()) {
            defer(attempt.poll());
        } else if (attempt.ranges().isEmpty()) {
            hold(attempt);
        } else {
            write(attempt);
        }
    }

    /** The messages stay available to other consumers while this one waits for memory. */
    private void defer(PopPolls.Poll poll) {
        PopCommand command = poll.command();
        if (!command.whenRoom(() -> posts.post(() -> attempt(poll), command::refused))) {
            command.refused(busy("too many responses wait to be read"));
        }
        wake(List.of(PopPolls.Kind.of(command)));
    }

    private void hold(PopAttempt attempt) {
        if (attempt.isAtBound() || !polls.hold(attempt.poll())) {
            attempt.poll().command().nothing(attempt.isAtBound() || polls.isFull());
        }
    }

    private void write(PopAttempt attempt) {
        PopCommand command = attempt.poll().command();
        PopCommand.Wanted wanted = command.wanted();
        PopCodec.Terms terms =
                new PopCodec.Terms(
                        wanted.group(),
                        Math.max(clock.wallMs(), attempt.popTimeMsMin()),
                        wanted.invisibleMs(),
                        wanted.isOrdered());
        List<PopCodec.Part> parts = attempt.parts();
        int length = PopCodec.deliveriesLengthMax(terms, parts);
        boolean awaitsCommit = wanted.isOrdered() || !pipeline.isTaking();
        BatchBuilder batch = awaitsCommit ? pipeline.open(length) : pipeline.openAtLeisure(length);
        if (!attempt.ranges().stream().allMatch(this::isAsItWas)) {
            // A batch that others wrote has failed, or the group was sent elsewhere meanwhile.
            command.refused(busy("the consumer group's offset was just reset: retry"));
            return;
        }
        long position = batch.nextPosition();
        PopCodec.putDeliveries(
                batch.beginEntry(EntryKind.POP_DELIVERY, EntryCodec.VERSION, length), terms, parts);
        batch.endEntry();
        parts.forEach(part -> overlay.putPopNext(part.key(), part.next(), position));
        if (wanted.isOrdered()) {
            recordOrdered(attempt, terms, batch);
        }
        command.given(terms.popTimeMs(), remaining(attempt));
        if (attempt.messages() == 0) {
            hold(attempt);
        } else if (awaitsCommit) {
            pipeline.complete(command);
        } else {
            // Should the entry be lost, they are given out again, as those nobody acknowledges.
            parts.forEach(part -> deliver(terms, part, position));
            command.committed();
        }
        if (command.remaining() > 0) {
            wake(List.of(PopPolls.Kind.of(command)));
        }
    }

    private void recordOrdered(PopAttempt attempt, PopCodec.Terms terms, BatchBuilder batch) {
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
                        delivery.again(terms.popTimeMs(), terms.invisibleMs(), false));
            }
        }
    }

    private void deliver(PopCodec.Terms terms, PopCodec.Part part, long position) {
        for (long offset : part.offsets()) {
            PopDelivery delivery = PopDelivery.of(part.key(), offset, 1, terms);
            overlay.putDelivery(delivery.receipt(), delivery, position);
        }
    }

    private boolean isAsItWas(Range range) {
        return Objects.equals(range.known(), known(range.key()));
    }

    private long remaining(PopAttempt attempt) {
        long remaining = 0;
        for (Source source : attempt.sources()) {
            QueueIndex queue = store.queue(source.key().queue());
            Long known = known(source.key());
            long from = Math.max(known == null ? 0 : known, queue.minOffset());
            remaining += Math.max(0, queue.nextOffset() - from - queue.holesFrom(from));
        }
        return remaining;
    }

    private static Refusal busy(String text) {
        return new Refusal(Reason.BUSY, text);
    }
}
