package io.waystation.broker.group;

import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.log.BatchRecord;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/**
 * Takes consumer offsets: what changed goes into the open batch. For the executor, but for {@link
 * #note}.
 */
final class OffsetWriter {
    private static final long NONE = -1;

    /** So long are offsets gathered that nobody waits for. */
    private static final long LEISURE_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Overlay overlay;
    private final BatchPipeline pipeline;
    private final OpenOffsets open;
    private final StateLimits limits;
    private final SerialExecutor executor;
    private final Posts posts;

    /** The last of each queue that was noted and not taken yet. */
    private final Map<QueueKey, Long> noted = new ConcurrentHashMap<>();

    /** Whether {@link #takeNoted} will run. */
    private final AtomicBoolean isTakingDue = new AtomicBoolean();

    OffsetWriter(
            Overlay overlay,
            BatchPipeline pipeline,
            OpenOffsets open,
            StateLimits limits,
            SerialExecutor executor,
            Posts posts) {
        this.overlay = overlay;
        this.pipeline = pipeline;
        this.open = open;
        this.limits = limits;
        this.executor = executor;
        this.posts = posts;
    }

    void update(String group, long[] queues, long[] offsets, Completion completion) {
        takeNoted();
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
            isChanged |= take(group, queues[i], offsets[i]);
        }
        if (isChanged) {
            pipeline.complete(completion);
        } else {
            pipeline.completeLater(completion);
        }
        if (resetsPop) {
            // Offsets are written last in a batch, and would reset a POP delivery that joined it.
            pipeline.seal();
        }
    }

    /**
     * Takes an offset that nobody waits for, a little later: a consumer tells one with each pull,
     * and to wake the group's thread and to force the log for each costs more than the pull. Any
     * thread.
     */
    void note(String group, long queue, long offset) {
        noted.put(new QueueKey(group, queue), offset);
        if (!isTakingDue.getAndSet(true)) {
            executor.schedule(
                    LEISURE_NS,
                    () -> {
                        isTakingDue.set(false);
                        posts.post(this::takeNoted, refusal -> noted.clear());
                    });
        }
    }

    /** Before anything that is decided after them. */
    private void takeNoted() {
        noted.forEach(
                (key, offset) -> {
                    if (noted.remove(key, offset) && checkLimit(key) == null) {
                        take(key.group(), key.queue(), offset);
                    }
                });
    }

    /**
     * Starts the consumer groups of a topic at the beginning of the queues that are added to it.
     * Without an offset they would start at the end, and skip what arrives before they notice.
     */
    void startInAddedQueues(TopicSettings topic, int readQueues) {
        takeNoted();
        Set<String> groups = overlay.consumerGroups(topic);
        groups.addAll(open.groups());
        groups.removeIf(
                group ->
                        IntStream.range(0, TopicSettings.QUEUES_MAX)
                                .noneMatch(id -> hasOffset(group, topic.queue(id))));
        for (String group : groups) {
            for (int id = topic.readQueues(); id < readQueues; id++) {
                long queue = topic.queue(id);
                if (!hasOffset(group, queue)) {
                    take(group, queue, overlay.minOffset(queue));
                }
            }
        }
    }

    /** Includes changes that are not committed yet. */
    private boolean hasOffset(String group, long queue) {
        Long changed = open.get(group, queue);
        if (changed != null) {
            return changed != NONE;
        }
        QueueKey key = new QueueKey(group, queue);
        return overlay.offset(key) != null || overlay.popNext(key) != null;
    }

    /** Forgets where a consumer group is, everywhere. */
    void forget(String group) {
        takeNoted();
        Set<Long> queues = overlay.queuesWithOffset(group);
        queues.addAll(open.queues(group));
        for (long queue : queues) {
            take(group, queue, NONE);
        }
    }

    private @Nullable Refusal checkLimit(QueueKey key) {
        return overlay.offset(key) == null ? limits.checkNewOffset() : null;
    }

    /** Returns whether that is a change. */
    private boolean take(String group, long queue, long offset) {
        if (isKnown(group, queue, offset)) {
            return false;
        }
        pipeline.open(BatchRecord.ENTRY_HEADER_LENGTH + group.length() * 3 + 32);
        open.put(group, queue, offset);
        return true;
    }

    private boolean isKnown(String group, long queue, long offset) {
        Long changed = open.get(group, queue);
        if (changed != null) {
            return changed == offset;
        }
        // With open POP deliveries, the same offset makes them available again.
        QueueKey key = new QueueKey(group, queue);
        Long popNext = overlay.popNext(key);
        return overlay.isSameOffset(key, offset) && (popNext == null || popNext == offset);
    }
}
