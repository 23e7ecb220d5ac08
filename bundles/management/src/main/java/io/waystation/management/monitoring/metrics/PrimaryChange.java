package io.waystation.management.monitoring.metrics;

import io.waystation.internal.site.DisasterRecovery.LinkState;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A switchover or failover between sites. The sites store no time for it, so it is derived from
 * this node's samples of {@link Measure#SITE_EPOCH}. Immutable.
 *
 * @param atMs the start of the first step in which this node saw the new primary, in epoch
 *     milliseconds
 * @param before the site that was the primary
 * @param primary the site that became the primary
 */
public record PrimaryChange(long atMs, String group, String before, String primary) {
    private record Sample(int step, double epoch, String group, String site) {}

    /** Adds the epoch of each linked broker group to a sample. */
    public static void addCharted(List<LinkState> links, Map<Series, Double> values) {
        for (LinkState link : links) {
            if (link.epoch() > 0) {
                String subject = link.group().value() + "@" + link.primary();
                values.put(new Series(Measure.SITE_EPOCH, subject), (double) link.epoch());
            }
        }
    }

    /** Returns the changes within a timeline, oldest first. */
    public static List<PrimaryChange> in(Timeline timeline) {
        List<PrimaryChange> changes = new ArrayList<>();
        Map<String, Sample> latest = new HashMap<>();
        for (Sample sample : samples(timeline)) {
            Sample before = latest.put(sample.group, sample);
            if (before != null && before.epoch < sample.epoch && !before.site.equals(sample.site)) {
                long atMs = timeline.fromMs() + sample.step * timeline.stepMs();
                changes.add(new PrimaryChange(atMs, sample.group, before.site, sample.site));
            }
        }
        return changes;
    }

    private static List<Sample> samples(Timeline timeline) {
        List<Sample> samples = new ArrayList<>();
        for (Timeline.Line line : timeline.of(Measure.SITE_EPOCH).lines()) {
            String[] groupAndSite = line.of().split("@", 2);
            for (int step = 0; step < line.values().size(); step++) {
                Double epoch = line.values().get(step);
                if (epoch != null) {
                    samples.add(new Sample(step, epoch, groupAndSite[0], groupAndSite[1]));
                }
            }
        }
        samples.sort(Comparator.comparingInt(Sample::step).thenComparingDouble(Sample::epoch));
        return samples;
    }
}
