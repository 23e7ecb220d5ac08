package io.waystation.management.security.quota;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.KeyValues;
import io.waystation.internal.access.RateLimit;
import io.waystation.management.ManagementException;
import io.waystation.management.security.quota.Quota.Kind;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Tests the validation and the stored format of quotas. */
final class StoredQuotasTest {
    private static final Quota SHOP = new Quota(Kind.SEND, "shop", "*", 500, 0, 0);
    private static final Quota BILLING = new Quota(Kind.CONSUME, "billing", "orders", 0, 1_000, 60);
    private static final Map<String, String> LEVEL_3 =
            Map.of("quota.0", "CONSUME,billing,orders,0,1000,60;SEND,shop,*,500,0,0");

    private final Map<String, String> values = new TreeMap<>();

    private KeyValues shared() {
        return new KeyValues(1, values, List.of());
    }

    private void put(Quota quota) {
        values.putAll(StoredQuotas.put(shared(), quota));
    }

    @Test
    void keepsTheLevel3Format() {
        put(SHOP);
        put(BILLING);
        assertEquals(LEVEL_3, values);
        assertEquals(List.of(BILLING, SHOP), StoredQuotas.read(LEVEL_3));
        assertEquals(
                List.of(new RateLimit(RateLimit.Kind.SEND, "shop", "*", 500)),
                StoredQuotas.rateLimits(LEVEL_3));
    }

    @Test
    void refusesInvalidQuotas() {
        for (Quota quota :
                List.of(
                        new Quota(Kind.SEND, "a;b", "T", 1, 0, 0),
                        new Quota(Kind.CONSUME, "*", "T", 1, 0, 0),
                        new Quota(Kind.CONSUME, "g", "a,b", 1, 0, 0),
                        new Quota(Kind.CONSUME, "g", "ORDERS.IN", 1, 0, 0),
                        new Quota(Kind.SEND, "shop", "a;b", 1, 0, 0),
                        new Quota(Kind.SEND, "shop", "ORDERS.*", 1, 0, 0),
                        new Quota(Kind.CONSUME, "g", "%RETRY%g", 1, 0, 0),
                        new Quota(Kind.CONSUME, "g", "T", -1, 1, 0),
                        new Quota(Kind.CONSUME, "g", "T", 0, 0, 0),
                        new Quota(Kind.SEND, "shop", "T", 1, 1, 0))) {
            assertThrows(ManagementException.class, () -> put(quota), quota::toString);
        }
    }

    @Test
    void limitsTheNumberOfQuotas() {
        IntStream.range(0, StoredQuotas.QUOTAS_MAX)
                .forEach(i -> put(new Quota(Kind.SEND, "shop", "T" + i, 1, 0, 0)));
        assertTrue(
                assertThrows(ManagementException.class, () -> put(SHOP))
                        .getMessage()
                        .contains("200 quotas"));
        put(new Quota(Kind.SEND, "shop", "T0", 2, 0, 0));
        assertEquals(StoredQuotas.QUOTAS_MAX, StoredQuotas.read(values).size());
    }
}
