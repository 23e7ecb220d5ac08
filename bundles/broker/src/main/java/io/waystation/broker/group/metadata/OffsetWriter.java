package io.waystation.broker.group.metadata;

import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.batch.BatchedOffsets;
import io.waystation.broker.group.command.CommandDispatcher;
import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.format.QueueKey;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.state.Overlay;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.BatchRecord;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntToLongFunction;

/**
 * Commits consumer offsets by adding those that changed to the open batch. Confined to the group's
 * executor, except for the {@link OffsetCommands}.
 */
public final class OffsetWriter implements OffsetCommands {
    private static final long NONE = -1;

    /** Batching delay for asynchronous offset commits. */
    private static final long BATCH_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Overlay overlay;
    private final BatchPipeline pipeline;
    private final BatchedOffsets batched;
    private final StateLimits limits;
    private final Newcomers newcomers;
    private final SerialExecutor executor;
    private final CommandDispatcher dispatcher;

    /**
     * The latest asynchronous offset of each consumer group and queue that is not in a batch yet.
     */
    private final Map<QueueKey, Long> asyncOffsets = new ConcurrentHashMap<>();

    /** True while a call to {@link #flushAsyncOffsets} is scheduled. */
    private final AtomicBoolean isFlushScheduled = new AtomicBoolean();

    public OffsetWriter(
            Overlay overlay,
            BatchPipeline pipeline,
            BatchedOffsets batched,
            StateLimits limits,
            Newcomers newcomers,
            SerialExecutor executor,
            CommandDispatcher dispatcher) {
        this.overlay = overlay;
        this.pipeline = pipeline;
        this.batched = batched;
        this.limits = limits;
        this.newcomers = newcomers;
        this.executor = executor;
        this.dispatcher = dispatcher;
    }

    public Newcomers newcomers() {
        return newcomers;
    }

    @Override
    public void updateOffsets(
            String group, long[] queues, long[] toOffsets, Completion completion) {
        dispatcher.post(() -> update(group, queues, toOffsets, completion), completion);
    }

    void update(String group, long[] queues, long[] offsets, Completion completion) {
        flushAsyncOffsets();
        for (long queue : queues) {
            Refusal refusal = checkLimit(new QueueKey(group, queue));
            if (refusal != null) {
                completion.refused(refusal);
                return;
            }
        }
        boolean isChanged = false;
        boolean resetsPop = false;
        for (int i = 0; i < queues.length; i++) {
            resetsPop |= overlay.popNext(new QueueKey(group, queues[i])) != null;
            isChanged |= commit(group, queues[i], offsets[i]);
        }
        if (isChanged) {
            pipeline.complete(completion);
        } else {
            pipeline.completeAfterCommit(completion);
        }
        if (resetsPop) {
            // Seal the batch, so that later POP deliveries go into the next one. An offset commit
            // discards the queue's open POP deliveries, and offsets are written at the end of a
            // batch. A delivery added to this batch later would therefore be discarded too.
            pipeline.seal();
        }
    }

    /**
     * Commits an offset asynchronously, after a short batching delay. Consumers send an offset with
     * every pull, and waking the group's thread and fsyncing the log for each would cost more than
     * the pull itself. Thread-safe.
     */
    @Override
    public void updateOffsetAsync(String group, long queue, long offset) {
        asyncOffsets.put(new QueueKey(group, queue), offset);
        if (!isFlushScheduled.getAndSet(true)) {
            executor.schedule(
                    BATCH_DELAY_NS,
                    () -> {
                        isFlushScheduled.set(false);
                        dispatcher.post(this::flushAsyncOffsets, refusal -> asyncOffsets.clear());
                    });
        }
    }

    /**
     * Adds the buffered asynchronous offsets to the open batch. Call it before any other offset
     * change, so that an older offset cannot overwrite a newer one.
     */
    private void flushAsyncOffsets() {
        asyncOffsets.forEach((key, offset) -> {
            if (asyncOffsets.remove(key, offset) && checkLimit(key) == null) {
                commit(key.group(), key.queue(), offset);
            }
        });
    }

    /**
     * Sets the offsets of a topic's consumer groups to the beginning of each added or removed read
     * queue in which they have none. A group would otherwise start at the end of an added queue,
     * and miss the messages sent before it discovers the queue. In a removed queue, the offset
     * records that the group has a backlog there.
     */
    void startInChangedQueues(TopicSettings topic, int readQueues) {
        flushAsyncOffsets();
        Set<String> groups = overlay.consumerGroups(topic);
        groups.addAll(batched.groups());
        groups.removeIf(group -> !isReader(group, topic));
        int end = Math.max(topic.readQueues(), readQueues);
        for (String group : groups) {
            for (int id = Math.min(topic.readQueues(), readQueues); id < end; id++) {
                long queue = topic.queue(id);
                if (!hasOffset(group, queue)) {
                    putIfChanged(group, queue, overlay.minOffset(queue));
                }
            }
        }
    }

