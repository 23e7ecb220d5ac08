package io.waystation.management.quarantine;

import io.waystation.spi.replication.KeptTail;

import java.time.Instant;
import java.util.List;

/**
 * An entry of the quarantine: a truncated log tail, or a store that was replaced or removed.
 *
 * @param id names it in requests to the node that listed it
 * @param keptAt when it was cut, ISO 8601
 * @param term of the master that wrote it
 * @param cutByTerm of the master for which it was cut
 * @param firstIndex of the log's frames in it
 * @param lastIndex of the log's frames in it
 * @param messages in it, delayed ones and those of transactions among them; -1 if unknown
 * @param topics of these, by name
 * @param bytes of its files
 * @param node that holds it
 * @param cause {@code truncated} for a tail; otherwise what took the store out of use
 * @param detail the reason, and why messages cannot be read; may be empty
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
}
