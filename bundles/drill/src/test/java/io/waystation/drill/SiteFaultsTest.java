package io.waystation.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.SiteLayout;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Set;

final class SiteFaultsTest {
    @Test
    void aRetainedStoreLosesOnlyWhatTheGroupLacks() {
        Map<ObservedMessage, Integer> store =
                Map.of(observed(1, 0, 0), 100, observed(2, 1, 0), 20, observed(3, 2, 0), 3);

        assertEquals(
                23, SiteFaults.lostBytes(store, List.of(observed(1, 0, 7), observed(4, 1, 8))));
    }

    @Test
    void quarantineExcusesNoLossOfASynchronousGroup() {
        Set<ObservedMessage> quarantined = Set.of(observed(1, 0, 0));

        assertEquals(quarantined, SiteFaults.permittedLosses(quarantined, plan(Map.of())));
        assertEquals(
                Set.of(), SiteFaults.permittedLosses(quarantined, plan(Map.of("dr.mode", "sync"))));
        assertEquals(
                Set.of(),
                SiteFaults.permittedLosses(quarantined, plan(Map.of("dr.groupModes", "g1@sync"))));
    }

    private static ClusterPlan plan(Map<String, String> settings) {
        return new ClusterPlan(1, 1, ClusterPlan.SINGLE, settings, SiteLayout.TWO_AND_WITNESS);
    }

    private static ObservedMessage observed(long sequence, long offset, long atNs) {
        return new ObservedMessage(
                new MessageLabel("p", sequence), new MessageLocation("g1", 0, offset), atNs);
    }

    @Test
    void onlyALossAboveTheLimitIsAViolation() {
        Map<String, Long> losses = Map.of("at", 64L << 20, "above", (64L << 20) + 1);

        assertEquals(List.of(), SiteFaults.aboveLimit(losses, 256L << 20));
        assertEquals(
                List.of("above has 67108865 bytes; the limit is 67108864"),
                SiteFaults.aboveLimit(losses, 64L << 20));
    }
}
