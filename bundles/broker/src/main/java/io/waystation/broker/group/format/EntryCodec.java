package io.waystation.broker.group.format;

import io.waystation.spi.Check;
import io.waystation.spi.Term;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes the bodies of the broker's log entries. The layouts are part of the disk
 * format. The state table stores topic and consumer group settings in the same encoding.
 *
 * <p>Below, {@code text} is an int16 length followed by that many UTF-8 bytes. Due times are in
 * milliseconds since 1970. See {@link PopCodec} for the POP entries, and {@link PendingMessage} for
 * {@code TIMER} and {@code HALF}.
 *
 * <pre>
 * TOPIC
 *   int8   format version
 *   int8   flags: 1 = deleted, 2 = ordered
 *   int32  topic number
 *   int32  number of read queues
 *   int32  number of write queues
 *   int32  permissions
 *   int32  system flag
 *   text   topic name
 * CONSUMER_GROUP
 *   int8   format version
 *   int8   flags: 1 = deleted, 2 = enabled, 4 = consume from the minimum offset,
 *          8 = broadcasting allowed, 16 = orderly, 32 = notify of membership changes,
 *          64 = has retry delays
 *   int32  number of retry queues
 *   int32  maximum number of retries
 *   int32  consume timeout in minutes
 *   int32  system flag
 *   text   consumer group name
 *   int8   with flag 64, number of retry delays, each with:
 *     int32  delay in milliseconds
 * CONSUMER_OFFSETS (repeated for each consumer group)
 *   text   consumer group name
 *   int32  number of queues, each with:
 *     int64  queue identifier
 *     int64  offset, or -1 to delete the offset
 * OFFSET_RESET
 *   text   consumer group name
 *   repeated to the end of the entry, at least once:
 *     int64  queue identifier
 *     int64  new offset, or -1 once the consumers have switched to it
 * QUEUE_LOCK
 *   text   consumer group name
 *   text   lock owner, or empty to release the locks
 *   int32  number of queues, each with:
 *     int64  queue identifier
 * TRIM
 *   int64  position before which the log is deleted
 * STRATEGY
 *   int64  term that identifies the strategy epoch being ended
 *   int8   1 if the next strategy elects its own master, otherwise 0
 *   text   name of the next strategy
 * TIMER_END, HALF_END
 *   int64  due time
 *   int64  position of the TIMER or HALF entry
 * HALF_CHECK
 *   int64  previous due time
 *   int64  position of the HALF entry
 *   int64  new due time
 *   int64  number of transaction checks so far
 *   int32  body length of the HALF entry
 * </pre>
 */
public final class EntryCodec {
    /** The format version of all entry kinds listed in the class comment. */
    public static final int VERSION = 1;

    /** Maximum encoded length of topic or consumer group settings, excluding name and delays. */
    public static final int SETTINGS_LENGTH_MAX = 64;

    private static final int DELETED = 1;

    /** Marks a topic with 0 write queues. The stored count stays positive. */
    private static final int NO_WRITE_QUEUES = 0x40;

    private static final int ORDERED = 2;
    private static final int ENABLED = 2;
    private static final int FROM_MIN = 4;
    private static final int MAY_BROADCAST = 8;
    private static final int ORDERLY = 16;
    private static final int NOTIFIES = 32;

    /** A consumer group's entry has retry delays. */
    private static final int RETRY_DELAYS = 64;

    /** A consumer group's entry ends with the int64 time of its creation. */
    private static final int CREATED_AT = 128;

    private EntryCodec() {}

    public static void putBarrier(ByteBuffer out, Term epoch, String next, boolean isSelfElected) {
        out.putLong(epoch.value()).put((byte) (isSelfElected ? 1 : 0));
        putText(out, next);
    }

    public static StrategyBarrier barrier(long position, ByteBuffer in) {
        Term epoch = new Term(in.getLong());
        boolean isSelfElected = in.get() != 0;
        return new StrategyBarrier(epoch, position, text(in), isSelfElected);
    }

    public static void putTopic(ByteBuffer out, TopicSettings topic, boolean isDeleted) {
        out.put((byte) VERSION)
                .put(
                        (byte)
                                ((isDeleted ? DELETED : 0)
                                        | (topic.isOrdered() ? ORDERED : 0)
                                        | (topic.writeQueues() == 0 ? NO_WRITE_QUEUES : 0)))
                .putInt(topic.number())
                .putInt(topic.readQueues())
                .putInt(topic.targetQueues())
                .putInt(topic.permissions())
                .putInt(topic.systemFlag());
        putText(out, topic.name());
    }

