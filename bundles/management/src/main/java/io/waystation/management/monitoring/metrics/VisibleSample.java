package io.waystation.management.monitoring.metrics;

import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The queues and topics of a sample that one user may see. It copies none of them. */
public final class VisibleSample {
    private final JmsSample sample;
    private final Predicate<JmsLoad> isVisible;

    public VisibleSample(JmsSample sample, Predicate<JmsLoad> isVisible) {
        this.sample = sample;
        this.isVisible = isVisible;
    }

    public JmsSample.State state() {
        return sample.state();
    }

    public long timeMs() {
        return sample.timeMs();
    }

    /** Returns whether the master has told ready, held and scheduled messages apart. */
    public boolean hasStates() {
        return sample.temporary().figures().hasStates();
    }

    public Optional<JmsLoad> find(String type, String name) {
        return Optional.ofNullable(sample.destinations().get(JmsLoad.subject(type, name)))
                .filter(isVisible);
    }

    /** Returns all but the bridges' own queues. */
    public Stream<JmsLoad> all() {
        return sample.destinations().values().stream()
                .filter(load ->
                        isVisible.test(load) && !load.belongsToBridge(sample.destinations()));
    }
}
