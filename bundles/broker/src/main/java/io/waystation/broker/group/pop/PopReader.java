package io.waystation.broker.group.pop;

import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.command.CommandDispatcher;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Refusal.Reason;
import io.waystation.broker.group.format.QueueKey;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.pop.PopAttempt.Range;
import io.waystation.broker.group.pop.PopAttempt.Source;
import io.waystation.broker.group.readers.StartOffsets;
import io.waystation.broker.group.state.GroupState;
import io.waystation.broker.group.state.Overlay;
import io.waystation.internal.store.GroupStore;
import io.waystation.spi.env.NodeClock;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Serves POP requests: reads the {@linkplain PopRanges selected} messages, has their delivery
 * {@linkplain PopDeliveryWriter written} and completes the request, or keeps it as a long poll.
 * {@link PopCommand} describes when the response waits for the commit. While a queue is being read
 * for one consumer, other consumers of the same group skip it. Confined to the group's executor.
 */
public final class PopReader {
    /**
     * Maximum time for which a POP request has exclusive use of the queues that it is reading.
     * After that, its read is considered lost and other requests may claim the queues.
     */
    private static final long CLAIM_TIMEOUT_NS = TimeUnit.MINUTES.toNanos(1);

    private final GroupState state;
    private final GroupStore store;
    private final BatchPipeline pipeline;
    private final NodeClock clock;
    private final CommandDispatcher dispatcher;
    private final Runnable writeAcknowledgements;
    private final PopLongPolls polls;
    private final PopRanges ranges;
    private final PopDeliveryWriter deliveries;
    private final Map<QueueKey, PopAttempt> claims = new HashMap<>();
    private final Set<PopLongPolls.Key> woken = new LinkedHashSet<>();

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
        this.pipeline = pipeline;
        this.clock = context.clock;
        this.dispatcher = context.dispatcher;
        this.writeAcknowledgements = writeAcknowledgements;
        this.polls = new PopLongPolls(clock);
        this.ranges = new PopRanges(state, store, overlay, context);
        this.deliveries = new PopDeliveryWriter(overlay, pipeline, clock, ranges);
    }

    /**
     * The services that POP handling uses: a clock, a source of randomness, the command dispatcher
     * and an expiry callback.
     *
     * @param expired called for each expired delivery whose message the host must move to a retry
     *     or dead-letter topic, or drop
     * @param isEverySiteAtLevel7 whether filters may be stored; thread-safe
     */
    public record Context(
            NodeClock clock,
            RandomGenerator random,
            CommandDispatcher dispatcher,
            StartOffsets starts,
            Consumer<PopExpired> expired,
            BooleanSupplier isEverySiteAtLevel7) {}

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
        ranges.forgetAttemptIfSettled(key);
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

    int waitingPolls() {
        return polls.count();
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
        ranges.forgetAttempts();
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
            ranges.start(command, topic);
            PopAttempt attempt =
                    new PopAttempt(
                            poll, clock.monotonicNs(), ranges.sources(command.parameters(), topic));
            if (command.isNotification()) {
                notifyOrPark(attempt);
            } else {
                advance(attempt);
            }
        }
    }

    private void notifyOrPark(PopAttempt attempt) {
        if (attempt.sources().stream().allMatch(source -> ranges.range(attempt, source) == null)) {
            park(attempt);
        } else {
            attempt.poll().command().committed();
            wake(List.of(PopLongPolls.Key.of(attempt.poll().command())));
        }
    }

    private void advance(PopAttempt attempt) {
        for (Source source = attempt.next(); source != null; source = attempt.next()) {
            Range range = isClaimed(source.key()) ? null : ranges.range(attempt, source);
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
                command.submitRead(() -> {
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
        if (attempt.isBlocked()) {
            // If this poll stayed, it could take the wake-ups that the other member needs.
            attempt.poll().command().completeBlocked();
            wake(List.of(PopLongPolls.Key.of(attempt.poll().command())));
        } else if (attempt.isAtLimit() || !polls.park(attempt.poll())) {
            attempt.poll().command().completeEmpty(attempt.isAtLimit() || polls.isFull());
        }
    }

    private void write(PopAttempt attempt) {
        PopCommand command = attempt.poll().command();
        switch (deliveries.write(attempt)) {
            case OFFSET_CHANGED -> {
                command.refused(busy("the consumer group's offset was just reset: retry"));
                return;
            }
            case EMPTY -> park(attempt);
            case AWAITS_COMMIT -> pipeline.complete(command);
            case DELIVERED -> command.committed();
        }
        if (command.remaining() > 0) {
            wake(List.of(PopLongPolls.Key.of(command)));
        }
    }

    private static Refusal busy(String text) {
        return new Refusal(Reason.BUSY, text);
    }
}
