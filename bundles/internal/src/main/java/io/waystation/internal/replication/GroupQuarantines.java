package io.waystation.internal.replication;

import io.waystation.spi.GroupName;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The broker's service for accessing this node's quarantine. Each quarantine entry preserves either
 * a log tail that was truncated or a whole store that was replaced. The methods work on both kinds
 * of entry. Thread-safe; methods block on disk reads, and throw {@link
 * io.waystation.spi.WaystationException} ({@code ERROR}) for a corrupt or unreadable file.
 */
@ProviderType
public interface GroupQuarantines {

    /**
     * Returns all quarantine entries. The truncated log tails come first, sorted by name within
     * each broker group, and the replaced stores follow.
     */
    List<KeptTail> list();

    /**
     * Returns the broker group to which a quarantine entry belongs, or empty if the id is unknown.
     */
    Optional<GroupName> group(String id);

    /**
     * Reads the messages of a quarantine entry in log order.
     *
     * @param from the number of messages to skip
     * @param messages receives each message, and returns false to stop reading
     * @return false if the id is unknown
     */
    boolean read(String id, long from, Predicate<KeptMessage> messages);

    /**
     * Permanently deletes a quarantine entry.
     *
     * @return false if the id is unknown
     */
    boolean remove(String id);

    /**
     * Reads the JMS messages of a quarantine entry as encoded envelopes, in the same way as {@link
     * #read}. Committed messages come first. Uncommitted sends follow, and have a {@code
     * TRANSACTION} field. An envelope that has a {@code BODY_LENGTH} field is incomplete, and one
     * that has a {@code PURGED_UNTIL} field was purged.
     */
    boolean readJms(String id, Predicate<byte[]> envelopes);

    /**
     * Describes, in English, any data that was skipped while a quarantine entry was read to its
     * end. Returns an empty string if nothing was skipped.
     */
    String omission(String id);
}
