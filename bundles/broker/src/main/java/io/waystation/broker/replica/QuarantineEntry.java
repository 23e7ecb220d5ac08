package io.waystation.broker.replica;

import io.waystation.spi.GroupName;
import io.waystation.spi.replication.KeptMessage;
import io.waystation.spi.replication.KeptTail;
import io.waystation.wire.jms.JmsFields;

import java.io.IOException;
import java.util.function.Predicate;

/** A tail or a store in the quarantine. Thread-safe; methods block on the disk. */
interface QuarantineEntry {
    String id();

    GroupName group();

    /** Whether it is proven that nothing in the entry was acknowledged. */
    default boolean isUnacknowledged() {
        return false;
    }

    /**
     * Describes the entry, also if it is unreadable.
     *
     * @param deadlineNs by the monotonic clock, after which a slow count is reported as unknown
     */
    KeptTail describe(long deadlineNs);

    /** Reads the messages from a number on, until the predicate returns false. */
    void read(long from, Predicate<KeptMessage> messages) throws IOException;

    /** Returns what {@link #read} skips; empty if nothing. */
    default String omission() {
        return "";
    }

    void readJms(Predicate<JmsFields> envelopes) throws IOException;

    void remove() throws IOException;
}
