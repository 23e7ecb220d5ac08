package io.waystation.client;

import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.SubscriptionData;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** A {@link PollingConsumer}'s position in one queue. Guarded by its {@link QueueCursors}. */
@SuppressWarnings("FutureReturnValueIgnored")
final class QueueCursor {
    private static final long UNKNOWN = -1;
    private static final Logger LOG = LoggerFactory.getLogger(Consumer.class);
    private static final long LONG_POLL_MS = 15_000;

    /** The minimum interval of pulls that fail or return nothing, to avoid a busy loop. */
    private static final long EMPTY_PULL_INTERVAL_MS = 100;

    private final ClientCore core;
    private final ConsumerOptions options;
    private final QueueCalls calls;
    final MessageQueue queue;
    final SubscriptionData subscription;

    /** The offset from which the next poll returns messages. */
    private long position = UNKNOWN;

    /**
     * The position when the application last showed that it has processed what it polled. Only this
     * offset is committed.
     */
    private long processed = UNKNOWN;

    /** The offset of {@link #lastCommit}. */
    private long committed = UNKNOWN;

    private CompletableFuture<Void> lastCommit = CompletableFuture.completedFuture(null);
    boolean isPaused;

    /** False until the assignment listener has had the opportunity to seek. */
    boolean isActive;

    /** The pull from {@link #position}, in flight or complete. */
    private @Nullable CompletableFuture<PullResult> pull;

    /** The earliest time of the next pull. */
    private long pullAtNs = System.nanoTime();

    QueueCursor(
            ClientCore core,
            ConsumerOptions options,
            MessageQueue queue,
            SubscriptionData subscription) {
        this.core = core;
        this.options = options;
        calls = new QueueCalls(core, !options.isBroadcasting());
        this.queue = queue;
        this.subscription = subscription;
    }

    boolean hasPosition() {
        return position != UNKNOWN;
    }

    /** Sets an offset from which the group continues even if the application polls nothing. */
    void start(long offset, boolean isCommitted) {
        seek(offset);
        processed = offset;
        committed = isCommitted ? offset : UNKNOWN;
    }

    void seek(long offset) {
        moveTo(offset);
        pull = null;
    }

    private void moveTo(long offset) {
        if (offset < position) {
            // The messages from here on must be processed again. The broker's offset may have moved
            // back too, so the same offset may need another commit.
            processed = Math.min(processed, offset);
            committed = UNKNOWN;
        }
        position = offset;
    }

    void markProcessed() {
        processed = position;
    }

    /**
     * Returns the messages of a queue's completed pull, and starts the next pull. Does not block.
     */
    List<ReceivedMessage> take(Runnable onPulled) {
        CompletableFuture<PullResult> last = pull;
        List<ReceivedMessage> messages = Collections.emptyList();
        if (!isActive || isPaused || !hasPosition() || (last != null && !last.isDone())) {
            return messages;
        }
        if (last != null) {
            pull = null;
            messages = advance(last);
        }
        if (!messages.isEmpty() || pullAtNs - System.nanoTime() <= 0) {
            pullAtNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(EMPTY_PULL_INTERVAL_MS);
            pull =
                    calls.pull(
                            options.group(),
                            queue,
                            position,
                            subscription,
                            new QueueCalls.PullLimits(options.pullMessages(), options.pullBytes()),
                            LONG_POLL_MS);
            pull.whenComplete((result, failure) -> core.callback(onPulled));
        }
        return messages;
    }

    private List<ReceivedMessage> advance(CompletableFuture<PullResult> completed) {
        PullResult result;
        try {
            result = completed.join();
        } catch (CompletionException e) {
            WaystationException failure = Failures.of(e);
            if (failure.failure() == Failure.REFUSED) {
                throw failure;
            }
            LOG.debug("pull of {} failed", queue, failure);
            core.routes().refreshAfterFailure(queue.topic());
            return Collections.emptyList();
        }
        // If the end offset has moved backwards, the topic was recreated.
        boolean isRecreated = result.offsetMoved() && result.maxOffset() < position;
        moveTo(isRecreated ? result.minOffset() : result.nextOffset());
        if (result.offsetMoved()) {
            LOG.warn("{} continues at {}: its offset was out of range", queue, position);
        }
        return result.messages();
    }

    /** Starts to commit the processed offset, unless that commit has succeeded or is in flight. */
    CompletableFuture<Void> commit() {
        boolean isNeeded = processed != committed || lastCommit.isCompletedExceptionally();
        if (isNeeded && processed != UNKNOWN && !options.isBroadcasting()) {
            committed = processed;
            lastCommit = calls.commit(options.group(), queue, processed);
            lastCommit.exceptionally(failure -> {
                core.routes().refreshAfterFailure(queue.topic());
                return null;
            });
        }
        return lastCommit;
    }
}