    /**
     * Makes a consumer group a reader of a topic, unless it is one already.
     *
     * @param startOf returns the offset for a queue id
     * @return whether offsets were written
     */
    public boolean start(String group, TopicSettings topic, IntToLongFunction startOf) {
        if (!mayStart(group, topic)) {
            return false;
        }
        for (int id = 0; id < topic.readQueues(); id++) {
            putIfChanged(group, topic.queue(id), startOf.applyAsLong(id));
        }
        // Offsets are written at the end of a batch, and would discard a later POP delivery in it.
        pipeline.seal();
        return true;
    }

    /**
     * Like {@link #start}, for a reader of another broker group, with the starts that it has
     * {@linkplain Newcomers chosen} here.
     */
    public boolean startAsChosen(String group, TopicSettings topic) {
        newcomers.announced(group, topic);
        return mayStart(group, topic) && putChosenStarts(group, topic.queue(0));
    }

    /** Writes the starts that a consumer group has chosen, if it is a reader of the topic. */
    public void recordStarts(String group, TopicSettings topic) {
        flushAsyncOffsets();
        if (isReader(group, topic)) {
            putChosenStarts(group, topic.queue(0));
        }
    }

    private boolean mayStart(String group, TopicSettings topic) {
        flushAsyncOffsets();
        TopicSettings current = overlay.topic(topic.name());
        return current != null
                && current.number() == topic.number()
                && !isReader(group, topic)
                && limits.checkNewOffset() == null;
    }

    /** A group's first commit in a topic also records where it has started in the other queues. */
    private boolean commit(String group, long queue, long offset) {
        boolean isChanged = putIfChanged(group, queue, offset);
        return putChosenStarts(group, queue) || isChanged;
    }

    private boolean putChosenStarts(String group, long queueOfTopic) {
        boolean isChanged = false;
        for (Map.Entry<Long, Long> start : newcomers.take(group, queueOfTopic).entrySet()) {
            if (!hasOffset(group, start.getKey()) && limits.checkNewOffset() == null) {
                isChanged |= putIfChanged(group, start.getKey(), start.getValue());
            }
        }
        return isChanged;
    }

    private boolean isReader(String group, TopicSettings topic) {
        return topic.anyQueue(queue -> hasOffset(group, queue));
    }

    /** Returns whether a consumer group has an offset in a queue, including uncommitted changes. */
    private boolean hasOffset(String group, long queue) {
        Long changed = batched.get(group, queue);
        if (changed != null) {
            return changed != NONE;
        }
        QueueKey key = new QueueKey(group, queue);
        return overlay.offset(key) != null || overlay.popNext(key) != null;
    }

    /** Returns an offset, including uncommitted changes, or -1 if there is none. */
    public long current(QueueKey key) {
        Long changed = batched.get(key.group(), key.queue());
        return changed != null ? changed : Objects.requireNonNullElse(overlay.offset(key), NONE);
    }

    /**
     * Writes an offset to the open batch at once, so that it commits with the entries before it.
     */
    public void write(BatchBuilder batch, QueueKey key, long offset) {
        asyncOffsets.remove(key);
        batched.put(key.group(), key.queue(), offset);
        batched.write(batch, overlay);
    }

    /** Deletes a consumer group's offsets in all queues. */
    void deleteAll(String group) {
        newcomers.deleted(group);
        flushAsyncOffsets();
        Set<Long> queues = overlay.queuesWithOffset(group);
        queues.addAll(batched.queues(group));
        for (long queue : queues) {
            putIfChanged(group, queue, NONE);
        }
    }

    private @Nullable Refusal checkLimit(QueueKey key) {
        return overlay.offset(key) == null ? limits.checkNewOffset() : null;
    }

    /**
     * Adds an offset to the open batch if it differs from the current one, and returns whether it
     * did. An offset beyond the queue's end is stored as that end, because it would otherwise mark
     * future messages as consumed.
     */
    private boolean putIfChanged(String group, long queue, long requested) {
        long offset = Math.min(requested, overlay.nextOffset(queue));
        if (isUnchanged(group, queue, offset)) {
            return false;
        }
        pipeline.open(BatchRecord.ENTRY_HEADER_LENGTH + group.length() * 3 + 32);
        batched.put(group, queue, offset);
        return true;
    }

    private boolean isUnchanged(String group, long queue, long offset) {
        Long changed = batched.get(group, queue);
        if (changed != null) {
            return changed == offset;
        }
        // An offset also counts as changed if it differs from the next offset that POP would
        // deliver. Writing it discards the open POP deliveries, which makes their messages
        // available again.
        QueueKey key = new QueueKey(group, queue);
        Long popNext = overlay.popNext(key);
        return overlay.isSameOffset(key, offset) && (popNext == null || popNext == offset);
    }
}
