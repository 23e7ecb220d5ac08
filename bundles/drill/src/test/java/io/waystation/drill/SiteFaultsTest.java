package io.waystation.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

final class SiteFaultsTest {
    @Test
    void onlyALossAboveTheEffectiveLimitIsAViolation() {
        Map<String, Long> losses = Map.of("at", 64L << 20, "above", (64L << 20) + 1);

        assertEquals(List.of(), SiteFaults.aboveLimit(losses, Map.of()));
        assertEquals(
                List.of("above has 67108865 bytes; the limit is 67108864"),
                SiteFaults.aboveLimit(losses, Map.of("dr.lag.bytesMax", "64MiB")));
    }
}