    /**
     * Reads the settings of a topic, even a deleted one; {@link #isDeleted} reports whether it is
     * deleted.
     */
    public static TopicSettings topic(ByteBuffer in) {
        int flags = flags(in, "topic");
        int number = in.getInt();
        int readQueues = in.getInt();
        int writeQueues = in.getInt();
        int permissions = in.getInt();
        int systemFlag = in.getInt();
        return new TopicSettings(
                text(in),
                number,
                readQueues,
                (flags & NO_WRITE_QUEUES) == 0 ? writeQueues : 0,
                permissions,
                systemFlag,
                (flags & ORDERED) != 0);
    }

    public static void putGroup(ByteBuffer out, ConsumerGroupSettings group, boolean isDeleted) {
        int flags =
                (isDeleted ? DELETED : 0)
                        | (group.isEnabled() ? ENABLED : 0)
                        | (group.isFromMinEnabled() ? FROM_MIN : 0)
                        | (group.mayBroadcast() ? MAY_BROADCAST : 0)
                        | (group.isOrderly() ? ORDERLY : 0)
                        | (group.notifiesChanges() ? NOTIFIES : 0)
                        | (group.retryDelaysMs().isEmpty() ? 0 : RETRY_DELAYS)
                        | (group.createdAtMs() == 0 ? 0 : CREATED_AT);
        out.put((byte) VERSION)
                .put((byte) flags)
                .putInt(group.retryQueues())
                .putInt(group.retriesMax())
                .putInt(group.consumeTimeoutMinutes())
                .putInt(group.systemFlag());
        putText(out, group.name());
        if ((flags & RETRY_DELAYS) != 0) {
            out.put((byte) group.retryDelaysMs().size());
            group.retryDelaysMs().forEach(ms -> out.putInt(Math.toIntExact(ms)));
        }
        if (group.createdAtMs() != 0) {
            out.putLong(group.createdAtMs());
        }
    }

    /** Returns the maximum length that {@link #putGroup} writes. */
    public static int groupLength(ConsumerGroupSettings group) {
        return SETTINGS_LENGTH_MAX
                + textLength(group.name())
                + Integer.BYTES * group.retryDelaysMs().size();
    }

    /** Reads the settings of a consumer group, even a deleted one. */
    public static ConsumerGroupSettings group(ByteBuffer in) {
        int flags = flags(in, "consumer group");
        int retryQueues = in.getInt();
        int retriesMax = in.getInt();
        int consumeTimeout = in.getInt();
        int systemFlag = in.getInt();
        String name = text(in);
        int delays = (flags & RETRY_DELAYS) == 0 ? 0 : in.get();
        List<Long> delaysMs = new ArrayList<>();
        while (delaysMs.size() < delays) {
            delaysMs.add((long) in.getInt());
        }
        return new ConsumerGroupSettings(
                name,
                (flags & ENABLED) != 0,
                (flags & FROM_MIN) != 0,
                (flags & MAY_BROADCAST) != 0,
                (flags & ORDERLY) != 0,
                retryQueues,
                retriesMax,
                (flags & NOTIFIES) != 0,
                consumeTimeout,
                systemFlag,
                List.copyOf(delaysMs),
                (flags & CREATED_AT) == 0 ? 0 : in.getLong());
    }

    /**
     * Returns whether the topic or consumer group encoded at the buffer's position is marked as
     * deleted.
     */
    public static boolean isDeleted(ByteBuffer settings) {
        return (settings.get(settings.position() + 1) & DELETED) != 0;
    }

    public static int textLength(String text) {
        return Short.BYTES + text.getBytes(StandardCharsets.UTF_8).length;
    }

    public static void putText(ByteBuffer out, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        Check.that(bytes.length <= Short.MAX_VALUE, "text of %s bytes", bytes.length);
        out.putShort((short) bytes.length).put(bytes);
    }

    public static String text(ByteBuffer in) {
        byte[] bytes = new byte[in.getShort()];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private static int flags(ByteBuffer in, String what) {
        int version = in.get();
        Check.that(version == VERSION, "%s of version %s", what, version);
        return in.get();
    }

    /** Copies the remaining bytes of an entry body without moving its position. */
    public static byte[] bytes(ByteBuffer body) {
        byte[] bytes = new byte[body.remaining()];
        body.get(body.position(), bytes);
        return bytes;
    }
}
