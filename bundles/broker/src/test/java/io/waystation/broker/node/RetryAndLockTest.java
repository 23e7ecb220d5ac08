package io.waystation.broker.node;

import static io.waystation.broker.node.BrokerFixture.assertCode;
import static io.waystation.broker.node.BrokerFixture.bodies;
import static io.waystation.broker.node.BrokerFixture.heartbeat;
import static io.waystation.broker.node.BrokerFixture.messages;
import static io.waystation.broker.node.BrokerFixture.property;
import static io.waystation.broker.node.BrokerFixture.pull;
import static io.waystation.broker.node.BrokerFixture.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.node.BrokerFixture.Client;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.body.LockBatchRequest;
import io.waystation.wire.body.LockBatchResponse;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.header.SendResponseHeader;
import io.waystation.wire.message.OffsetMessageId;
import io.waystation.wire.message.StoredMessage;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.List;
import java.util.Set;

final class RetryAndLockTest {
    @RegisterExtension final BrokerFixture fixture = new BrokerFixture();
    private final Client client = fixture.client();

    @Test
    void storesSentBackMessageInRetryTopic() throws Exception {
        String id =
                sendAndGetId(send("T", 1, "body", property("TAGS", "A") + property("KEYS", "k")));
        long sentMs = System.currentTimeMillis();
        assertCode(0, client.call(sendBack(id, 0, 16)));
        StoredMessage retried = awaitMessage("%RETRY%g", 0);
        assertTrue(
                retried.storeTimestamp() - sentMs >= BrokerFixture.PENDING.levelMs(3),
                "not before its delay level 3");
        assertEquals("T", retried.property("RETRY_TOPIC"));
        assertEquals(id, retried.property("ORIGIN_MESSAGE_ID"));
        assertEquals("A", retried.property("TAGS"));
        assertEquals(1, retried.reconsumeTimes());
        assertEquals(1_700_000_000_000L, retried.bornTimestamp());

        assertCode(0, client.call(sendBack(retried.offsetMessageId(), 0, 16)));
        StoredMessage again = awaitMessage("%RETRY%g", 1);
        assertEquals(2, again.reconsumeTimes());
        assertEquals(id, again.property("ORIGIN_MESSAGE_ID"), "the first one");
        assertEquals("T", again.property("RETRY_TOPIC"));
    }

    @Test
    void deadLettersMessageAfterRetryLimit() throws Exception {
        String id = sendAndGetId(send("T", 0, "body", ""));
        assertCode(0, client.call(sendBack(id, 0, 0)));
        StoredMessage dead = only("%DLQ%g");
        assertEquals("T", dead.property("DLQ_ORIGIN_TOPIC"));
        assertEquals(id, dead.property("DLQ_ORIGIN_MESSAGE_ID"));
        assertEquals("RETRY_LIMIT", dead.property("WAYSTATION_DLQ_CAUSE"));
        assertCode(0, client.call(sendBack(id, -1, 16)));
        assertEquals("REJECTED", awaitMessage("%DLQ%g", 1).property("WAYSTATION_DLQ_CAUSE"));
        assertEquals(2, bodies(client.call(pull("g", "%DLQ%g", 0, 0))).size());
        assertCode(17, client.call(pull("g", "%RETRY%g", 0, 0)));
    }

    @Test
    void delaysMessageSentDirectlyToRetryTopic() throws Exception {
        RemotingCommand retry =
                send("%RETRY%g", 0, "body", property("DELAY", "4") + property("A", "b"));
        assertCode(0, client.call(retry.remove("j").add("j", 2).add("l", 2)));
        StoredMessage stored = awaitMessage("%RETRY%g", 0);
        assertEquals("4", stored.property("DELAY"));
        assertEquals("b", stored.property("A"));
        assertEquals(2, stored.reconsumeTimes());
        RemotingCommand last = send("%RETRY%g", 0, "dead", property("DELAY", "5"));
        assertCode(0, client.call(last.remove("j").add("j", 3).add("l", 2)));
        assertEquals(List.of("dead"), bodies(client.call(pull("g", "%DLQ%g", 0, 0))));
    }

    @Test
    void deadLettersMessageSentBackByOrderlyConsumer() throws Exception {
        assertCode(0, client.call(heartbeat("c1", "g", "T", "*")));
        lock("c1", Set.of());
        RemotingCommand last = send("%RETRY%g", 0, "given up", property("DELAY", "4"));
        assertCode(0, client.call(last.remove("j").add("j", 1).add("l", 1)));
        assertEquals(List.of("given up"), bodies(client.call(pull("g", "%DLQ%g", 0, 0))));
    }

    @Test
    void rejectsSendBackOfUnknownMessage() throws Exception {
        String nowhere = "7F00000100002A9F0000000000000007";
        assertCode(1, client.call(sendBack(nowhere, 0, 16)));
    }

    @Test
    void locksQueuesForOneClientAtATime() throws Exception {
        sendAndGetId(send("T", 0, "a", ""));
        MessageQueue first = new MessageQueue("T", "broker-a", 0);
        MessageQueue second = new MessageQueue("T", "broker-a", 1);
        MessageQueue elsewhere = new MessageQueue("T", "broker-b", 0);
        MessageQueue absent = new MessageQueue("T", "broker-a", 99);
        assertEquals(Set.of(first), lock("c1", Set.of(first, elsewhere, absent)));
        assertEquals(Set.of(second), lock("c2", Set.of(first, second)));
        assertCode(
                0,
                client.call(
                        RemotingCommand.request(RequestCode.UNLOCK_BATCH_MQ)
                                .withBody(
                                        new LockBatchRequest("g", "c1", false, Set.of(first))
                                                .encode())));
        assertEquals(Set.of(first, second), lock("c2", Set.of(first, second)));
        assertEquals(Set.of(), lock("c1", Set.of(first, second)));
    }

    private Set<MessageQueue> lock(String clientId, Set<MessageQueue> queues) throws Exception {
        RemotingCommand response =
                client.call(
                        RemotingCommand.request(RequestCode.LOCK_BATCH_MQ)
                                .withBody(
                                        new LockBatchRequest("g", clientId, false, queues)
                                                .encode()));
        assertCode(0, response);
        Set<MessageQueue> locked = LockBatchResponse.decode(response.bodyBytes()).locked();
        response.release();
        return locked;
    }

    private String sendAndGetId(RemotingCommand send) throws Exception {
        RemotingCommand response = client.call(send);
        assertCode(0, response);
        return SendResponseHeader.decode(response).messageId();
    }

    /** Long-polls for the message at an offset of queue 0 and returns it. */
    private StoredMessage awaitMessage(String topic, long offset) throws Exception {
        return messages(client.call(pull("g", topic, 0, offset, 0x6, "*"))).getFirst();
    }

    private StoredMessage only(String topic) throws Exception {
        List<StoredMessage> messages = messages(client.call(pull("g", topic, 0, 0)));
        assertEquals(1, messages.size());
        return messages.getFirst();
    }

    private static RemotingCommand sendBack(String messageId, int delayLevel, int retriesMax) {
        return RemotingCommand.request(RequestCode.CONSUMER_SEND_MSG_BACK)
                .add("offset", OffsetMessageId.decode(messageId).physicalOffset())
                .add("group", "g")
                .add("delayLevel", delayLevel)
                .add("originMsgId", messageId)
                .add("originTopic", "T")
                .add("unitMode", false)
                .add("maxReconsumeTimes", retriesMax);
    }
}
