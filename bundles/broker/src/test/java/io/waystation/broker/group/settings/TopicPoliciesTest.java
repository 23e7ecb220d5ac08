package io.waystation.broker.group.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.config.DataRules;
import io.waystation.broker.group.config.TopicPolicies;
import io.waystation.broker.group.format.Names;
import io.waystation.internal.settings.data.TopicPolicy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;
import java.util.Optional;

final class TopicPoliciesTest {
    @Test
    void retentionAndQuotaEachComeFromTheMostSpecificPolicy() {
        TopicPolicies policies =
                DataRules.of(
                                Map.of(
                                        "policy.*", "untilConsumed=1h quota=1GB",
                                        "policy.pay*", "age=30d",
                                        "policy.pay-test", "quota=unlimited"))
                        .policies();
        assertEquals("age=30d", policies.retentionOf("pay-test").orElseThrow().text());
        assertEquals(1 << 30, policies.quotaBytes("payments"));
        assertEquals(0, policies.quotaBytes("pay-test"));
        for (String topic : List.of("%DLQ%g", "%RETRY%g", Names.TRACE_TOPIC)) {
            assertEquals(Optional.empty(), policies.retentionOf(topic));
        }
    }

    /** Stored policies rely on this: an inherited age would delete what the size has kept. */
    @Test
    void aPolicyInheritsNoRetentionLimitFromAWiderPattern() {
        TopicPolicies policies =
                DataRules.of(Map.of("policy.pay*", "age=30d", "policy.payments", "size=100GiB"))
                        .policies();
        assertEquals("size=100GiB", policies.retentionOf("payments").orElseThrow().text());
        assertEquals("age=30d", policies.retentionOf("payroll").orElseThrow().text());
    }

    @Test
    void keepsTheFormatOfLevel4() {
        TopicPolicy policy = new TopicPolicy("a*", 0L, 1_025L, 5_400_000L, 10L << 30);
        String text = "age=unlimited size=1025B untilConsumed=90min quota=10GiB";
        assertEquals("policy.a*", policy.key());
        assertEquals(text, policy.text());
        assertEquals(policy, TopicPolicy.parse("a*", text));
    }

    @ParameterizedTest
    @CsvSource({
        "a*b, age=1d, the pattern",
        "'', age=1d, the pattern",
        "T, age=86400, age must be a number with a unit",
        "T, age=-1d, age must be",
        "T, age=1GB, age must be",
        "T, size=9999999999999TB, size must be",
        "T, untilConsumed=1s, untilConsumed must be",
        "T, untilConsumed=unlimited, untilConsumed must be",
        "T, age=1h untilConsumed=2h, untilConsumed must not",
        "T, size=2GB quota=1GB, quota must be larger",
        "T, age=1h age=2h, each limit",
        "T, ttl=1h, the limits are"
    })
    void aBadPolicyFailsWithItsNameAndCause(String pattern, String text, String cause) {
        String error =
                String.valueOf(
                        assertThrows(
                                        IllegalArgumentException.class,
                                        () -> TopicPolicy.parse(pattern, text))
                                .getMessage());
        assertTrue(error.startsWith("Policy '" + pattern + "': " + cause), error);
    }
}
