package io.waystation.broker.group.metadata;

import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.command.CommandDispatcher;
import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.QueueKey;
import io.waystation.broker.group.format.ResetEntries;
import io.waystation.broker.group.format.StateKeys;
import io.waystation.internal.store.GroupStore;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.EntryKind;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/**
 * Records consumer offset resets in the log until the running consumers have adopted them, that is,
 * switched to the new offsets. This lets the next master enforce a reset after a failover.
 * Thread-safe.
 */
public final class ResetLog {

    private final GroupStore store;
    private final BatchPipeline pipeline;
    private final OffsetWriter offsets;
    private final CommandDispatcher dispatcher;

    /** A reset of one consumer group's offset in one queue. */
    public record Reset(String group, long queue, long offset) {}

    public ResetLog(
            GroupStore store,
            BatchPipeline pipeline,
            OffsetWriter offsets,
            CommandDispatcher dispatcher) {
        this.store = store;
        this.pipeline = pipeline;
        this.offsets = offsets;
        this.dispatcher = dispatcher;
    }

    /**
     * Starts an offset reset. Sets a consumer group's offsets, and records that its consumers have
     * not switched to them yet.
     */
    public void begin(String group, long[] queues, long[] targets, Completion completion) {
        dispatcher.post(
                () -> {
                    write(pipeline::open, group, queues, targets);
                    offsets.update(group, queues, targets, completion);
                },
                completion);
    }

    /**
     * Records that the consumers have switched to the reset offset in a queue. If this write fails,
     * the next master may redeliver messages whose offsets are not committed.
     */
    public void end(String group, long queue) {
        dispatcher.post(
                () ->
                        write(
                                pipeline::open,
                                group,
                                new long[] {queue},
                                new long[] {ResetEntries.ADOPTED}),
                refusal -> {});
    }

    /**
     * Returns the committed offset resets that the consumers have not switched to yet. May read
     * from disk.
     */
    public List<Reset> pending() {
        List<Reset> pending = new ArrayList<>();
        StateKeys.scan(
                store.state(),
                StateKeys.RESET,
                (key, value) -> {
                    QueueKey queue = StateKeys.queueKey(key);
                    pending.add(
                            new Reset(queue.group(), queue.queue(), StateKeys.number(value, 0)));
                });
        return pending;
    }

    /**
     * Like {@link #begin}, but for one queue and in the open batch. Call it on the group's
     * executor.
     */
    public void beginIn(BatchBuilder batch, QueueKey key, long target) {
        write(_ -> batch, key.group(), new long[] {key.queue()}, new long[] {target});
        offsets.write(batch, key, target);
    }

    private void write(
            IntFunction<BatchBuilder> open, String group, long[] queues, long[] targets) {
        if (queues.length == 0) {
            return;
        }
        int length = EntryCodec.textLength(group) + queues.length * 2 * Long.BYTES;
        BatchBuilder batch = open.apply(length);
        ByteBuffer out = batch.beginEntry(EntryKind.OFFSET_RESET, EntryCodec.VERSION, length);
        EntryCodec.putText(out, group);
        for (int i = 0; i < queues.length; i++) {
            out.putLong(queues[i]).putLong(targets[i]);
        }
        batch.endEntry();
    }
}
