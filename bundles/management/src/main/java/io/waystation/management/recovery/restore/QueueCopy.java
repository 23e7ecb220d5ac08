package io.waystation.management.recovery.restore;

import io.waystation.client.Puller;
import io.waystation.client.WaystationException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.CopyProperties;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.message.StoredMessage;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Sends one queue of a backup to a queue of the cluster, in order. Each copy names its origin, so
 * the last one shows where to resume after any failure. One thread uses it at a time.
 */
final class QueueCopy {
    /**
     * The property with the original's broker group, offset and store time in epoch milliseconds.
     */
    private static final String ORIGIN = "WAYSTATION_RESTORED";

    private static final int MESSAGES_PER_STEP_MAX = 64;

    private final Cluster cluster;
    private final String group;
    private final MessageQueue target;
    private final NavigableMap<Long, ByteBuffer> waiting = new TreeMap<>();

    /** The original offset before which everything is copied. */
    private long offset;

    private boolean isOffsetKnown;

    /** Creates a copy. Groups that share a target must be copied in the order of their names. */
    QueueCopy(Cluster cluster, String group, MessageQueue target) {
        this.cluster = cluster;
        this.group = group;
        this.target = target;
    }

    /** Keeps the backup's next message until {@link #advance} has sent it. */
    void add(long at, ByteBuffer stored) {
        if (at >= offset) {
            waiting.put(at, ByteBuffer.allocate(stored.remaining()).put(stored.duplicate()).flip());
        }
    }

    /** Returns the number of added messages that are not known to be copied. */
    int remaining() {
        return waiting.size();
    }

    /** Copies the next few messages. It can be called again after a {@link WaystationException}. */
    void advance() {
        if (!isOffsetKnown) {
            offset = resumeOffset();
            waiting.headMap(offset).clear();
        }
        isOffsetKnown = false;
        for (int i = 0; i < MESSAGES_PER_STEP_MAX && !waiting.isEmpty(); i++) {
            Map.Entry<Long, ByteBuffer> next = waiting.firstEntry();
            send(next.getKey(), next.getValue());
            waiting.remove(next.getKey());
        }
        isOffsetKnown = true;
    }

    private void send(long at, ByteBuffer bytes) {
        StoredMessage message = new StoredMessage().wrap(bytes, 0);
        Map<String, String> properties = CopyProperties.of(message);
        properties.put(ORIGIN, group + " " + at + " " + message.storeTimestamp());
        cluster.admin().sendAgain(Cluster.CONSOLE_GROUP, target, message, properties);
        offset = at + 1;
    }

    private long resumeOffset() {
        Puller puller = cluster.client().puller(Cluster.CONSOLE_GROUP);
        long end = puller.maxOffset(target);
        if (end == puller.minOffset(target)) {
            return 0;
        }
        String origin =
                puller.pull(target, end - 1, "*", 1, 0).messages().stream()
                        .findFirst()
                        .map(last -> last.property(ORIGIN))
                        .filter(text -> text.matches("\\S+ \\d{1,18} \\d+"))
                        .orElseThrow(
                                () ->
                                        Reason.CONFLICT.because(
                                                "TOPIC_RESTORE_DISTURBED",
                                                "Topic {0} was changed during its restore. Restore"
                                                        + " it under another name",
                                                target.topic()));
        String[] parts = origin.split(" ", -1);
        int order = parts[0].compareTo(group);
        if (order == 0) {
            return Long.parseLong(parts[1]) + 1;
        }
        return order < 0 ? 0 : Long.MAX_VALUE;
    }
}
