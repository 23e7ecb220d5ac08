package io.waystation.broker.node;

import static io.waystation.broker.node.BrokerFixture.assertCode;
import static io.waystation.broker.node.BrokerFixture.bodies;
import static io.waystation.broker.node.BrokerFixture.heartbeat;
import static io.waystation.broker.node.BrokerFixture.messages;
import static io.waystation.broker.node.BrokerFixture.property;
import static io.waystation.broker.node.BrokerFixture.pull;
import static io.waystation.broker.node.BrokerFixture.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.node.BrokerFixture.Client;
import io.waystation.internal.route.TopicRoute;
import io.waystation.spi.GroupName;
import io.waystation.spi.Term;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.QueueData;
import io.waystation.wire.body.SubscriptionGroupConfig;
import io.waystation.wire.header.PopResponseHeader;
import io.waystation.wire.message.PopCheck;
import io.waystation.wire.message.StoredMessage;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

final class PopRequestTest {
    private static final long LONG_MS = 3_600_000;
    private static final long SHORT_MS = 200;

    @RegisterExtension final BrokerFixture fixture = new BrokerFixture();
    private final Client client = fixture.client();

    @Test
    void popsAndAcknowledges() throws Exception {
        sendAll("a", "b");
        RemotingCommand response = client.call(pop(LONG_MS, 0));
        PopResponseHeader header = PopResponseHeader.decode(response);
        assertEquals("0 1 0", header.startOffsets());
        assertEquals("0 1 0,1", header.offsets());
        assertEquals(LONG_MS, header.invisibleMs());
        assertEquals(0, header.rest());
        assertEquals(List.of("a", "b"), bodies(response));
        RemotingCommand nothing = client.call(pop(LONG_MS, 0));
        assertCode(ResponseCode.POLLING_TIMEOUT, nothing);
        assertEquals(0, PopResponseHeader.decode(nothing).rest(), "clients want the header");

        assertCode(0, client.call(acknowledge("T", 1, receipt(header, 1), 1)));
        assertEquals(0, offset(1), "the first is not settled");
        assertCode(0, client.call(acknowledge("T", 1, receipt(header, 0), 0)));
        assertEquals(2, offset(1));
        assertCode(
                ResponseCode.NO_MESSAGE, client.call(acknowledge("T", 1, receipt(header, 0), 0)));
    }

    @Test
    void completesLongPollWhenMessageArrives() throws Exception {
        sendAll("a");
        assertEquals(List.of("a"), bodies(client.call(pop(LONG_MS, 0))));
        CompletableFuture<RemotingCommand> waiting =
                client.start(pop(LONG_MS, BrokerFixture.HOLD_MS));
        assertCode(ResponseCode.POLLING_TIMEOUT, client.call(pop(LONG_MS, 0)));
        assertFalse(waiting.isDone());
        sendAll("b");
        assertEquals(List.of("b"), bodies(waiting.get(BrokerFixture.WAIT_S, TimeUnit.SECONDS)));
    }

    @Test
    void acknowledgesMany() throws Exception {
        sendAll("a", "b", "c");
        PopResponseHeader header = header(client.call(pop(LONG_MS, 0)));
        assertCode(0, client.call(batch(header, 0, 2)));
        assertEquals(1, offset(1));
        assertCode(ResponseCode.NO_MESSAGE, client.call(batch(header, 0, 2)));
        assertCode(0, client.call(batch(header, 0, 1, 2)));
        assertEquals(3, offset(1));
    }

    @Test
    void redeliversUnacknowledgedMessage() throws Exception {
        sendWith(property("TAGS", "A"), "a");
        PopResponseHeader first = header(client.call(pop(SHORT_MS, 0)));
        StoredMessage again = only(client.call(pop(LONG_MS, BrokerFixture.HOLD_MS)));
        assertEquals("T", again.topic());
        assertEquals(1, again.reconsumeTimes());
        assertEquals("A", again.property("TAGS"));
        assertEquals(String.valueOf(first.popTimeMs()), again.property("1ST_POP_TIME"));
        PopCheck check = PopCheck.decode(receipt(again));
        assertEquals(PopCheck.RETRY_V2, check.retryMark());
        assertEquals("broker-a", check.brokerName());
        assertEquals(again.queueOffset(), check.offset());
        assertEquals(1, offset(1));
        assertCode(0, client.call(acknowledge("%RETRY%g+T", 0, receipt(again), check.offset())));
        assertCode(ResponseCode.NO_MESSAGE, client.call(acknowledge("T", 1, receipt(first, 0), 0)));
    }

