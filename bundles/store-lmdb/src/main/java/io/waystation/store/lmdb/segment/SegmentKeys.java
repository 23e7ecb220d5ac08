package io.waystation.store.lmdb.segment;

import java.nio.ByteBuffer;

/**
 * The keys of a segment's environment: a tag, then big-endian numbers. Chunks come last, so that
 * they can be appended.
 */
final class SegmentKeys {
    static final int TAG_LENGTH = 1;

    /** Tag and the queue. */
    static final int QUEUE_PREFIX_LENGTH = TAG_LENGTH + Long.BYTES;

    /** Tag and the run. */
    static final int KEYS_PREFIX_LENGTH = TAG_LENGTH + Integer.BYTES;

    private static final byte META = 1;
    private static final byte FRAMES = 2;
    private static final byte QUEUE = 3;
    private static final byte KEYS = 4;
    private static final byte FILTER = 5;
    private static final byte TIME = 6;
    private static final byte CHUNK = 9;

    /** The values of all lower tags start with a checksum. */
    static final int FIRST_UNCHECKED_TAG = TIME;

    private SegmentKeys() {}

    static ByteBuffer meta(ByteBuffer key) {
        return key.put(META).flip();
    }

    /** Of the table of frames that starts with an index. */
    static ByteBuffer frames(ByteBuffer key, long firstIndex) {
        return key.put(FRAMES).putLong(firstIndex).flip();
    }

    static ByteBuffer run(ByteBuffer key, long queue, long firstOffset) {
        return key.put(QUEUE).putLong(queue).putLong(firstOffset).flip();
    }

    /** Of the block of a sorted run of keys that starts with a hash and position. */
    static ByteBuffer keys(ByteBuffer key, int run, int firstHash, long firstPosition) {
        return key.put(KEYS).putInt(run).putInt(firstHash).putLong(firstPosition).flip();
    }

    static ByteBuffer filter(ByteBuffer key, int page) {
        return key.put(FILTER).putInt(page).flip();
    }

    static ByteBuffer time(ByteBuffer key, long timeMs, long position) {
        return key.put(TIME).putLong(timeMs).putLong(position).flip();
    }

    static ByteBuffer chunk(ByteBuffer key, long position) {
        return key.put(CHUNK).putLong(position).flip();
    }

    /** The number behind the tag. */
    static long number(ByteBuffer key) {
        return key.getLong(TAG_LENGTH);
    }

    /** The number behind the first one. */
    static long second(ByteBuffer key) {
        return key.getLong(TAG_LENGTH + Long.BYTES);
    }
}
