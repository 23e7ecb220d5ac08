package io.waystation.store.lmdb.env;

import io.waystation.internal.store.StoreScrub;

import java.nio.ByteBuffer;

/**
 * Verifies the {@link CheckedValue}s of an environment in steps, each in its own transaction. Not
 * thread-safe.
 */
public final class ValueScrub {
    /** The number of bytes that one verification step reads before it returns. */
    public static final int STEP_BYTES = 1 << 20;

    private final int endTag;
    private byte[] nextKey = {0};
    private boolean isDone;

    /**
     * Creates a pass that verifies the values of all keys whose first byte is below {@code endTag}.
     */
    public ValueScrub(int endTag) {

        this.endTag = endTag;
    }

    /**
     * Verifies the next values and returns the number of bytes read, as {@link StoreScrub#step}
     * specifies.
     */
    public long step(View view) {
        if (isDone) {
            return StoreScrub.DONE;
        }
        long bytes = 0;
        ByteBuffer from = view.newKey().put(nextKey).flip();
        for (boolean found = view.ceiling(from, 0);
                found && view.key().get(0) < endTag;
                found = view.next(from, 0)) {
            if (bytes >= STEP_BYTES) {
                nextKey = new byte[view.key().remaining()];
                view.key().get(0, nextKey);
                return bytes;
            }
            if (!CheckedValue.isIntact(view.key(), view.value().slice())) {
                throw view.damaged("a value has the wrong checksum");
            }
            bytes += view.key().remaining() + view.value().remaining();
        }
        isDone = true;
        return bytes;
    }
}
