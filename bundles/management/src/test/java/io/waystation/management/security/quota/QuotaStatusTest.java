package io.waystation.management.security.quota;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.internal.status.BrokerStatus;
import io.waystation.internal.status.Latencies;
import io.waystation.internal.status.RateLimitCounts;
import io.waystation.internal.status.ReplicaStatistics;
import io.waystation.management.core.connect.ReplicaFacts;
import io.waystation.management.security.quota.QuotaStatus.State;
import io.waystation.spi.Term;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

final class QuotaStatusTest {
    private static final Quota SHOP = new Quota(Quota.Kind.SEND, "shop", "*", 500, 0, 0);
    private static final ReplicaFacts UNREACHABLE = new ReplicaFacts("h:10911", BrokerStatus.NONE);

    private static ReplicaFacts master(RateLimitCounts counts) {
        ReplicaStatistics statistics =
                new ReplicaStatistics(
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        new Latencies(0, List.of()),
                        Map.of(SHOP.key(), counts));
        return new ReplicaFacts(
                "h:10911",
                new BrokerStatus(
                        "n1",
                        "",
                        "",
                        0,
                        "master",
                        Term.NONE,
                        "n1",
                        List.of(),
                        0,
                        0,
                        0,
                        statistics,
                        List.of()));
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
