package io.waystation.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.waystation.internal.site.SiteRole;
import io.waystation.wire.ResponseCode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/** Tests the alarm of a promoted site that reaches the former primary, but not vice versa. */
@Tag("full")
@Tag("dr")
final class SplitBrainAlarmTest {
    private static final String ALARM = "DR_SPLIT_BRAIN";

    @TempDir Path directory;

    @Test
    void aFormerPrimaryThatRefusesWritesRaisesNoAlarm() throws Exception {
        try (TwoSites sites = new TwoSites(directory, "single", "single")) {
            sites.addWitness();
            sites.start();
            sites.a.stop();
            sites.b.send("promoted", 1);
            sites.cutConnections("a", "b");

            sites.a.start();
            sites.a.master();

            // This alarm takes three leases, and a split brain is reported after one.
            sites.await("DR_NO_PRIMARY", () -> sites.a.alarms().contains("DR_NO_PRIMARY"));
            assertEquals(SiteRole.PRIMARY, sites.a.status().role());
            assertEquals(ResponseCode.SERVICE_NOT_AVAILABLE, sites.a.trySend("refused").code());
            assertFalse(sites.b.alarms().contains(ALARM));
        }
    }

    @Test
    void aFormerPrimaryThatAcceptsWritesRaisesTheAlarmUntilItIsFenced() throws Exception {
        try (TwoSites sites = new TwoSites(directory, "single", "single")) {
            sites.start();
            sites.cut("a", "b");
            sites.b.link().failover(LinkedSite.GROUP, "b");
            sites.b.send("at b", 1);
            sites.a.send("at a", 1);

            sites.healConnections("b", "a");
            sites.await("the alarm", () -> sites.b.alarms().contains(ALARM));
            assertEquals(ResponseCode.SUCCESS, sites.a.trySend("still at a").code());

            sites.heal();
            sites.await("the end of the alarm", () -> !sites.b.alarms().contains(ALARM));
        }
    }
}
