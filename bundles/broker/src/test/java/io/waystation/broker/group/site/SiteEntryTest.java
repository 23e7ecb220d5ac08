package io.waystation.broker.group.site;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.internal.site.SiteEpoch;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.HexFormat;

class SiteEntryTest {
    /**
     * A site entry as encoded by format version 1, which has been released. These bytes must never
     * change.
     */
    private static final String STORED =
            "0101"
                    + "0000000000000064"
                    + "fffffffffffffff9"
                    + "00000002"
                    + "0000100000000064"
                    + "0000000000000064"
                    + "0000000000000000"
                    + "0162";

    private static final SiteEpoch FIRST = new SiteEpoch(-7, 1, "a", 0, 0, -1);
    private static final SiteEpoch FAILED_OVER =
            new SiteEpoch(-7, 2, "b", SiteCommands.FAILOVER_GAP + 100, 100, 0);

    @Test
    void keepsItsReleasedFormat() {
        SiteEntry entry = new SiteEntry(FAILED_OVER, true, 100);
        assertEquals(entry, SiteEntry.decode(ByteBuffer.wrap(HexFormat.of().parseHex(STORED))));
        assertEquals(STORED, HexFormat.of().formatHex(entry.encode()));
    }

    @Test
    void logsDivergeAtTheEarliestRecordThatOnlyOneSiteHas() {
        SiteEpoch unshippedSwitchover = new SiteEpoch(-7, 2, "b", 500, 500, 0);
        SiteEpoch takenBack = new SiteEpoch(-7, 3, "a", SiteCommands.FAILOVER_GAP + 600, 600, 500);
        assertEquals(100, FIRST.divergenceFrom(FAILED_OVER));
        assertEquals(100, unshippedSwitchover.divergenceFrom(FAILED_OVER));
        assertEquals(100, FAILED_OVER.divergenceFrom(takenBack));
        assertEquals(600, unshippedSwitchover.divergenceFrom(takenBack));
    }
}
