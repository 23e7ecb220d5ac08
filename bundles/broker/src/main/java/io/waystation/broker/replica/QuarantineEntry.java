package io.waystation.broker.replica;

import io.waystation.internal.replication.KeptMessage;
import io.waystation.internal.replication.KeptTail;
import io.waystation.spi.GroupName;
import io.waystation.wire.jms.JmsFields;

import java.io.IOException;
import java.util.function.Predicate;

/**
 * A truncated log tail or an entire message store in the node's quarantine. Thread-safe; methods
 * block on the disk.
 */
interface QuarantineEntry {
    String id();

    GroupName group();

    /**
     * Returns whether it is certain that nobody misses the entry's messages, because they were
     * never acknowledged to a producer, or were all consumed.
     */
    boolean isDispensable();

    /**
     * Describes the entry, even if it is unreadable.
     *
     * @param deadlineNs the monotonic time after which an unfinished message count is reported as
     *     unknown
     */
    KeptTail describe(long deadlineNs);

    /**
     * Reads the messages, starting with message number {@code from}, until the predicate returns
     * false.
     */
    void read(long from, Predicate<KeptMessage> messages) throws IOException;

    /**
     * Returns a description of the data that {@link #read} skips, or an empty string if it skips
     * nothing.
     */
    default String omission() {
        return "";
    }

    void readJms(Predicate<JmsFields> envelopes) throws IOException;

    void remove() throws IOException;
}