    @Test
    void deadLettersMessageAfterRetryLimit() throws Exception {
        assertCode(
                0,
                client.call(
                        RemotingCommand.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP)
                                .withBody(new SubscriptionGroupConfig("g", 1).encode())));
        sendAll("a");
        only(client.call(pop(SHORT_MS, 0)));
        only(client.call(pop(SHORT_MS, BrokerFixture.HOLD_MS)));
        RemotingCommand dead = pullDeadLetters();
        StoredMessage message = only(dead);
        assertEquals("T", message.property("DLQ_ORIGIN_TOPIC"));
        assertEquals("NOT_ACKNOWLEDGED", message.property("WAYSTATION_DLQ_CAUSE"));
        assertEquals(2, message.reconsumeTimes());
        assertCode(ResponseCode.POLLING_TIMEOUT, client.call(pop(LONG_MS, 500)));
    }

    /**
     * Pulls from the dead-letter topic, retrying until the first dead letter has created that
     * topic.
     */
    private RemotingCommand pullDeadLetters() throws Exception {
        RemotingCommand pull = pull("g", "%DLQ%g", 0, 0, 0x6, "*");
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(BrokerFixture.WAIT_S);
        RemotingCommand response = client.call(pull);
        while (response.code() == ResponseCode.TOPIC_NOT_EXIST && System.nanoTime() < until) {
            response = client.call(pull("g", "%DLQ%g", 0, 0, 0x6, "*"));
        }
        return response;
    }

    @Test
    void changesInvisibleTime() throws Exception {
        sendAll("a");
        PopResponseHeader first = header(client.call(pop(LONG_MS, 0)));
        RemotingCommand change =
                acknowledge("T", 1, receipt(first, 0), 0).add("invisibleTime", SHORT_MS);
        RemotingCommand response =
                client.call(copy(change, RequestCode.CHANGE_MESSAGE_INVISIBLETIME));
        assertCode(0, response);
        PopResponseHeader changed = PopResponseHeader.decode(response);
        assertEquals(SHORT_MS, changed.invisibleMs());
        assertNotEquals(first.popTimeMs(), changed.popTimeMs());
        assertCode(ResponseCode.NO_MESSAGE, client.call(acknowledge("T", 1, receipt(first, 0), 0)));
        StoredMessage again = only(client.call(pop(LONG_MS, BrokerFixture.HOLD_MS)));
        assertEquals(1, again.reconsumeTimes());
    }

    @Test
    void doesNotCountASuspendedAttempt() throws Exception {
        sendAll("a");
        PopResponseHeader first = header(client.call(pop(LONG_MS, 0)));
        RemotingCommand change =
                acknowledge("T", 1, receipt(first, 0), 0)
                        .add("invisibleTime", SHORT_MS)
                        .add("suspend", true);
        assertCode(0, client.call(copy(change, RequestCode.CHANGE_MESSAGE_INVISIBLETIME)));
        assertEquals(0, only(client.call(pop(LONG_MS, BrokerFixture.HOLD_MS))).reconsumeTimes());
    }

    @Test
    void popsInOrder() throws Exception {
        sendAll("a", "b");
        PopResponseHeader first = header(client.call(pop(SHORT_MS, 0).add("order", true)));
        assertEquals(PopCheck.ORDERED_QUEUE, first.reviveQueue());
        RemotingCommand again = client.call(pop(LONG_MS, BrokerFixture.HOLD_MS).add("order", true));
        assertEquals("0 qo1%0 1;0 qo1%1 1", PopResponseHeader.decode(again).attempts());
        assertEquals(List.of("a", "b"), bodies(again));
    }

    @Test
    void filtersByTags() throws Exception {
        sendWith(property("TAGS", "A"), "a");
        sendWith(property("TAGS", "B"), "b");
        RemotingCommand request = pop(LONG_MS, 0).add("expType", "TAG").add("exp", "B");
        assertEquals(List.of("b"), bodies(client.call(request)));
        RemotingCommand unknown = pop(LONG_MS, 0).add("expType", "XPATH").add("exp", "B");
        assertCode(ResponseCode.SYSTEM_ERROR, client.call(unknown));
    }

    @Test
    void rejectsInvalidRequests() throws Exception {
        assertCode(ResponseCode.TOPIC_NOT_EXIST, client.call(pop(LONG_MS, 0)));
        sendAll("a");
        RemotingCommand queue = pop(LONG_MS, 0).remove("queueId").add("queueId", 99);
        assertCode(ResponseCode.INVALID_PARAMETER, client.call(queue));
        RemotingCommand none = pop(LONG_MS, 0).remove("maxMsgNums").add("maxMsgNums", 0);
        assertCode(ResponseCode.INVALID_PARAMETER, client.call(none));
        assertCode(
                ResponseCode.INVALID_PARAMETER,
                client.call(acknowledge("T", 1, "not a receipt", 0)));
        assertCode(
                ResponseCode.INVALID_PARAMETER,
                client.call(
                        RemotingCommand.request(RequestCode.BATCH_ACK_MESSAGE)
                                .withBody("{}".getBytes(StandardCharsets.UTF_8))));
    }

    @Test
    void assignsQueuesByStrategyAndRequestMode() throws Exception {
        sendAll("a");
        Client second = fixture.client();
        assertCode(0, client.call(heartbeat("c1", "g", "T", "*")));
        assertCode(0, second.call(heartbeat("c2", "g", "T", "*")));
        assertEquals(List.of("0 PULL", "1 PULL"), assigned("c1", "AVG"));
        assertEquals(List.of("1 PULL", "3 PULL"), assigned("c2", "AVG_BY_CIRCLE"));
        assertCode(0, client.call(mode("T", "POP")));
        assertEquals(List.of("-1 POP"), assigned("c1", "AVG"));
        assertCode(ResponseCode.NO_PERMISSION, client.call(mode("%RETRY%g", "POP")));
        assertCode(ResponseCode.INVALID_PARAMETER, client.call(mode("T", "PUSH")));
        assertCode(0, client.call(mode("T", "PULL")));
        assertCode(
                ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                client.call(assignment("c1", "CONSISTENT_HASH")));
        assertEquals(List.of(), assigned("stranger", "AVG"), "it keeps what it has");
    }

    @Test
    void assignsTheQueuesOfAllBrokerGroups() throws Exception {
        sendAll("a");
        GroupName other = new GroupName("broker-b");
        fixture.routes.publishTopics(
                other, new Term(1), List.of(new TopicRoute("T", 2, 2, QueueData.PERM_READ, 0)));
        assertCode(0, client.call(heartbeat("c1", "g", "T", "*")));
        assertEquals(6, assigned("c1", "AVG").size());
        List<Client> more = List.of(fixture.client(), fixture.client(), fixture.client());
        for (int i = 0; i < more.size(); i++) {
            assertCode(0, more.get(i).call(heartbeat("c" + (i + 2), "g", "T", "*")));
        }
        assertEquals(List.of("0 PULL", "1 PULL"), assigned("c1", "AVG"));
        assertEquals(List.of("1 PULL"), assigned("c4", "AVG"), "the last of the other group");
        assertCode(0, client.call(mode("T", "POP")));
        assertEquals(List.of("-1 POP", "-1 POP"), assigned("c4", "AVG"));
        assertCode(0, client.call(mode("T", "POP", 1)));
        assertEquals(List.of("0 POP", "1 POP", "1 POP"), assigned("c4", "AVG"), "and c1's");
        assertCode(0, client.call(mode("T", "POP", 3)));
        assertEquals(List.of("-1 POP", "-1 POP"), assigned("c4", "AVG"), "those of all");
    }

    private List<String> assigned(String clientId, String strategy) throws Exception {
        RemotingCommand response = client.call(assignment(clientId, strategy));
        assertCode(0, response);
        String body = new String(response.bodyBytes(), StandardCharsets.UTF_8);
        response.release();
        return List.of(body.split("\"queueId\":")).stream()
                .skip(1)
                .map(text ->
                        text.substring(0, text.indexOf(','))
                                + (text.contains("POP") ? " POP" : " PULL"))
                .sorted()
                .toList();
    }

    private static RemotingCommand assignment(String clientId, String strategy) {
        String body =
                """
                {"topic":"T","consumerGroup":"g","clientId":"%s","strategyName":"%s",
                "messageModel":"CLUSTERING"}\
                """
                        .formatted(clientId, strategy);
        return RemotingCommand.request(RequestCode.QUERY_ASSIGNMENT)
                .withBody(body.getBytes(StandardCharsets.UTF_8));
    }

    private static RemotingCommand mode(String topic, String mode) {
        return mode(topic, mode, 0);
    }

    private static RemotingCommand mode(String topic, String mode, int sharedQueues) {
        String body =
                """
                {"topic":"%s","consumerGroup":"g","mode":"%s","popShareQueueNum":%s}\
                """
                        .formatted(topic, mode, sharedQueues);
        return RemotingCommand.request(RequestCode.SET_MESSAGE_REQUEST_MODE)
                .withBody(body.getBytes(StandardCharsets.UTF_8));
    }

    private void sendAll(String... bodies) throws Exception {
        for (String body : bodies) {
            sendWith("", body);
        }
    }

    private void sendWith(String properties, String body) throws Exception {
        RemotingCommand response = client.call(send("T", 1, body, properties));
        assertCode(0, response);
        response.release();
    }

    private static RemotingCommand pop(long invisibleMs, long waitMs) {
        return RemotingCommand.request(RequestCode.POP_MESSAGE)
                .add("consumerGroup", "g")
                .add("topic", "T")
                .add("queueId", -1)
                .add("maxMsgNums", 32)
                .add("invisibleTime", invisibleMs)
                .add("pollTime", waitMs)
                .add("bornTime", 0)
                .add("initMode", 0);
    }

    private static RemotingCommand acknowledge(
            String topic, int queueId, String receipt, long offset) {
        return RemotingCommand.request(RequestCode.ACK_MESSAGE)
                .add("consumerGroup", "g")
                .add("topic", topic)
                .add("queueId", queueId)
                .add("extraInfo", receipt)
                .add("offset", offset);
    }

    private static RemotingCommand copy(RemotingCommand from, int code) {
        RemotingCommand copy = RemotingCommand.request(code);
        from.forEachField(copy::add);
        return copy;
    }

    private static RemotingCommand batch(PopResponseHeader header, int... offsets) {
        BitSet bits = new BitSet();
        for (int offset : offsets) {
            bits.set(offset);
        }
        String body =
                """
                {"brokerName":"broker-a","acks":[{"c":"g","t":"T","r":"0","so":0,"q":1,"rq":0,
                "pt":%s,"it":%s,"b":"%s"}]}\
                """
                        .formatted(
                                header.popTimeMs(),
                                header.invisibleMs(),
                                Base64.getEncoder().encodeToString(bits.toByteArray()));
        return RemotingCommand.request(RequestCode.BATCH_ACK_MESSAGE)
                .withBody(body.getBytes(StandardCharsets.UTF_8));
    }

    /** Builds the receipt as a client does for a message that was not retried. */
    private static String receipt(PopResponseHeader header, long offset) {
        return new PopCheck(
                        header.popTimeMs(),
                        header.invisibleMs(),
                        header.reviveQueue(),
                        PopCheck.NORMAL,
                        "broker-a",
                        1)
                .at(0, offset)
                .encode();
    }

    private static String receipt(StoredMessage again) {
        return Objects.requireNonNull(again.property("POP_CK"));
    }

    /** Decodes the header of a POP response, and releases the response. */
    private static PopResponseHeader header(RemotingCommand response) {
        assertCode(0, response);
        response.release();
        return PopResponseHeader.decode(response);
    }

    private static StoredMessage only(RemotingCommand response) {
        List<StoredMessage> messages = messages(response);
        assertEquals(1, messages.size());
        return messages.getFirst();
    }

    private long offset(int queueId) throws Exception {
        RemotingCommand response =
                client.call(
                        RemotingCommand.request(RequestCode.QUERY_CONSUMER_OFFSET)
                                .add("consumerGroup", "g")
                                .add("topic", "T")
                                .add("queueId", queueId));
        assertCode(0, response);
        assertTrue(response.has("offset"));
        return response.requiredLong("offset");
    }
}
