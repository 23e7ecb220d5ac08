package io.waystation.management.recovery.restore;

import io.waystation.client.Puller;
import io.waystation.client.ReceivedMessage;
import io.waystation.client.WaystationException;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.CopyProperties;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.message.StoredMessage;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Sends the queues of a backup that share a queue of the cluster to it, in order. A copy names its
 * origin if it has room, so the last ones show where to resume after any failure. One thread uses
 * it at a time.
 */
final class QueueCopy {
    /**
     * The property with the original's broker group, offset and store time in epoch milliseconds.
     */
    private static final String ORIGIN = "WAYSTATION_RESTORED";

    private static final int MESSAGES_PER_STEP_MAX = 64;

    /**
     * A message's place in the copy: the latest origin that is named, and the number of messages
     * after it that have no room for theirs.
     */
    private record Place(String group, long offset, long unnamed) implements Comparable<Place> {
        static final Place START = new Place("", 0, 0);

        private static final Comparator<Place> ORDER =
                Comparator.comparing(Place::group)
                        .thenComparingLong(Place::offset)
                        .thenComparingLong(Place::unnamed);

        Place plus(long messages) {
            return new Place(group, offset, unnamed + messages);
        }

        @Override
        public int compareTo(Place other) {
            return ORDER.compare(this, other);
        }
    }

    private final Cluster cluster;
    private final MessageQueue target;
    private final NavigableMap<Place, ByteBuffer> waiting = new TreeMap<>();
    private Place lastAdded = Place.START;

    /** The last copy that was read from the target, and the offset after it. */
    private Place lastRead = Place.START;

    private long readEnd;
    private boolean isProgressKnown;

    QueueCopy(Cluster cluster, MessageQueue target) {
        this.cluster = cluster;
        this.target = target;
    }

    /**
     * Keeps the backup's next message until {@link #advance} has sent it. Add the groups in the
     * order of their names.
     */
    void add(String group, long offset, ByteBuffer stored) {
        ByteBuffer bytes = ByteBuffer.allocate(stored.remaining()).put(stored.duplicate()).flip();
        boolean hasRoom =
                CopyProperties.room(new StoredMessage().wrap(bytes, 0))
                        >= CopyProperties.ORIGIN_ROOM_BYTES;
        lastAdded = hasRoom ? new Place(group, offset, 0) : lastAdded.plus(1);
        if (lastAdded.compareTo(lastRead) > 0) {
            waiting.put(lastAdded, bytes);
        }
    }

    /** Returns the number of added messages that are not known to be copied. */
    int remaining() {
        return waiting.size();
    }

    /** Copies the next few messages. It can be called again after a {@link WaystationException}. */
    void advance() {
        if (!isProgressKnown) {
            readProgress();
            waiting.headMap(lastRead, true).clear();
        }
        isProgressKnown = false;
        for (int i = 0; i < MESSAGES_PER_STEP_MAX && !waiting.isEmpty(); i++) {
            Map.Entry<Place, ByteBuffer> next = waiting.firstEntry();
            send(next.getKey(), next.getValue());
            waiting.remove(next.getKey());
        }
        isProgressKnown = true;
    }

    private void send(Place place, ByteBuffer bytes) {
        StoredMessage message = new StoredMessage().wrap(bytes, 0);
        Map<String, String> properties = CopyProperties.of(message);
        properties.remove(ORIGIN);
        if (place.unnamed == 0) {
            properties.put(
                    ORIGIN, place.group + " " + place.offset + " " + message.storeTimestamp());
        }
        cluster.admin().sendAgain(Cluster.CONSOLE_GROUP, target, message, properties);
    }

    /** Reads the target backwards, up to a copy that names its origin or was read before. */
    private void readProgress() {
        Puller puller = cluster.client().puller(Cluster.CONSOLE_GROUP);
        long end = puller.maxOffset(target);
        long start = Math.max(readEnd, puller.minOffset(target));
        Optional<Place> named = Optional.empty();
        long unnamed = 0;
        for (long offset = end - 1; offset >= start && named.isEmpty(); offset--) {
            named = origin(puller, offset);
            unnamed += named.isEmpty() ? 1 : 0;
        }
        lastRead = named.orElse(lastRead).plus(unnamed);
        readEnd = end;
    }

    /** Returns the place that a copy names, or empty if it had no room for it. */
    private Optional<Place> origin(Puller puller, long offset) {
        ReceivedMessage copy =
                puller.pull(target, offset, "*", 1, 0).messages().stream()
                        .findFirst()
                        .orElseThrow(this::disturbed);
        String origin = copy.property(ORIGIN);
        if (origin == null && isLarge(copy)) {
            return Optional.empty();
        }
        if (origin == null || !origin.matches("\\S+ \\d{1,18} \\d+")) {
            throw disturbed();
        }
        String[] parts = origin.split(" ", -1);
        return Optional.of(new Place(parts[0], Long.parseLong(parts[1]), 0));
    }

    /** The margin is wide, because a copy lacks some properties of its original. */
    private static boolean isLarge(ReceivedMessage copy) {
        int[] bytes = {0};
        copy.forEachProperty((name, value) ->
                bytes[0] += (name + value).getBytes(StandardCharsets.UTF_8).length + 2);
        return bytes[0] > Short.MAX_VALUE / 2;
    }

    private ManagementException disturbed() {
        return Reason.CONFLICT.because(
                "TOPIC_RESTORE_DISTURBED",
                "Topic {0} was changed during its restore. Restore it under another name",
                target.topic());
    }
}
