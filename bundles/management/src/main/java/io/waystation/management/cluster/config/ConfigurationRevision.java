package io.waystation.management.cluster.config;

import io.waystation.controller.Configuration;
import io.waystation.controller.Revision;
import io.waystation.controller.Revision.Change;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * A revision of the configuration document.
 *
 * @param timeMs the time in epoch milliseconds, by the clock of the node that made the change
 * @param rolledBackTo the revision that this one restored; -1 if it is not a rollback
 */
public record ConfigurationRevision(
        long number, String author, long timeMs, long rolledBackTo, List<Difference> changes) {

    /**
     * The change of one value.
     *
     * @param before the old value; empty if the key was unset
     * @param after the new value; empty if the key was removed
     */
    public record Difference(String key, String before, String after) {
        @Override
        public String toString() {
            return key + " " + orNone(before) + " -> " + orNone(after);
        }

        private static String orNone(String value) {
            return value.isEmpty() ? "(unset)" : value;
        }
    }

    static ConfigurationRevision of(Revision revision) {
        return new ConfigurationRevision(
                revision.number(),
                revision.author(),
                revision.timeMs(),
                revision.rolledBackTo(),
                differences(revision.changes()));
    }

    /** Returns the differences between two versions of the document's content. */
    static List<Difference> differences(Map<String, String> from, Map<String, String> to) {
        return differences(Configuration.difference(from, to));
    }

    private static List<Difference> differences(Map<String, Change> changes) {
        return changes.entrySet().stream()
                .map(change ->
                        new Difference(
                                change.getKey(),
                                Objects.requireNonNullElse(change.getValue().before(), ""),
                                Objects.requireNonNullElse(change.getValue().after(), "")))
                .toList();
    }

    /** Returns the revision's number, author and changes in one line. */
    String describe() {
        return number + " by " + author + ": " + changesText();
    }

    /** Returns the revision's changes in one line. */
    public String changesText() {
        return changes.stream().map(Difference::toString).collect(Collectors.joining(", "));
    }
}
