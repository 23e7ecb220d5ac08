package io.waystation.management.monitoring.prometheus;

import io.prometheus.metrics.model.snapshots.Labels;
import io.waystation.management.monitoring.metrics.JmsLoad;
import io.waystation.management.monitoring.metrics.JmsSample;
import io.waystation.wire.jms.JmsFigures;

import java.util.Collection;

/** Converts a sample of the JMS destinations to metrics. An unknown value has no series. */
final class JmsMetrics {

    private JmsMetrics() {}

    static void add(MetricValues values, JmsSample sample) {
        if (sample.state() == JmsSample.State.UNUSED) {
            return;
        }
        values.set(Metric.JMS_MEASURED, sample.state() == JmsSample.State.MEASURED ? 1 : 0);
        if (sample.state() == JmsSample.State.MEASURED) {
            sample.exported().forEach(load -> add(values, load));
            add(values, sample.temporary());
            values.set(
                    Metric.JMS_UNLISTED_DESTINATIONS,
                    sample.destinations().size() - sample.exported().size());
            values.set(
                    Metric.JMS_UNLISTED_MESSAGES,
                    (double) (depth(sample.destinations().values()) - depth(sample.exported())));
        }
    }

    private static long depth(Collection<JmsLoad> loads) {
        return loads.stream().mapToLong(load -> load.figures().depth()).sum();
    }

    private static void add(MetricValues values, JmsLoad load) {
        Labels labels = Labels.of("type", load.type(), "destination", load.name());
        JmsFigures figures = load.figures();
        values.set(Metric.JMS_DEPTH_MESSAGES, labels, (double) figures.depth());
        values.set(Metric.JMS_CONSUMERS, labels, (double) figures.consumers());
        values.set(Metric.JMS_ENQUEUED_TOTAL, labels, (double) load.enqueued());
        values.set(Metric.JMS_DEQUEUED_TOTAL, labels, (double) load.dequeued());
        values.set(Metric.JMS_EXPIRED_TOTAL, labels, (double) load.expired());
        values.set(Metric.JMS_DEAD_LETTERED_TOTAL, labels, (double) load.deadLettered());
        values.set(Metric.JMS_DROPPED_TOTAL, labels, (double) load.dropped());
        values.set(Metric.JMS_EVICTED_SUBSCRIPTIONS_TOTAL, labels, (double) load.evicted());
        values.set(Metric.JMS_REPEATS_TOTAL, labels, (double) load.repeats());
        if (figures.hasStates()) {
            values.set(Metric.JMS_READY_MESSAGES, labels, (double) figures.ready());
            values.set(Metric.JMS_HELD_MESSAGES, labels, (double) figures.held());
            values.set(Metric.JMS_SCHEDULED_MESSAGES, labels, (double) figures.scheduled());
        }
        if (figures.oldestAgeMs() != JmsFigures.UNKNOWN_AGE) {
            values.set(Metric.JMS_OLDEST_MESSAGE_AGE_SECONDS, labels, figures.oldestAgeMs() / 1e3);
        }
        if (figures.isDeadLetterQueue()) {
            values.set(Metric.JMS_DEAD_LETTER_MESSAGES, labels, (double) load.deadLetters());
        }
    }
}
