package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.bodies;
import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.simulation.jms.Requests.ids;
import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.simulation.jms.Requests.numbers;
import static io.waystation.wire.jms.JmsField.BODY;
import static io.waystation.wire.jms.JmsField.DELIVERY_IDS;
import static io.waystation.wire.jms.JmsField.DESTINATION;
import static io.waystation.wire.jms.JmsField.EXPIRATION;
import static io.waystation.wire.jms.JmsField.NON_PERSISTENT;
import static io.waystation.wire.jms.JmsOperation.ACKNOWLEDGE;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.health.DiskUsage;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

/** Tests the expiry queue that destinations have without a policy. */
final class JmsExpiryTest {
    private static final JmsAddress A = JmsAddress.queue("A");
    private static final JmsAddress EXPIRED = JmsAddress.queue("WAYSTATION.EXPIRED");
    private static final String OVERFLOW = "JMS_EXPIRY_QUEUE_FULL WAYSTATION.EXPIRED";

    private final JmsNode node = JmsNode.withReliableDisk(1);
    private final ModelClient client = node.connect();

    @Test
    void persistentMessagesAreKeptAndCanBeRetried() {
        client.send(
                expiring(A, "prefetched"),
                expiring(A, "waiting"),
                expiring(A, "transient").with(NON_PERSISTENT, true));
        List<JmsFields> prefetched = client.receive(client.open(A), 1);
        client.call(
                ACKNOWLEDGE, fields(DELIVERY_IDS, ids(prefetched)).with(JmsField.EXPIRED, true));
        node.advanceTime(5_000);
        node.crash();

        assertEquals(3L, client.attribute(A, "expired"));
        assertEquals(List.of(), node.alarms());
        assertEquals(2, client.transfer(JmsCommand.RETRY, fields(DESTINATION, EXPIRED)));
        assertEquals(List.of("prefetched", "waiting"), client.consume(client.open(A)));
        node.assertEmpty();
    }

    @Test
    void aPolicyKeepsItsMeaning() {
        JmsAddress b = JmsAddress.queue("B");
        client.putPolicy("A", Map.of("expiryQueue", ""));
        client.putPolicy("B", Map.of("expiryQueue", "OLD"));
        client.send(expiring(A, "discarded"), expiring(b, "kept").with(NON_PERSISTENT, true));
        node.advanceTime(5_000);

        assertEquals(List.of("kept"), client.consume(client.open(JmsAddress.queue("OLD"))));
        node.assertEmpty();
    }

    @Test
    void aMessageFromASlowClockIsKeptAndRaisesAnAlarmForAnHour() {
        client.listen(client.open(A));
        client.send(message(A, "late").with(EXPIRATION, node.clock.wallMs() - 60_000));
        node.advanceTime(2_000);

        assertEquals(List.of(), bodies(client.received));
        assertEquals(List.of("late"), client.consume(client.open(EXPIRED)));
        assertEquals(List.of("JMS_EXPIRED_ON_ARRIVAL queue A"), node.alarms());
        String text = node.engine.alarms().list().getFirst().message();
        assertTrue(text.contains("the JMS client client-") && text.contains("600"), text);
        node.advanceTime(3_600_000);
        assertEquals(List.of(), node.alarms());
    }

    @Test
    void aFullQueueDropsItsOldestExpiredMessagesButNoOthers() {
        client.send(message(EXPIRED, "sent"));
        assertEquals(1L << 30, client.attribute(EXPIRED, "bytesMax"));
        client.configure(EXPIRED, "messagesMax", 3L);
        client.send(
                numbers(0, 3_000).stream()
                        .map(body -> expiring(A, body))
                        .toArray(JmsFields[]::new));
        node.advanceTime(5_000);

        assertEquals(List.of(OVERFLOW), node.alarms());
        assertEquals(2_998, client.figures(EXPIRED).dropped());
        assertEquals(List.of("sent", "2998", "2999"), client.consume(client.open(EXPIRED)));
        node.assertEmpty();
    }

    @Test
    void expiredMessagesGiveWayBeforeTheDiskRefusesASend() {
        for (int i = 0; i < 10; i++) {
            client.send(expiring(A, "").with(BODY, new byte[1_000_000]));
        }
        node.advanceTime(5_000);
        assertEquals(10L, client.attribute(EXPIRED, "depth"));

        leaveRoom(5_500_000);
        assertEquals(5L, client.attribute(EXPIRED, "depth"));
        assertTrue(node.alarms().contains(OVERFLOW));
        client.send(message(A, "accepted"));

        leaveRoom(100_000);
        assertEquals(List.of("accepted"), client.consume(client.open(A)));
        node.assertEmpty();
    }

    /** Reply queues would otherwise accumulate until no destination can be created. */
    @Test
    void anIdleQueueIsDeletedAlthoughItsMessagesHaveExpired() {
        client.putPolicy("A", Map.of("autoDeleteMs", 10_000L));
        client.send(expiring(A, "late"));
        node.advanceTime(60_000);
        assertEquals(List.of(EXPIRED.name()), client.destinations());
    }

    private void leaveRoom(long bytes) {
        DiskUsage full = JmsNode.ALMOST_FULL;
        node.disk = new DiskUsage(full.total(), full.usable() - full.roomBytes() + bytes);
        node.advanceTime(5_000);
    }

    private JmsFields expiring(JmsAddress queue, String body) {
        return message(queue, body).with(EXPIRATION, node.clock.wallMs() + 1_000);
    }
}
