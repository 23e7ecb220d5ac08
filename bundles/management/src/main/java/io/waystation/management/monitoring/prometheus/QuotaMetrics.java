package io.waystation.management.monitoring.prometheus;

import io.prometheus.metrics.model.snapshots.Labels;
import io.waystation.internal.status.RateLimitCounts;

import java.util.Map;

/** Exports what the rate limits have done on one replica. Stateless. */
final class QuotaMetrics {
    private QuotaMetrics() {}

    static void add(MetricValues values, String group, Map<String, RateLimitCounts> limits) {
        limits.forEach((key, counts) -> {
            String[] parts = key.split(",", 3);
            Labels labels =
                    Labels.of(
                            "broker_group",
                            group,
                            "kind",
                            parts[0],
                            "name",
                            parts[1],
                            "topic",
                            parts[2]);
            Map.of("delayed", counts.delayed(), "refused", counts.refused())
                    .forEach((effect, count) ->
                            values.set(
                                    Metric.RATE_LIMITED_TOTAL,
                                    labels.add("effect", effect),
                                    count.doubleValue()));
        });
    }
}
