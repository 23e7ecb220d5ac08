package io.waystation.internal.replication;

import io.waystation.spi.GroupName;
import io.waystation.spi.Term;

import java.util.List;

/**
 * An entry of the quarantine, which preserves a truncated log tail or a whole store that was
 * replaced or removed.
 *
 * @param id the entry's id, unique on this node
 * @param term the term of the entry's last frame
 * @param cutBy the term of the master that caused the truncation
 * @param firstIndex the index of the entry's first frame
 * @param lastIndex the index of the entry's last frame
 * @param messages the number of messages, including scheduled and half messages, or {@link
 *     #UNKNOWN}
 * @param topics the topics of those messages, sorted
 * @param keptAtMs the time of truncation, in epoch ms
 * @param bytes the size of the entry's files
 * @param cause {@link #TRUNCATED} for a log tail. For a store, one of {@code rebuilt}, {@code
 *     damaged}, {@code reseeded}, {@code restored}, {@code removed} or {@code left}
 * @param detail why the data was quarantined and, if its messages cannot be read, why not. It is in
 *     English and may be empty
 */
public record KeptTail(
        String id,
        GroupName group,
        Term term,
        Term cutBy,
        long firstIndex,
        long lastIndex,
        long messages,
        List<String> topics,
        long keptAtMs,
        long bytes,
        String cause,
        String detail) {
    /** The {@code cause} of an entry that is a truncated log tail. */
    public static final String TRUNCATED = "truncated";

    /** The message count of an entry that is unreadable or still being counted. */
    public static final long UNKNOWN = -1;

    public KeptTail {
        topics = List.copyOf(topics);
    }
}
