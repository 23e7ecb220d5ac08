package io.waystation.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

final class SiteFaultsTest {
    @Test
    void onlyALossAboveTheLimitIsAViolation() {
        Map<String, Long> losses = Map.of("at", 64L << 20, "above", (64L << 20) + 1);

        assertEquals(List.of(), SiteFaults.aboveLimit(losses, 256L << 20));
        assertEquals(
                List.of("above has 67108865 bytes; the limit is 67108864"),
                SiteFaults.aboveLimit(losses, 64L << 20));
    }
}
