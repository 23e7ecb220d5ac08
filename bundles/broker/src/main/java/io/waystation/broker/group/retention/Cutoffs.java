package io.waystation.broker.group.retention;

import static io.waystation.broker.group.retention.RetentionLimits.NO_TRIM;

import java.util.HashMap;
import java.util.Map;

/**
 * What retention deletes in each topic, as log positions. Immutable.
 *
 * @param ofGroup the cutoff of every topic that has none of its own
 * @param byTopic the cutoffs that policies decide, by topic number
 * @param promised the position from which a full disk must keep even consumed messages, for the
 *     topics that have a promised age
 */
record Cutoffs(Cutoff ofGroup, Map<Integer, Cutoff> byTopic, Map<Integer, Long> promised) {
    Cutoffs(Cutoff ofGroup, Map<Integer, Cutoff> byTopic) {
        this(ofGroup, byTopic, Map.of());
    }

    /**
     * The cutoff of one topic.
     *
     * @param readOrNot the position before which all messages are deleted
     * @param consumed the position before which consumed messages are deleted
     */
    record Cutoff(long readOrNot, long consumed) {
        static final Cutoff NONE = before(NO_TRIM);

        static Cutoff before(long position) {
            return new Cutoff(position, NO_TRIM);
        }

        /** Returns the position from which every message is kept. */
        long end() {
            return Math.max(readOrNot, consumed);
        }

        Cutoff max(Cutoff other) {
            return new Cutoff(
                    Math.max(readOrNot, other.readOrNot), Math.max(consumed, other.consumed));
        }

        Cutoff atMost(long position) {
            return new Cutoff(Math.min(readOrNot, position), Math.min(consumed, position));
        }
    }

    /** Returns the cutoffs that delete all messages before a position. */
    static Cutoffs before(long position) {
        return new Cutoffs(Cutoff.before(position), Map.of());
    }

    Cutoff of(int topicNumber) {
        return byTopic.getOrDefault(topicNumber, ofGroup);
    }

    /** Returns cutoffs that also delete what the given one does, as far as promises allow. */
    Cutoffs atLeast(Cutoff floor) {
        Map<Integer, Cutoff> raised = new HashMap<>(byTopic);
        promised.keySet().forEach(topic -> raised.putIfAbsent(topic, ofGroup));
        raised.replaceAll((topic, cutoff) -> {
            long consumed = Math.min(floor.consumed, promised.getOrDefault(topic, Long.MAX_VALUE));
            return cutoff.max(new Cutoff(floor.readOrNot, consumed));
        });
        return new Cutoffs(ofGroup.max(floor), raised, promised);
    }

    /** Returns the cutoffs of those topics in which they delete more than the other ones. */
    Cutoffs exceeding(Cutoffs other) {
        Map<Integer, Cutoff> higher = new HashMap<>(other.byTopic);
        higher.putAll(byTopic);
        higher.replaceAll((topic, _) -> of(topic));
        higher.keySet().removeIf(topic -> of(topic).max(other.of(topic)).equals(other.of(topic)));
        return new Cutoffs(Cutoff.NONE, higher);
    }
}
