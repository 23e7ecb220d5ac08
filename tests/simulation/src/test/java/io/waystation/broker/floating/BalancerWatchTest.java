package io.waystation.broker.floating;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.floating.BalancerProbe.Result;
import io.waystation.broker.floating.BalancerProbe.Verdict;
import io.waystation.internal.route.BrokerRoute;
import io.waystation.internal.route.PublishedAddress;
import io.waystation.nameserver.LocalNameServer;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.alarm.ReplicaAlarms;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Tests the decisions of one replica in virtual time, against a real route table. */
final class BalancerWatchTest {
    private static final GroupName GROUP = new GroupName("g1");
    private static final NodeId SELF = new NodeId("n1");
    private static final NodeId OTHER = new NodeId("n2");
    private static final PublishedAddress ADDRESS = new PublishedAddress("lb:1", "outer:1");

    private final LocalNameServer nameServer = new LocalNameServer();
    private final Map<String, String> alarms = new HashMap<>();
    private final Set<String> probed = new HashSet<>();
    private final BalancerWatch watch =
            new BalancerWatch(
                    GROUP,
                    SELF,
                    nameServer.registry(),
                    new Alarms(),
                    () -> this.checks,
                    this::probe);
    private long checks;
    private boolean isChecked = true;
    private Verdict verdict = Verdict.WORKS;
    private long nowNs;

    @AfterEach
    void close() {
        nameServer.close();
    }

    @Test
    void publishesOnlyAfterAProbeAndUntilFailuresAreConfirmed() {
        run(7, Verdict.FAILS, ADDRESS);
        assertEquals(PublishedAddress.NONE, watch.current());
        assertTrue(alarms.get(BalancerWatch.ALARM).endsWith("lb:1 does not work: refused"));

        run(2, Verdict.WORKS, ADDRESS);
        assertEquals(ADDRESS, watch.current());
        assertEquals(Map.of(), alarms);

        run(5, Verdict.FAILS, ADDRESS);
        assertEquals(ADDRESS, watch.current());
        run(4, Verdict.FAILS, ADDRESS);
        assertEquals(PublishedAddress.NONE, watch.current());
        assertEquals(Set.of(BalancerWatch.ALARM), alarms.keySet());

        run(1, Verdict.FAILS, PublishedAddress.NONE);
        assertEquals(Map.of(), alarms);
        assertEquals(Set.of("lb:1"), probed);
    }

    @Test
    void keepsTheAddressWhileTheMasterItselfIsDown() {
        run(2, Verdict.WORKS, ADDRESS);
        run(60, Verdict.UNKNOWN, ADDRESS);
        assertEquals(ADDRESS, watch.current());
        assertEquals(Map.of(), alarms);
    }

    @Test
    void probesAChangedAddressAgain() {
        run(3, Verdict.WORKS, ADDRESS);
        run(3, Verdict.UNKNOWN, new PublishedAddress("", "outer:1"));
        assertEquals(PublishedAddress.NONE, watch.current());
        assertEquals(Set.of("lb:1", "outer:1"), probed);
    }

    @Test
    void raisesNoAlarmIfAnotherReplicaGetsThrough() {
        publish(OTHER, 1, ADDRESS);
        run(20, Verdict.FAILS, ADDRESS);
        assertEquals(Map.of(), alarms);
    }

    @Test
    void warnsWhileNoBalancerChecksThisReplica() {
        isChecked = false;
        run(60, Verdict.WORKS, PublishedAddress.NONE);
        run(35, Verdict.WORKS, ADDRESS);
        assertEquals(Map.of(), alarms);
        run(10, Verdict.WORKS, ADDRESS);
        assertEquals(Set.of(BalancerWatch.UNCHECKED_ALARM), alarms.keySet());
        isChecked = true;
        run(1, Verdict.WORKS, ADDRESS);
        assertEquals(Map.of(), alarms);
    }

    private void run(int seconds, Verdict next, PublishedAddress desired) {
        verdict = next;
        for (int i = 0; i < seconds; i++) {
            publish(SELF, 0, watch.current());
            nowNs += TimeUnit.SECONDS.toNanos(1);
            checks += isChecked ? 1 : 0;
            watch.poll(desired, nowNs);
        }
    }

    private void publish(NodeId node, long id, PublishedAddress address) {
        nameServer
                .registry()
                .publish(
                        new BrokerRoute("C", GROUP, node, "z", id, node + ":1", new Term(1)),
                        "",
                        address);
    }

    private CompletableFuture<Result> probe(String balancer, String master) {
        probed.add(balancer);
        assertEquals("n1:1", master);
        return CompletableFuture.completedFuture(new Result(verdict, "refused"));
    }

    private final class Alarms implements ReplicaAlarms {
        @Override
        public void raise(ReplicaAlarm alarm, long durationMs) {
            alarms.put(alarm.kind(), alarm.message());
        }

        @Override
        public void clear(String kind, String subject) {
            alarms.remove(kind);
        }
    }
}
