package io.waystation.management.security.quota;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.internal.status.RateLimitCounts;
import io.waystation.management.core.connect.ReplicaFacts;
import io.waystation.management.security.quota.QuotaStatus.State;

import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

final class QuotaStatusTest {
    private static final Quota SHOP = new Quota(Quota.Kind.SEND, "shop", "*", 500, 0, 0);
    private static final ReplicaFacts UNREACHABLE = new ReplicaFacts("h:10911", Map.of());

    private static ReplicaFacts master(RateLimitCounts counts) {
        Map<String, String> runtime = new HashMap<>(Map.of("waystation.role", "master"));
        counts.addTo(runtime, SHOP.key());
        return new ReplicaFacts("h:10911", runtime);
    }

    private static State stateWith(ReplicaFacts... oneOfEachGroup) {
        return QuotaStatus.of(SHOP, Stream.of(oneOfEachGroup).map(List::of).toList()).state();
    }

    @Test
    void addsUpTheCountsOfAllGroups() {
        QuotaStatus status =
                QuotaStatus.of(
                        SHOP,
                        List.of(
                                List.of(master(new RateLimitCounts(1, 20, false)), UNREACHABLE),
                                List.of(master(new RateLimitCounts(3, 40, false)))));
        assertEquals(List.of(4L, 60L), List.of(status.delayed(), status.refused()));
    }

    @Test
    void isIdleOnlyIfTheMasterOfEveryGroupSaysSo() {
        ReplicaFacts idle = master(RateLimitCounts.NONE);
        assertEquals(State.IDLE, stateWith(idle, idle));
        assertEquals(State.UNKNOWN, stateWith(idle, UNREACHABLE));
        assertEquals(State.UNKNOWN, stateWith());
        assertEquals(
                State.LIMITING, stateWith(master(new RateLimitCounts(1, 0, true)), UNREACHABLE));
    }
}
