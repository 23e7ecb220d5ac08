package io.waystation.simulation.accident;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A failure scenario: a cluster layout and the steps to run on it. An example of its text form is
 * {@code CLUSTER sync: kill n1, start n1 0, recover}.
 */
record Scenario(Layout layout, List<Step> steps) {
    static Scenario parse(String text) {
        String[] parts = text.split(":", 2);
        return new Scenario(
                Layout.parse(parts[0]),
                Stream.of(parts[1].split(",", -1)).map(Step::parse).toList());
    }

    @Override
    public String toString() {
        return steps.stream()
                .map(Step::toString)
                .collect(Collectors.joining(", ", layout + ": ", ""));
    }
}
