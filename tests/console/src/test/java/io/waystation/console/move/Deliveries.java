package io.waystation.console.move;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.system.drill.TestCluster;

import org.awaitility.Awaitility;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Compares what applications have received with what has been sent. Thread-safe. */
final class Deliveries {
    private final Set<String> missing = new TreeSet<>();
    private final Set<String> expected = new HashSet<>();
    private final List<String> faults = new ArrayList<>();

    /** Expects a message, before it is sent, in each queue that must get a copy. */
    synchronized void expect(String body, List<String> queues) {
        for (String queue : queues) {
            expected.add(queue + ": " + body);
            missing.add(queue + ": " + body);
        }
    }

    synchronized void record(String queue, String body) {
        String delivery = queue + ": " + body;
        if (!missing.remove(delivery)) {
            fail((expected.contains(delivery) ? "Repeated in " : "Unexpected in ") + delivery);
        }
    }

    synchronized void fail(String fault) {
        faults.add(fault);
    }

    synchronized int count() {
        return expected.size() - missing.size();
    }

    /** Waits until each message has arrived, and fails if any has arrived twice. */
    void awaitAll(Runnable poll) {
        Awaitility.await()
                .atMost(TestCluster.LIMIT)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(500))
                .failFast(this::assertNoFaults)
                .untilAsserted(() -> {
                    poll.run();
                    assertNoneMissing();
                });
        assertNoFaults();
    }

    private synchronized void assertNoneMissing() {
        assertEquals(List.of(), missing.stream().limit(20).toList(), missing.size() + " missing");
    }

    private synchronized void assertNoFaults() {
        assertEquals(List.of(), faults.stream().limit(20).toList(), faults.size() + " faults");
    }
}
