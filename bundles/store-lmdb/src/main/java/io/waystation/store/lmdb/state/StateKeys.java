package io.waystation.store.lmdb.state;

import io.waystation.internal.store.StateChanges;
import io.waystation.spi.Check;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** Encodes the keys of the state environment, each of which starts with a tag byte for its kind. */
final class StateKeys {
    static final int TAG_LENGTH = 1;

    private static final byte META = 1;
    private static final byte SEGMENT = 2;
    private static final byte QUEUE = 3;
    private static final byte STATE = 4;

    private StateKeys() {}

    static ByteBuffer meta(ByteBuffer key) {
        return key.put(META).flip();
    }

    static ByteBuffer segment(ByteBuffer key, long basePosition) {
        return key.put(SEGMENT).putLong(basePosition).flip();
    }

    /** Encodes the key under which a queue's next offset is stored. */
    static ByteBuffer queue(ByteBuffer key, long queue) {
        return key.put(QUEUE).putLong(queue).flip();
    }

    static ByteBuffer state(ByteBuffer key, byte[] stateKey) {
        return key.put(STATE).put(stateKey).flip();
    }

    static byte[] stateKey(ByteBuffer key) {
        byte[] bytes = new byte[key.remaining() - TAG_LENGTH];
        key.get(TAG_LENGTH, bytes);
        return bytes;
    }

    static void check(byte[] stateKey) {
        Check.that(
                stateKey.length > 0 && stateKey.length <= StateChanges.KEY_BYTES_MAX,
                "a key of %s bytes",
                stateKey.length);
    }

    static boolean startsWith(byte[] key, byte[] prefix) {
        return key.length >= prefix.length
                && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
    }
}
