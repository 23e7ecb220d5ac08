package io.waystation.management.messaging.quarantine;

import io.waystation.internal.replication.KeptTail;
import io.waystation.spi.text.Text;

import java.time.Instant;
import java.util.List;

/**
 * An entry of the quarantine: a truncated log tail, or a store that was replaced or removed.
 *
 * @param id identifies the entry in requests to the node that listed it
 * @param keptAt the time of the truncation, in ISO 8601
 * @param term the term of the master that wrote the tail
 * @param cutByTerm the term of the master that caused the truncation
 * @param firstIndex the index of the first log frame
 * @param lastIndex the index of the last log frame
 * @param messages the number of messages, including delayed and transactional ones; -1 if unknown
 * @param topics the topics of those messages, sorted by name
 * @param bytes the size of the entry's files
 * @param node the node that holds the entry
 * @param cause {@code truncated} for a log tail; for a store, the event that caused its quarantine,
 *     such as {@code rebuilt} or {@code removed}
 * @param detail explains why the data was quarantined, and why its messages are unreadable if they
 *     are; may be empty
 */
public record QuarantinedTail(
        String id,
        String group,
        String keptAt,
        String term,
        String cutByTerm,
        long firstIndex,
        long lastIndex,
        long messages,
        List<String> topics,
        long bytes,
        String node,
        String cause,
        String detail) {

    static QuarantinedTail of(KeptTail kept, String node) {
        return new QuarantinedTail(
                kept.id(),
                kept.group().value(),
                Instant.ofEpochMilli(kept.keptAtMs()).toString(),
                kept.term().toString(),
                kept.cutBy().toString(),
                kept.firstIndex(),
                kept.lastIndex(),
                kept.messages(),
                kept.topics(),
                kept.bytes(),
                node,
                kept.cause(),
                kept.detail());
    }

    QuarantinedTail withId(String newId) {
        return new QuarantinedTail(
                newId,
                group,
                keptAt,
                term,
                cutByTerm,
                firstIndex,
                lastIndex,
                messages,
                topics,
                bytes,
                node,
                cause,
                detail);
    }

    /** Returns the detail, with a code if it is the broker's mark of an unacknowledged tail. */
    public Text detailText() {
        Text mark = Text.of("NEVER_ACKNOWLEDGED", "never acknowledged");
        return detail.equals(mark.toString()) ? mark : Text.plain(detail);
    }
}
