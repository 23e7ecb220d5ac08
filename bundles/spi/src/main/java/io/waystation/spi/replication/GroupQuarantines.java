package io.waystation.spi.replication;

import io.waystation.spi.GroupName;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The broker's service for this node's quarantine: log tails and replaced stores, which are read
 * like tails. Thread-safe; methods block on disk reads, and throw {@link
 * io.waystation.spi.WaystationException} ({@code ERROR}) for a corrupt or unreadable file.
 */
@ProviderType
public interface GroupQuarantines {

    /** Returns the tails of all groups, sorted by name within each group, and then the stores. */
    List<KeptTail> list();

    /** Returns the group of a tail, or empty for an unknown id. */
    Optional<GroupName> group(String id);

    /**
     * Reads a tail's messages in log order.
     *
     * @param messages returns false to stop
     * @return false for an unknown id
     */
    boolean read(String id, Predicate<KeptMessage> messages);

    /** As {@link #read(String, Predicate)}, beginning with the message that has this number. */
    default boolean read(String id, long from, Predicate<KeptMessage> messages) {
        long[] number = {0};
        return read(id, message -> number[0]++ < from || messages.test(message));
    }

    /**
     * Deletes a tail permanently.
     *
     * @return false for an unknown id
     */
    boolean remove(String id);

    /**
     * As {@link #read}, for the encoded envelopes of the JMS messages that were committed in the
     * tail. An envelope with a {@code BODY_LENGTH} is incomplete. The tail's uncommitted sends
     * follow last, marked with a {@code TRANSACTION}.
     */
    default boolean readJms(String id, Predicate<byte[]> envelopes) {
        return group(id).isPresent();
    }

    /** Returns what a complete read of an entry has skipped, in English; empty if nothing. */
    default String omission(String id) {
        return "";
    }
}
