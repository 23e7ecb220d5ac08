package io.waystation.spi.replication;

import io.waystation.spi.GroupName;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The broker's service for accessing this node's quarantine. The quarantine preserves log tails
 * that were truncated and whole stores that were replaced; the methods that read a tail also read a
 * store. Thread-safe; methods block on disk reads, and throw {@link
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

    /** Reads like {@link #read(String, Predicate)}, but skips the first {@code from} messages. */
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
     * Reads the JMS messages of a tail as encoded envelopes, like {@link #read}. Committed messages
     * come first. Uncommitted sends follow, and have a {@code TRANSACTION} field. An envelope that
     * has a {@code BODY_LENGTH} field is incomplete.
     */
    default boolean readJms(String id, Predicate<byte[]> envelopes) {
        return group(id).isPresent();
    }

    /**
     * Returns an English description of any data that was skipped when a quarantine entry was read
     * to its end; empty if nothing was skipped.
     */
    default String omission(String id) {
        return "";
    }
}
