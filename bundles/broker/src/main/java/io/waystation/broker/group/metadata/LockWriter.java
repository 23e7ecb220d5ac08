package io.waystation.broker.group.metadata;

import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.command.CommandDispatcher;
import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.feature.GroupFeature;
import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.QueueKey;
import io.waystation.broker.group.state.GroupState;
import io.waystation.broker.group.state.Overlay;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.EntryKind;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * Grants queue locks to the clients of a consumer group. Only changes of ownership are written to
 * the log; renewals are kept in the master's memory. Confined to the group's executor, except for
 * the {@link LockCommands}.
 */
public final class LockWriter implements LockCommands, GroupFeature {
    private static final long LOCK_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);

    private final GroupState state;
    private final Overlay overlay;
    private final BatchPipeline pipeline;
    private final NodeClock clock;
    private final CommandDispatcher dispatcher;

    /** The monotonic time at which each lock was last acquired or renewed. */
    private final Map<QueueKey, Long> renewedNs = new HashMap<>();

    public LockWriter(
            GroupState state,
            Overlay overlay,
            BatchPipeline pipeline,
            NodeClock clock,
            CommandDispatcher dispatcher) {
        this.state = state;
        this.overlay = overlay;
        this.pipeline = pipeline;
        this.clock = clock;
        this.dispatcher = dispatcher;
    }

    @Override
    public void lock(String group, String client, long[] queues, Reply<long[]> reply) {
        dispatcher.post(() -> doLock(group, client, queues, reply), reply);
    }

    @Override
    public void unlock(String group, String client, long[] queues, Completion completion) {
        dispatcher.post(() -> doUnlock(group, client, queues, completion), completion);
    }

    /** Restarts the expiry timeout of every queue lock. Called when this node becomes master. */
    @Override
    public void start() {
        renewedNs.clear();
        long now = clock.monotonicNs();
        state.locks().keySet().forEach(key -> renewedNs.put(key, now));
    }

    /**
     * Acquires or renews queue locks for a client, and replies with the requested queues that it
     * now holds.
     */
    private void doLock(String group, String client, long[] queues, Reply<long[]> reply) {
        long now = clock.monotonicNs();
        long[] held =
                LongStream.of(queues)
                        .filter(queue -> mayHold(new QueueKey(group, queue), client, now))
                        .toArray();
        long[] acquired =
                LongStream.of(held)
                        .filter(queue -> !isOwner(new QueueKey(group, queue), client))
                        .toArray();
        if (acquired.length > 0) {
            write(group, client, acquired);
        }
        for (long queue : held) {
            renewedNs.put(new QueueKey(group, queue), now);
        }
        pipeline.completeAfterCommit(reply.with(held));
    }

    private void doUnlock(String group, String client, long[] queues, Completion completion) {
        long[] released =
                LongStream.of(queues)
                        .filter(queue -> isOwner(new QueueKey(group, queue), client))
                        .toArray();
        if (released.length > 0) {
            write(group, null, released);
        }
        for (long queue : released) {
            renewedNs.remove(new QueueKey(group, queue));
        }
        pipeline.completeAfterCommit(completion);
    }

    private boolean isOwner(QueueKey key, String client) {
        return client.equals(overlay.lockOwner(key));
    }

    private boolean mayHold(QueueKey key, String client, long nowNs) {
        String owner = overlay.lockOwner(key);
        if (owner == null || owner.equals(client)) {
            return true;
        }
        Long renewed = renewedNs.get(key);
        return renewed == null || nowNs - renewed > LOCK_TIMEOUT_NS;
    }

    private void write(String group, @Nullable String owner, long[] queues) {
        String ownerText = owner == null ? "" : owner;
        int length =
                EntryCodec.textLength(group)
                        + EntryCodec.textLength(ownerText)
                        + Integer.BYTES
                        + queues.length * Long.BYTES;
        BatchBuilder batch = pipeline.open(length);
        long position = batch.nextPosition();
        ByteBuffer out = batch.beginEntry(EntryKind.QUEUE_LOCK, EntryCodec.VERSION, length);
        EntryCodec.putText(out, group);
        EntryCodec.putText(out, ownerText);
        out.putInt(queues.length);
        for (long queue : queues) {
            out.putLong(queue);
            overlay.putLockOwner(new QueueKey(group, queue), owner, position);
        }
        batch.endEntry();
    }
}
