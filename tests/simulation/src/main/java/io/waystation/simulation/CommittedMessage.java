package io.waystation.simulation;

import io.waystation.wire.message.StoredMessage;

import java.nio.ByteBuffer;

/**
 * A committed message, as the test oracle records it.
 *
 * @param position the log position of the message's entry
 * @param bytes the message in the binary format in which it is stored
 */
record CommittedMessage(
        long queue, long offset, long position, long storeTimeMs, ByteBuffer bytes) {

    /** Wraps the bytes of a stored message in a view that decodes its fields. */
    static StoredMessage view(ByteBuffer bytes) {
        return new StoredMessage().wrap(bytes, bytes.position());
    }

    StoredMessage view() {
        return view(bytes);
    }

    /**
     * Returns the number that the simulation assigned to the message, which is stored at the start
     * of its body.
     */
    long number() {
        return view().body().getLong(0);
    }
}
