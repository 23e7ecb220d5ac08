package io.waystation.management.config;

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
 * @param timeMs by the clock of the node where it was made, since 1970
 * @param rolledBackTo the revision that it took up again; -1: none
 */
public record ConfigurationRevision(
        long number, String author, long timeMs, long rolledBackTo, List<Difference> changes) {

    /**
     * One value.
     *
     * @param before empty: there was none
     * @param after empty: there is none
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

    /** What makes one content of another. */
    static List<Difference> differences(Map<String, String> from, Map<String, String> to) {
        return differences(Configuration.difference(from, to));
    }

    private static List<Difference> differences(Map<String, Change> changes) {
        return changes.entrySet().stream()
                .map(
                        change ->
                                new Difference(
                                        change.getKey(),
                                        Objects.requireNonNullElse(change.getValue().before(), ""),
                                        Objects.requireNonNullElse(change.getValue().after(), "")))
                .toList();
    }

    /** Who made it, and what it changed, in one line. */
    String describe() {
        return number + " by " + author + ": " + changesText();
    }

    /** What it changed, in one line. */
    public String changesText() {
        return changes.stream().map(Difference::toString).collect(Collectors.joining(", "));
    }
}
