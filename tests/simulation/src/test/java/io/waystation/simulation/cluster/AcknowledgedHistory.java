package io.waystation.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.waystation.broker.group.format.RecordMessages;
import io.waystation.broker.group.lifecycle.GroupStatus;
import io.waystation.broker.replica.QuarantinedTail;
import io.waystation.internal.replication.KeptMessage;
import io.waystation.spi.NodeId;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.wire.message.StoredMessage;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Records the messages that were acknowledged to producers, and verifies all replicas against them.
 */
final class AcknowledgedHistory {
    static final String TOPIC = "T";

    private final ThreeBrokers brokers;

    /** The message bodies that every replica must serve, keyed by queue offset. */
    private final NavigableMap<Long, String> required = new TreeMap<>();

    /** The bodies of acknowledged messages that may have been moved from the log to quarantine. */
    private final Set<String> atRisk = new TreeSet<>();

    AcknowledgedHistory(ThreeBrokers brokers) {
        this.brokers = brokers;
    }

    void add(Map<Long, String> acknowledged) {
        acknowledged.forEach((offset, body) ->
                assertNull(
                        required.put(offset, body),
                        "offset " + offset + " was acknowledged twice"));
    }

    void add(BackgroundProducer finished) {
        assertEquals(List.of(), finished.failed());
        for (String line : finished.acknowledged()) {
            String[] bodyAndOffset = line.split(" at ", 2);
            add(Map.of(Long.parseLong(bodyAndOffset[1]), bodyAndOffset[0]));
        }
    }

    /**
     * Records an acknowledged message that an {@code async} failover or an unclean election may
     * move from the log to quarantine.
     */
    void addAtRisk(String body) {
        atRisk.add(body);
    }

    /**
     * Stops tracking the messages that retention may have deleted: those before {@code minOffset},
     * and all those added with {@link #addAtRisk}.
     */
    void expire(long minOffset) {
        required.headMap(minOffset).clear();
        atRisk.clear();
    }

    /**
     * Checks that all reachable replicas serve the same messages, and that these include every
     * message that must have survived.
     *
     * @param isComplete whether all members are reachable, so that their quarantines can be checked
     *     too
     */
    void check(boolean isComplete) throws Exception {
        Set<Map<Long, String>> versions = new HashSet<>();
        for (NodeId node : brokers.reachableNodes()) {
            brokers.await("the last acknowledged message on " + node, () -> hasCaughtUp(node));
            try (RawClient client = new RawClient(brokers.broker(node).endpoint())) {
                Map<Long, String> stored = client.read(TOPIC, 0).headMap(required.lastKey(), true);
                required.forEach((offset, body) ->
                        assertEquals(body, stored.get(offset), "offset " + offset + " on " + node));
                versions.add(stored);
                stored.values().forEach(atRisk::remove);
            }
            for (QuarantinedTail tail : brokers.quarantine(node).list()) {
                tail.forEach(this::markQuarantined);
            }
        }
        assertEquals(1, versions.size(), "different versions of the queue");
        assertNoDivergence();
        if (isComplete) {
            assertEquals(Set.of(), atRisk, "neither in the log nor in a quarantine");
            brokers.awaitEqual();
        }
    }

    private boolean hasCaughtUp(NodeId node) {
        long committed = brokers.status(brokers.awaitSettled()).committedPosition();
        GroupStatus status = brokers.status(node);
        return status.committedPosition() >= committed && status.master() != null && hasLast(node);
    }

    private boolean hasLast(NodeId node) {
        try (RawClient client = new RawClient(brokers.broker(node).endpoint())) {
            return !client.read(TOPIC, required.lastKey()).isEmpty();
        } catch (Exception reopening) {
            return false;
        }
    }

    /**
     * Asserts that no replica is reported as diverged, so that an automatic repair cannot hide the
     * fault that caused it.
     */
    private void assertNoDivergence() throws Exception {
        for (NodeId node : brokers.reachableNodes()) {
            try (RawClient client = new RawClient(brokers.broker(node).endpoint())) {
                assertEquals(Set.of(), client.diverged(), "diverged replicas");
            }
        }
    }

    private boolean markQuarantined(LogFrame frame) {
        if (frame.kind() == FrameKind.RECORD) {
            for (KeptMessage kept :
                    new RecordMessages().read(frame.term(), BatchRecord.of(frame.payload()))) {
                StoredMessage message =
                        new StoredMessage().wrap(kept.message(), kept.message().position());
                atRisk.remove(StandardCharsets.UTF_8.decode(message.body()).toString());
            }
        }
        return true;
    }
}
