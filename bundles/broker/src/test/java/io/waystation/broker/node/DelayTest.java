package io.waystation.broker.node;

import static io.waystation.broker.node.BrokerFixture.assertCode;
import static io.waystation.broker.node.BrokerFixture.bodies;
import static io.waystation.broker.node.BrokerFixture.messages;
import static io.waystation.broker.node.BrokerFixture.property;
import static io.waystation.broker.node.BrokerFixture.pull;
import static io.waystation.broker.node.BrokerFixture.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.config.DelayLevels;
import io.waystation.broker.node.BrokerFixture.Client;
import io.waystation.spi.WaystationException;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.header.SendResponseHeader;
import io.waystation.wire.message.RecallHandle;
import io.waystation.wire.message.StoredMessage;

import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Tests delay levels, scheduled delivery and message recall over the wire protocol. */
final class DelayTest {
    private static final String KEY = "7F0000010000000000000000000000AB";

    @RegisterExtension final BrokerFixture fixture = new BrokerFixture();
    private final Client client = fixture.client();

    @Test
    void deliversAfterADelayLevelWithoutItsProperty() throws Exception {
        long sentMs = System.currentTimeMillis();
        assertCode(0, client.call(send("T", 1, "a", property("DELAY", "2") + property("A", "b"))));
        StoredMessage message = awaitMessage(1, 0);
        assertTrue(message.storeTimestamp() >= sentMs + BrokerFixture.PENDING.levelMs(2));
        assertEquals("2", message.property("DELAY"));
        assertEquals("b", message.property("A"));
        assertEquals("DefaultCluster", message.property("CLUSTER"));
    }

    @Test
    void aDelayLevelIsDueBeforeATimerThatIsJustLater() throws Exception {
        assertCode(0, client.call(send("T", 1, "level", property("DELAY", "2"))));
        long laterMs = System.currentTimeMillis() + BrokerFixture.PENDING.levelMs(2) + 1;
        String at = property("TIMER_DELIVER_MS", Long.toString(laterMs));
        assertCode(0, client.call(send("T", 1, "timer", at)));
        assertEquals("2", awaitMessage(1, 0).property("DELAY"));
    }

    @Test
    void supportsEveryDeliveryTimeProperty() throws Exception {
        long nowMs = System.currentTimeMillis();
        assertCode(0, client.call(send("T", 0, "sec", property("TIMER_DELAY_SEC", "1"))));
        assertCode(0, client.call(send("T", 1, "ms", property("TIMER_DELAY_MS", "150"))));
        String at = property("TIMER_DELIVER_MS", Long.toString(nowMs + 200));
        assertCode(0, client.call(send("T", 2, "at", at)));
        String both = property("TIMER_DELAY_SEC", "3000") + property("DELAY", "1");
        assertCode(0, client.call(send("T", 3, "level first", both)));
        long[] delaysMs = {1_000, 150, 200, BrokerFixture.PENDING.levelMs(1)};
        for (int queue = 0; queue < delaysMs.length; queue++) {
            StoredMessage message = awaitMessage(queue, 0);
            long waitedMs = message.storeTimestamp() - nowMs;
            assertTrue(waitedMs >= delaysMs[queue], "queue " + queue + " after " + waitedMs);
            assertEquals(
                    1,
                    Stream.of("TIMER_DELAY_SEC", "TIMER_DELAY_MS", "TIMER_DELIVER_MS")
                            .filter(name -> message.property(name) != null)
                            .count());
        }
    }

    @Test
    void aReceivedTimerMessageIsSentOnWithoutDelay() throws Exception {
        assertCode(0, client.call(send("T", 0, "sec", property("TIMER_DELAY_SEC", "1"))));
        assertCode(0, client.call(send("T", 1, "ms", property("TIMER_DELAY_MS", "900"))));
        for (int queue = 0; queue < 2; queue++) {
            String received =
                    StandardCharsets.UTF_8
                            .decode(awaitMessage(queue, 0).propertiesBytes())
                            .toString();
            String later =
                    property(
                            "TIMER_DELIVER_MS",
                            Long.toString(System.currentTimeMillis() + 600_000));
            assertCode(0, client.call(send("U", queue, "rescheduled", later + received)));
            assertCode(0, client.call(send("U", queue, "copy", received)));
            assertEquals(List.of("copy"), bodies(client.call(pull("g", "U", queue, 0))));
        }
    }

