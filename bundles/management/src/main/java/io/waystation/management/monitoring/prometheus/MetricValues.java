package io.waystation.management.monitoring.prometheus;

import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.PrometheusNaming;
import io.waystation.internal.status.Latencies;
import io.waystation.spi.management.PluginMetric;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The values of all exported Prometheus metrics at one point in time. Not thread-safe. */
public final class MetricValues {
    private static final double US_PER_SECOND = 1e6;

    private final Map<Metric, Map<Labels, Double>> numbers = new EnumMap<>(Metric.class);
    private final Map<Metric, Map<Labels, HistogramDataPointSnapshot>> histograms =
            new EnumMap<>(Metric.class);

    /**
     * The plugins' metrics, keyed by family name so that a gauge and a counter of the same name
     * cannot both be exported.
     */
    private final Map<String, PluginFamily> pluginFamilies = new HashMap<>();

    private record PluginFamily(PluginMetric first, Map<Labels, Double> series) {}

    /**
     * Sets the value of one time series of a plugin's metric. The first series that is set for a
     * metric name determines the metric's type and help text.
     */
    void set(String plugin, PluginMetric metric) {
        Labels.Builder labels = Labels.builder().label("plugin", plugin);
        metric.labels().forEach(labels::label);
        pluginFamilies
                .computeIfAbsent(
                        PrometheusNaming.sanitizeMetricName(
                                "waystation_plugin_" + metric.name().replaceFirst("_total$", "")),
                        _ -> new PluginFamily(metric, new HashMap<>()))
                .series()
                .put(labels.build(), metric.value());
    }

    /** Sets a metric that has no label. */
    public void set(Metric metric, double value) {
        set(metric, "", value);
    }

    /** Sets a metric's value for the given label value. */
    public void set(Metric metric, String label, double value) {
        set(metric, labels(metric, label), value);
    }

    /** Sets one series of a metric that has several labels. */
    void set(Metric metric, Labels labels, double value) {
        numbers.computeIfAbsent(metric, _ -> new HashMap<>()).put(labels, value);
    }

    public void setHistogram(Metric metric, String label, Latencies latencies) {
        ClassicHistogramBuckets.Builder buckets = ClassicHistogramBuckets.builder();
        latencies
                .buckets()
                .forEach(each -> buckets.bucket(each.boundUs() / US_PER_SECOND, each.count()));
        Labels labels = labels(metric, label);
        histograms
                .computeIfAbsent(metric, _ -> new HashMap<>())
                .put(
                        labels,
                        HistogramDataPointSnapshot.builder()
                                .labels(labels)
                                .classicHistogramBuckets(buckets.build())
                                .sum((double) latencies.sumUs() / US_PER_SECOND)
                                .build());
    }

    MetricSnapshots snapshots() {
        List<MetricSnapshot> all = new ArrayList<>();
        numbers.forEach((metric, series) ->
                all.add(
                        metric.isCounter()
                                ? counter(metadata(metric), series)
                                : gauge(metadata(metric), series)));
        histograms.forEach((metric, series) ->
                all.add(new HistogramSnapshot(metadata(metric), series.values())));
        pluginFamilies.forEach((name, family) -> {
            MetricMetadata metadata = new MetricMetadata(name, family.first().help());
            boolean isCounter =
                    family.first().name().endsWith("_total")
                            && family.series().values().stream().allMatch(value -> value >= 0);
            all.add(
                    isCounter
                            ? counter(metadata, family.series())
                            : gauge(metadata, family.series()));
        });
        return new MetricSnapshots(all);
    }

    private static MetricSnapshot counter(MetricMetadata metadata, Map<Labels, Double> series) {
        List<CounterDataPointSnapshot> points = new ArrayList<>();
        series.forEach((labels, value) ->
                points.add(CounterDataPointSnapshot.builder().labels(labels).value(value).build()));
        return new CounterSnapshot(metadata, points);
    }

    private static MetricSnapshot gauge(MetricMetadata metadata, Map<Labels, Double> series) {
        List<GaugeDataPointSnapshot> points = new ArrayList<>();
        series.forEach((labels, value) ->
                points.add(GaugeDataPointSnapshot.builder().labels(labels).value(value).build()));
        return new GaugeSnapshot(metadata, points);
    }

    private static MetricMetadata metadata(Metric metric) {
        return new MetricMetadata(metric.familyName(), metric.help());
    }

    private static Labels labels(Metric metric, String value) {
        return metric.label().isEmpty() ? Labels.EMPTY : Labels.of(metric.label(), value);
    }
}
