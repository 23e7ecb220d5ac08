package io.waystation.management.monitoring.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.internal.site.DisasterRecovery.Lag;
import io.waystation.internal.site.DisasterRecovery.LinkState;
import io.waystation.internal.site.DisasterRecovery.Protection;
import io.waystation.internal.site.SeedingProgress;
import io.waystation.spi.GroupName;
import io.waystation.spi.text.Text;

import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

final class PrimaryChangeTest {
    private final TimelineBuilder timeline = new TimelineBuilder(1_000, 100, 12);

    private void sample(long atMs, String group, String primary, int epoch) {
        LinkState link =
                new LinkState(
                        new GroupName(group),
                        primary,
                        "",
                        epoch,
                        "",
                        Lag.UNKNOWN,
                        Text.EMPTY,
                        new Protection("async", "async", "unknown", -1, Text.EMPTY),
                        SeedingProgress.NONE);
        Map<Series, Double> values = new HashMap<>();
        PrimaryChange.addCharted(List.of(link), values);
        values.forEach((series, value) -> timeline.add(atMs, series, value));
    }

    @Test
    void findsChangesAfterAGapAndWithinOneStep() {
        sample(1_000, "g1", "a", 1);
        sample(1_000, "g2", "a", 1);
        sample(1_300, "g1", "b", 2);
        sample(1_400, "g1", "b", 2);
        sample(1_510, "g2", "b", 2);
        sample(1_520, "g2", "a", 3);
        assertEquals(
                List.of(
                        new PrimaryChange(1_300, "g1", "a", "b"),
                        new PrimaryChange(1_500, "g2", "a", "b"),
                        new PrimaryChange(1_500, "g2", "b", "a")),
                PrimaryChange.in(timeline.build()));
    }

    @Test
    void pairingAndANewEpochAtTheSameSiteAreNoChange() {
        sample(1_000, "g1", "b", 0);
        sample(1_100, "g1", "a", 1);
        sample(1_200, "g1", "a", 2);
        sample(1_300, "g1", "b", 1);
        assertEquals(List.of(), PrimaryChange.in(timeline.build()));
    }
}
