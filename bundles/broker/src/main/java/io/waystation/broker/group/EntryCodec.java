package io.waystation.broker.group;

import io.waystation.spi.Check;
import io.waystation.spi.Term;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Layout of the bodies of the broker's own entries; part of the disk format. Settings are kept in
 * the state in the same form.
 *
 * <pre>
 * TOPIC           int8 version, int8 flags (1 gone, 2 ordered), int32 number, read queues, write
 *                 queues, permissions, system flag, text name
 * CONSUMER_GROUP  int8 version, int8 flags (1 gone, 2 enabled, 4 from min, 8 may broadcast,
 *                 16 orderly, 32 notifies changes), int32 retry queues, retries max, consume
 *                 timeout, system flag, text name
 * CONSUMER_OFFSETS  once or more: text group, int32 n, n times int64 queue, int64 offset (-1 none)
 * OFFSET_RESET    text group, then once or more: int64 queue, int64 offset (-1 adopted)
 * QUEUE_LOCK      text group, text owner (empty: nobody), int32 n, n times int64 queue
 * TRIM            int64 position
 * STRATEGY        int64 era that ends, int8 whether the next elects itself, text name of the next
 * POP_...         see {@link PopCodec}
 * TIMER, HALF     see {@link PendingMessage}
 * TIMER_END, HALF_END  int64 due, int64 position of the TIMER or HALF
 * HALF_CHECK      int64 due, int64 position of the HALF, int64 due from now on, int64 checks so far,
 *                 int32 length of the HALF's body
 * text            int16 length, UTF-8
 * </pre>
 */
final class EntryCodec {
    /** Of every kind above. */
    static final int VERSION = 1;

    /** What settings take at most besides the name. */
    static final int SETTINGS_LENGTH_MAX = 64;

    private static final int GONE = 1;
    private static final int ORDERED = 2;
    private static final int ENABLED = 2;
    private static final int FROM_MIN = 4;
    private static final int MAY_BROADCAST = 8;
    private static final int ORDERLY = 16;
    private static final int NOTIFIES = 32;

    private EntryCodec() {}

    static void putStrategyEnd(ByteBuffer out, Term era, String next, boolean isSelfElected) {
        out.putLong(era.value()).put((byte) (isSelfElected ? 1 : 0));
        putText(out, next);
    }

    static StrategyEnd strategyEnd(long position, ByteBuffer in) {
        Term era = new Term(in.getLong());
        boolean isSelfElected = in.get() != 0;
        return new StrategyEnd(era, position, text(in), isSelfElected);
    }

    static void putTopic(ByteBuffer out, TopicSettings topic, boolean isGone) {
        out.put((byte) VERSION)
                .put((byte) ((isGone ? GONE : 0) | (topic.isOrdered() ? ORDERED : 0)))
                .putInt(topic.number())
                .putInt(topic.readQueues())
                .putInt(topic.writeQueues())
                .putInt(topic.permissions())
                .putInt(topic.systemFlag());
        putText(out, topic.name());
    }

    /** Reads a topic, gone or not; {@link #isGone} tells which. */
    static TopicSettings topic(ByteBuffer in) {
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
                writeQueues,
                permissions,
                systemFlag,
                (flags & ORDERED) != 0);
    }

    static void putGroup(ByteBuffer out, ConsumerGroupSettings group, boolean isGone) {
        int flags =
                (isGone ? GONE : 0)
                        | (group.isEnabled() ? ENABLED : 0)
                        | (group.isFromMinEnabled() ? FROM_MIN : 0)
                        | (group.mayBroadcast() ? MAY_BROADCAST : 0)
                        | (group.isOrderly() ? ORDERLY : 0)
                        | (group.notifiesChanges() ? NOTIFIES : 0);
        out.put((byte) VERSION)
                .put((byte) flags)
                .putInt(group.retryQueues())
                .putInt(group.retriesMax())
                .putInt(group.consumeTimeoutMinutes())
                .putInt(group.systemFlag());
        putText(out, group.name());
    }

    /** Reads a consumer group, gone or not. */
    static ConsumerGroupSettings group(ByteBuffer in) {
        int flags = flags(in, "consumer group");
        int retryQueues = in.getInt();
        int retriesMax = in.getInt();
        int consumeTimeout = in.getInt();
        int systemFlag = in.getInt();
        return new ConsumerGroupSettings(
                text(in),
                (flags & ENABLED) != 0,
                (flags & FROM_MIN) != 0,
                (flags & MAY_BROADCAST) != 0,
                (flags & ORDERLY) != 0,
                retryQueues,
                retriesMax,
                (flags & NOTIFIES) != 0,
                consumeTimeout,
                systemFlag);
    }

    /** Whether the topic or consumer group that starts here is gone. */
    static boolean isGone(ByteBuffer settings) {
        return (settings.get(settings.position() + 1) & GONE) != 0;
    }

    static int textLength(String text) {
        return Short.BYTES + text.getBytes(StandardCharsets.UTF_8).length;
    }

    static void putText(ByteBuffer out, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        Check.that(bytes.length <= Short.MAX_VALUE, "text of %s bytes", bytes.length);
        out.putShort((short) bytes.length).put(bytes);
    }

    static String text(ByteBuffer in) {
        byte[] bytes = new byte[in.getShort()];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private static int flags(ByteBuffer in, String what) {
        int version = in.get();
        Check.that(version == VERSION, "%s of version %s", what, version);
        return in.get();
    }
}
