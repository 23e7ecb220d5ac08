package io.waystation.spi.replication;

import io.waystation.spi.GroupName;
import io.waystation.spi.Term;

import java.util.List;

/**
 * A truncated log tail in quarantine.
 *
 * @param id unique on this node
 * @param term the term of its last frame
 * @param cutBy the term of the master that caused the truncation
 * @param firstIndex its first frame
 * @param lastIndex its last frame
 * @param messages the message count, including scheduled and half messages
 * @param topics their topics, sorted
 * @param keptAtMs the time of truncation, in epoch ms
 * @param bytes the file size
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
        long bytes) {

    public KeptTail {
        topics = List.copyOf(topics);
    }
}