    @Test
    void deliversImmediatelyForPastTimeOrLevelZero() throws Exception {
        assertCode(0, client.call(send("T", 0, "past", property("TIMER_DELIVER_MS", "1000"))));
        assertCode(0, client.call(send("T", 0, "before", property("TIMER_DELAY_SEC", "-5"))));
        assertCode(0, client.call(send("T", 0, "zero", property("DELAY", "0"))));
        assertEquals(List.of("past", "before", "zero"), bodies(client.call(pull("g", "T", 0, 0))));
    }

    @Test
    void rejectsInvalidOrTooDistantDeliveryTime() throws Exception {
        for (String name : List.of("DELAY", "TIMER_DELAY_SEC", "TIMER_DELAY_MS")) {
            assertCode(13, client.call(send("T", 0, "a", property(name, "soon"))));
        }
        String max = Long.toString(Long.MAX_VALUE);
        assertCode(13, client.call(send("T", 0, "a", property("TIMER_DELAY_SEC", max))));
        assertCode(13, client.call(send("T", 0, "a", property("TIMER_DELAY_MS", "3600001"))));
        assertCode(13, client.call(send("T", 0, "a", property("TIMER_DELIVER_MS", max))));
        assertCode(17, client.call(pull("g", "T", 0, 0)));
    }

    @Test
    void clampsDelayLevelToHighest() throws Exception {
        assertCode(0, client.call(send("T", 0, "a", property("DELAY", "99"))));
        assertNotNull(awaitMessage(0, 0));
    }

    @Test
    void recallsScheduledMessage() throws Exception {
        String handle = sendRecallable("gone");
        RemotingCommand recalled = client.call(recall("T", handle));
        assertCode(0, recalled);
        assertEquals(KEY, recalled.optionalText("msgId"));
        assertCode(0, client.call(recall("T", handle)));
        RecallHandle decoded = RecallHandle.decode(handle);
        assertEquals("T", decoded.topic());
        assertEquals("broker-a", decoded.brokerName());
        assertEquals(KEY, decoded.uniqueKey());
    }

    @Test
    void rejectsInvalidRecallHandles() throws Exception {
        String handle = sendRecallable("stays");
        assertCode(13, client.call(recall("T", "nonsense")));
        assertCode(13, client.call(recall("T", "%%%")));
        assertCode(13, client.call(recall("U", handle)));
        String elsewhere = new RecallHandle("T", "broker-b", 1, KEY).encode();
        assertCode(13, client.call(recall("T", elsewhere)));
        String other = new RecallHandle("T", "broker-a", 1, KEY).encode();
        assertCode(604, client.call(recall("T", other)));
    }

    @Test
    void unscheduledMessageHasNoRecallHandle() throws Exception {
        RemotingCommand response = client.call(send("T", 0, "a", property("UNIQ_KEY", KEY)));
        assertNull(response.optionalText("recallHandle"));
    }

    @Test
    void parsesDelayLevelSetting() {
        assertEquals(18, DelayLevels.parse(DelayLevels.DEFAULT).size());
        assertEquals(
                List.of(1_000L, 120_000L, 10_800_000L, 345_600_000L),
                DelayLevels.parse(" 1s 2m  3h 4d "));
        Assertions.assertThrows(WaystationException.class, () -> DelayLevels.parse("1s 2x"));
    }

    private String sendRecallable(String body) throws Exception {
        String properties = property("TIMER_DELAY_SEC", "3000") + property("UNIQ_KEY", KEY);
        RemotingCommand response = client.call(send("T", 0, body, properties));
        assertCode(0, response);
        assertEquals(0, SendResponseHeader.decode(response).queueOffset());
        return Objects.requireNonNull(response.optionalText("recallHandle"));
    }

    private static RemotingCommand recall(String topic, String handle) {
        return RemotingCommand.request(RequestCode.RECALL_MESSAGE)
                .add("producerGroup", "producers")
                .add("topic", topic)
                .add("recallHandle", handle);
    }

    /** Long-polls for the message at an offset and returns it. */
    private StoredMessage awaitMessage(int queueId, long offset) throws Exception {
        return messages(client.call(pull("g", "T", queueId, offset, 0x6, "*"))).getFirst();
    }
}
