package io.waystation.internal.store;

import org.osgi.annotation.versioning.ConsumerType;

import java.nio.ByteBuffer;

/** Receives messages from the store, on the reader's thread. */
@FunctionalInterface
@ConsumerType
public interface MessageSink {

    /**
     * Receives one message.
     *
     * @param offset the message's offset in its queue
     * @param message the stored message, whose checksum has been verified; valid only during the
     *     call
     * @return false to skip the message, so that it does not count towards the read's message and
     *     byte limits
     */
    boolean accept(long offset, ByteBuffer message);
}
