package io.waystation.management.quarantine;

import io.waystation.spi.replication.KeptTail;

import java.time.Instant;
import java.util.List;

/**
 * What a replica of this node had to cut off its log when another had become master.
 *
 * @param id names it on this node
 * @param keptAt when it was cut, ISO 8601
 * @param term of the master that wrote it
 * @param cutByTerm of the master for which it was cut
 * @param firstIndex of the log's frames in it
 * @param lastIndex of the log's frames in it
 * @param messages in it, delayed ones and those of transactions among them
 * @param topics of these, by name
 * @param bytes of its file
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
        long bytes) {

    static QuarantinedTail of(KeptTail kept) {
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
                kept.bytes());
    }
}
