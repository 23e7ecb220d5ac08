package io.waystation.broker.group.metadata;

import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.command.CommandDispatcher;
import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.QueueKey;
import io.waystation.broker.group.format.RedeliveryMark;
import io.waystation.internal.store.GroupStore;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.EntryKind;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Records in the log which messages the master has delivered again after a loss of data, so that
 * the next master accepts their commit. Nothing waits for these entries: if one is lost, its
 * messages are delivered once more. Thread-safe.
 */
public final class RedeliveryLog {
    private final GroupStore store;
    private final BatchPipeline pipeline;
    private final CommandDispatcher dispatcher;
    private final Map<QueueKey, RedeliveryMark> unwritten = new ConcurrentHashMap<>();

    public RedeliveryLog(GroupStore store, BatchPipeline pipeline, CommandDispatcher dispatcher) {
        this.store = store;
        this.pipeline = pipeline;
        this.dispatcher = dispatcher;
    }

    /** Replaces a consumer group's mark in a queue. Does nothing on a slave. */
    public void record(String group, long queue, RedeliveryMark mark) {
        QueueKey key = new QueueKey(group, queue);
        if (unwritten.put(key, mark) == null) {
            dispatcher.post(() -> write(key), _ -> unwritten.remove(key));
        }
    }

    /**
     * Returns the offset up to which a queue was delivered after a loss, or 0. May read from disk.
     */
    public long deliveredSince(String group, long queue, long lossPosition) {
        RedeliveryMark mark = RedeliveryMark.read(store.state(), group, queue);
        return mark == null || mark.position() < lossPosition ? 0 : mark.offset();
    }

    private void write(QueueKey key) {
        RedeliveryMark mark = unwritten.remove(key);
        if (mark != null) {
            int length = RedeliveryMark.length(key);
            BatchBuilder batch = pipeline.open(length);
            mark.encode(batch.beginEntry(EntryKind.REDELIVERY, EntryCodec.VERSION, length), key);
            batch.endEntry();
        }
    }
}
