package io.waystation.system.recovery;

import static io.waystation.system.drill.TestCluster.GROUP;
import static io.waystation.system.drill.TestCluster.NAMES;
import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.client.ClientFailure;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.ProducerOptions;
import io.waystation.system.client.RocketClient;
import io.waystation.system.drill.AcknowledgedMessages;
import io.waystation.system.drill.SlowFsyncs;
import io.waystation.system.drill.TestCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

/** Tests on real processes when a master that still runs is replaced, and when it is not. */
@Tag("full")
@Tag("recovery")
final class FailingMasterTest {
    private static final String TOPIC = "Orders";
    private static final String LIMITED_TOPIC = "Limited";
    private static final Duration TAKEOVER_MAX = Duration.ofSeconds(15);

    /** By default, it lasts four times as long as the replacement of a slow master may take. */
    private static final Duration OVERLOAD =
            Duration.ofSeconds(Long.getLong("overload.seconds", 60));

    private static final int OVERLOAD_SENDERS = 256;
    private static final ProducerOptions CLIENT_DEFAULTS =
            ProducerOptions.of("shop").timeoutMs(3_000).pollMs(30_000);

    @ParameterizedTest
    @ValueSource(strings = {"sync", "raft"})
    void aDefaultClientContinuesWhenTheMasterAndControllerLeaderIsSlow(String strategy)
            throws Exception {
        SlowFsyncs.requireTools();
        try (TestCluster nodes = new TestCluster(PROCESS, 1, strategy, Map.of())) {
            start(nodes);
            String slow = nodes.cluster().controllerLeader();
            String other = slow.equals("n1") ? "n2" : "n1";
            if (!nodes.master().equals(slow)) {
                nodes.run(other, "broker-group", "hand-over", GROUP, slow);
                nodes.awaitStable(other);
            }
            String nameServers = nodes.cluster().nameServers();
            try (AcknowledgedMessages messages = new AcknowledgedMessages(nameServers, TOPIC);
                    RocketClient client = ClientVersion.V5_5_0.connect(nameServers);
                    Producer producer = client.producer(CLIENT_DEFAULTS)) {
                messages.awaitMoreIn(GROUP);
                nodes.await("a send", () -> sends(producer, TOPIC));
                try (var _ = new SlowFsyncs(nodes, List.of(slow), Duration.ofSeconds(4))) {
                    long startNs = System.nanoTime();
                    nodes.await("a failed send", () -> !sends(producer, TOPIC));
                    nodes.await("a send", () -> sends(producer, TOPIC));
                    Duration outage = Duration.ofNanos(System.nanoTime() - startNs);
                    System.out.println(strategy + ": sends resumed after " + outage);
                    assertTrue(outage.compareTo(TAKEOVER_MAX) <= 0, outage::toString);
                    assertNotEquals(slow, nodes.master());
                }
                assertEquals(Set.of(), messages.missing(nameServers));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"sync", "raft"})
    void equallySlowDisksMoveNoMaster(String strategy) throws Exception {
        SlowFsyncs.requireTools();
        try (TestCluster nodes = new TestCluster(PROCESS, 1, strategy, Map.of())) {
            start(nodes);
            String nameServers = nodes.cluster().nameServers();
            try (AcknowledgedMessages messages = new AcknowledgedMessages(nameServers, TOPIC)) {
                messages.awaitMoreIn(GROUP);
                try (var _ = new SlowFsyncs(nodes, NAMES, Duration.ofMillis(700))) {
                    nodes.await(
                            "an alarm for every disk", () -> slowDiskAlarms(nodes) == NAMES.size());
                    Thread.sleep(TAKEOVER_MAX);
                }
                nodes.awaitStable("n1");
                nodes.await("the end of the alarms", () -> slowDiskAlarms(nodes) == 0);
                assertNoMasterWasReplaced(nodes);
                assertEquals(Set.of(), messages.missing(nameServers));
            }
        }
    }

    @Test
    void overloadAndQuotasMoveNoMaster() throws Exception {
        try (TestCluster nodes = new TestCluster(PROCESS, 1, "sync", Map.of())) {
            start(nodes);
            nodes.run("n1", "topic", "create", LIMITED_TOPIC);
            nodes.run("n1", "rate-limit", "set", LIMITED_TOPIC, "--sender", "*", "--rate", "1");
            AtomicLong accepted = new AtomicLong();
            AtomicLong failed = new AtomicLong();
            try (RocketClient client = ClientVersion.V5_5_0.connect(nodes.cluster().nameServers());
                    Producer producer = client.producer(CLIENT_DEFAULTS);
                    ExecutorService senders = Executors.newCachedThreadPool()) {
                long endNs = System.nanoTime() + OVERLOAD.toNanos();
                for (int i = 0; i < OVERLOAD_SENDERS; i++) {
                    String topic = i % 8 == 0 ? LIMITED_TOPIC : TOPIC;
                    senders.execute(() -> {
                        while (System.nanoTime() - endNs < 0) {
                            (sends(producer, topic) ? accepted : failed).incrementAndGet();
                        }
                    });
                }
            }
            System.out.println("overload: " + accepted + " sends accepted, " + failed + " failed");
            assertTrue(
                    accepted.get() > 0 && failed.get() > 0,
                    "the load must exceed what the group accepts");
            nodes.awaitStable("n1");
            assertNoMasterWasReplaced(nodes);
        }
    }

    private static void start(TestCluster nodes) {
        nodes.start();
        nodes.awaitStable("n1");
        nodes.awaitRoutes(1);
        nodes.run("n1", "topic", "create", TOPIC);
    }

    private static boolean sends(Producer producer, String topic) {
        try {
            var _ = producer.send(Outgoing.of(topic, "order"));
            return true;
        } catch (ClientFailure failure) {
            return false;
        }
    }

    private static long slowDiskAlarms(TestCluster nodes) {
        String findings = nodes.execute("n1", "cluster", "check").out();
        return NAMES.stream()
                .filter(node -> findings.matches("(?s).*DISK_SLOW(, \\w+)*, " + node + ".*"))
                .count();
    }

    private static void assertNoMasterWasReplaced(TestCluster nodes) {
        List<String> causes =
                nodes.query("n1", "broker-group", "history", GROUP).findValuesAsText("cause");
        System.out.println("elections: " + causes);
        assertFalse(causes.isEmpty());
        assertFalse(causes.contains("HANDED_OVER"), causes::toString);
    }
}
