package io.waystation.drill;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The result of checking a drill's history of sends and deliveries.
 *
 * @param duplicates the number of duplicates caused by resends after a missing response, which
 *     at-least-once delivery permits
 * @param violations the violations found, with a description of each case
 */
public record Verdict(
        long sent,
        long acknowledged,
        long failed,
        long unknown,
        long stored,
        long received,
        long duplicates,
        Map<Violation, List<String>> violations) {

    public Verdict {
        Map<Violation, List<String>> copy = new EnumMap<>(Violation.class);
        violations.forEach((violation, cases) -> copy.put(violation, List.copyOf(cases)));
        violations = copy;
    }

    /**
     * Returns a copy of this result with additional cases of a violation that the history check
     * cannot detect. An empty list adds nothing.
     */
    Verdict with(Violation violation, List<String> cases) {
        Map<Violation, List<String>> all = new EnumMap<>(Violation.class);
        all.putAll(violations);
        if (!cases.isEmpty()) {
            all.put(violation, cases);
        }
        return new Verdict(sent, acknowledged, failed, unknown, stored, received, duplicates, all);
    }

    /**
     * Returns whether all guarantees held.
     *
     * @param tolerated the violations to ignore because the replication strategy permits them
     */
    public boolean isGood(Set<Violation> tolerated) {
        return tolerated.containsAll(violations.keySet());
    }

    /** Returns the number of cases of a violation. */
    public int count(Violation violation) {
        return violations.getOrDefault(violation, List.of()).size();
    }
}
