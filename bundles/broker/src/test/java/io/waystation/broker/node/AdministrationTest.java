package io.waystation.broker.node;

import static io.waystation.broker.node.BrokerFixture.assertCode;
import static io.waystation.broker.node.BrokerFixture.heartbeat;
import static io.waystation.broker.node.BrokerFixture.property;
import static io.waystation.broker.node.BrokerFixture.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.node.BrokerFixture.Client;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.ResetOffsetBody;
import io.waystation.wire.body.TextTable;
import io.waystation.wire.body.TopicConfig;
import io.waystation.wire.header.SendResponseHeader;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Tests administrative requests: offset resets, requests that the broker relays to consumers, and
 * status queries.
 */
final class AdministrationTest {
    private static final MessageQueue FIRST = new MessageQueue("T", "broker-a", 0);

    @RegisterExtension final BrokerFixture fixture = new BrokerFixture();
    private final Client tool = fixture.client();
    private final Client member = fixture.client();

    @BeforeEach
    void open() throws Exception {
        for (int i = 0; i < 5; i++) {
            assertCode(0, tool.call(send("T", 0, "message " + i, "")));
        }
        assertCode(0, member.call(heartbeat("member-1", "G", "T", "*")));
        assertCode(0, tool.call(commit("G", 3)));
    }

    private static RemotingCommand commit(String group, long offset) {
        return RemotingCommand.request(RequestCode.UPDATE_CONSUMER_OFFSET)
                .add("consumerGroup", group)
                .add("topic", "T")
                .add("queueId", 0)
                .add("commitOffset", offset);
    }

    private static RemotingCommand reset(String group, long timestamp, boolean isForced) {
        return RemotingCommand.request(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET)
                .add("topic", "T")
                .add("group", group)
                .add("timestamp", timestamp)
                .add("isForce", isForced);
    }

    private long committed(String group) throws Exception {
        return tool.call(
                        RemotingCommand.request(RequestCode.QUERY_CONSUMER_OFFSET)
                                .add("consumerGroup", group)
                                .add("topic", "T")
                                .add("queueId", 0)
                                .add("setZeroIfNotFound", false))
                .requiredLong("offset");
    }

    private RemotingCommand nextPushedRequest() throws InterruptedException {
        RemotingCommand received;
        do {
            received = member.pushed().poll(BrokerFixture.WAIT_S, TimeUnit.SECONDS);
            assertTrue(received != null, "the member received no request");
        } while (received.code() == RequestCode.NOTIFY_CONSUMER_IDS_CHANGED);
        return received;
    }

    @Test
    void resetsOffsetsAndNotifiesMembers() throws Exception {
        RemotingCommand moved = tool.call(reset("G", 0, true));
        assertEquals(0L, offsets(moved).get(FIRST));
        assertEquals(0, committed("G"));
        RemotingCommand notification = nextPushedRequest();
        assertEquals(RequestCode.RESET_CONSUMER_CLIENT_OFFSET, notification.code());
        assertEquals("G", notification.requiredText("group"));
        assertEquals(0L, offsets(notification).get(FIRST));
        assertEquals(5L, offsets(tool.call(reset("G", -1, true))).get(FIRST));
        assertEquals(5, committed("G"));
    }

    @Test
    void staleCommitDoesNotUndoReset() throws Exception {
        tool.call(reset("G", 0, true)).release();
        assertCode(0, member.call(commit("G", 4)));
        assertEquals(0, committed("G"));
        assertCode(21, member.call(BrokerFixture.pull("G", "T", 0, 4)));
        assertCode(0, member.call(commit("G", 0)));
        assertCode(0, member.call(commit("G", 1)));
        assertEquals(1, committed("G"));
    }

    @Test
    void keepsLocalFirstAttributeUnlessChanged() throws Exception {
        assertLocalFirst(false, "");
        assertLocalFirst(true, "+local.first=true");
        assertLocalFirst(true, "");
        assertLocalFirst(true, "+message.type=NORMAL");
        assertLocalFirst(false, "+local.first=false");
        assertLocalFirst(true, "+message.type=NORMAL,+local.first=true");
        assertLocalFirst(false, "-local.first");
    }

    private void assertLocalFirst(boolean expected, String attributes) throws Exception {
        RemotingCommand put =
                RemotingCommand.request(RequestCode.UPDATE_AND_CREATE_TOPIC)
                        .add("topic", "T")
                        .add("readQueueNums", 4)
                        .add("writeQueueNums", 4)
                        .add("perm", 6)
                        .add("attributes", attributes);
        assertCode(0, tool.call(put));
        RemotingCommand received =
                tool.call(RemotingCommand.request(RequestCode.GET_TOPIC_CONFIG).add("topic", "T"));
        TopicConfig topic = TopicConfig.decode(received.bodyBytes());
        received.release();
        assertEquals(6, topic.perm());
        assertEquals(expected ? "true" : null, topic.attributes().get("local.first"));
        assertEquals(expected, fixture.routes.localFirstTopics().contains("T"));
    }

    private static Map<MessageQueue, Long> offsets(RemotingCommand command) {
        Map<MessageQueue, Long> offsets = ResetOffsetBody.decode(command.bodyBytes()).offsets();
        command.release();
        return offsets;
    }

    @Test
    void resetsOnlyBackwardsUnlessForced() throws Exception {
        tool.call(reset("G", -1, false)).release();
        assertEquals(3, committed("G"));
        tool.call(reset("G", 0, false)).release();
        assertEquals(0, committed("G"));
    }

    @Test
    void resetsSingleQueueOnlyToValidOffset() throws Exception {
        assertEquals(2L, offsets(tool.call(resetQueue(2))).get(FIRST));
        assertEquals(2, committed("G"));
        assertCode(1, tool.call(resetQueue(6)));
        assertCode(29, tool.call(reset("G", -1, true).add("queueId", 99).add("offset", 0)));
        assertCode(26, tool.call(reset("nobody", -1, true)));
        assertEquals(2, committed("G"));
    }

    private static RemotingCommand resetQueue(long offset) {
        return reset("G", -1, true).add("queueId", 0).add("offset", offset);
    }

    @Test
    void copiesOffsetsToAnotherGroup() throws Exception {
        RemotingCommand copy =
                RemotingCommand.request(RequestCode.CLONE_GROUP_OFFSET)
                        .add("srcGroup", "G")
                        .add("destGroup", "H")
                        .add("topic", "T");
        assertCode(0, tool.call(copy));
        assertEquals(3, committed("H"));
    }

    @Test
    void relaysRunningInfoRequestToMember() throws Exception {
        CompletableFuture<RemotingCommand> future =
                tool.start(
                        RemotingCommand.request(RequestCode.GET_CONSUMER_RUNNING_INFO)
                                .add("consumerGroup", "G")
                                .add("clientId", "member-1"));
        RemotingCommand received = nextPushedRequest();
        assertEquals("member-1", received.requiredText("clientId"));
        member.channel().respond(received.response(0).withBody(utf8("its state")));
        RemotingCommand response = future.get(BrokerFixture.WAIT_S, TimeUnit.SECONDS);
        assertEquals("its state", text(response));
        assertCode(
                1,
                tool.call(
                        RemotingCommand.request(RequestCode.GET_CONSUMER_RUNNING_INFO)
                                .add("consumerGroup", "G")
                                .add("clientId", "gone")));
    }

    @Test
    void failsRelayedRequestWhenMemberDisconnects() throws Exception {
        CompletableFuture<RemotingCommand> future =
                tool.start(
                        RemotingCommand.request(RequestCode.GET_CONSUMER_RUNNING_INFO)
                                .add("consumerGroup", "G")
                                .add("clientId", "member-1"));
        nextPushedRequest();
        member.channel().close();
        assertCode(1, future.get(BrokerFixture.WAIT_S, TimeUnit.SECONDS));
    }

    @Test
    void relaysDirectConsumeRequestToMember() throws Exception {
        String id = SendResponseHeader.decode(tool.call(send("T", 0, "once more", ""))).messageId();
        CompletableFuture<RemotingCommand> future = tool.start(consume(id));
        RemotingCommand received = nextPushedRequest();
        assertEquals(RequestCode.CONSUME_MESSAGE_DIRECTLY, received.code());
        assertEquals("broker-a", received.requiredText("brokerName"));
        assertTrue(text(received).contains("once more"));
        member.channel().respond(received.response(0).withBody(utf8("CR_SUCCESS")));
        assertEquals("CR_SUCCESS", text(future.get(BrokerFixture.WAIT_S, TimeUnit.SECONDS)));
        assertCode(1, tool.call(consume(id.substring(0, 16) + "7FFFFFFFFFFFFFFF")));
        assertCode(29, tool.call(consume("no id")));
    }

    private static RemotingCommand consume(String id) {
        return RemotingCommand.request(RequestCode.CONSUME_MESSAGE_DIRECTLY)
                .add("consumerGroup", "G")
                .add("clientId", "member-1")
                .add("msgId", id);
    }

    @Test
    void collectsOffsetsFromMembers() throws Exception {
        CompletableFuture<RemotingCommand> future =
                tool.start(
                        RemotingCommand.request(RequestCode.INVOKE_BROKER_TO_GET_CONSUMER_STATUS)
                                .add("topic", "T")
                                .add("group", "G"));
        RemotingCommand received = nextPushedRequest();
        assertEquals(RequestCode.GET_CONSUMER_STATUS_FROM_CLIENT, received.code());
        String offsets =
                "{\"messageQueueTable\":{{\"brokerName\":\"broker-a\",\"queueId\":0,\"topic\":\"T\"}:4}}";
        member.channel().respond(received.response(0).withBody(utf8(offsets)));
        assertEquals(
                "{\"consumerTable\":{\"member-1\":"
                        + "{{\"brokerName\":\"broker-a\",\"queueId\":0,\"topic\":\"T\"}:4}}}",
                text(future.get(BrokerFixture.WAIT_S, TimeUnit.SECONDS)));
    }

    @Test
    void forwardsReplyToRequester() throws Exception {
        String toMember = property("REPLY_TO_CLIENT", "asker") + property("CORRELATION_ID", "7");
        assertCode(1, tool.call(reply(toMember)));
        assertCode(0, member.call(send("T", 0, "a question", toMember)));
        int tries = 1;
        while (!relayReply(toMember)) {
            assertTrue(++tries <= 10, "the member repeatedly timed out");
        }
        CompletableFuture<RemotingCommand> refused = tool.start(reply(toMember));
        member.channel().respond(nextPushedRequest().response(1));
        assertCode(1, refused.get(BrokerFixture.WAIT_S, TimeUnit.SECONDS));
    }

    /**
     * Relays a reply and returns whether it was accepted. A rejection is tolerated only if the
     * relay took at least 2 s, because the 3 s response timeout may then have expired.
     */
    private boolean relayReply(String properties) throws Exception {
        long startNs = System.nanoTime();
        CompletableFuture<RemotingCommand> future = tool.start(reply(properties));
        RemotingCommand pushed = nextPushedRequest();
        assertEquals(RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT, pushed.code());
        assertTrue(pushed.requiredText("properties").contains("CORRELATION_ID"));
        assertEquals("an answer", text(pushed));
        member.channel().respond(pushed.response(0));
        RemotingCommand response = future.get(BrokerFixture.WAIT_S, TimeUnit.SECONDS);
        if (System.nanoTime() - startNs < TimeUnit.SECONDS.toNanos(2)) {
            assertCode(0, response);
        }
        return response.code() == 0;
    }

    private static RemotingCommand reply(String properties) {
        RemotingCommand send = send("DefaultCluster_REPLY_TOPIC", 0, "an answer", properties);
        RemotingCommand reply = RemotingCommand.request(RequestCode.SEND_REPLY_MESSAGE_V2);
        send.forEachField(reply::add);
        return reply.withBody(send.bodyBytes());
    }

    @Test
    void reportsRuntimeInfoAndRejectsConfigUpdate() throws Exception {
        RemotingCommand response =
                tool.call(RemotingCommand.request(RequestCode.GET_BROKER_RUNTIME_INFO));
        Map<String, String> runtime = TextTable.decode(response.bodyBytes());
        response.release();
        assertEquals("5", runtime.get("msgPutTotalTodayNow"));
        assertEquals("true", runtime.get("brokerActive"));
        String config = text(tool.call(RemotingCommand.request(RequestCode.GET_BROKER_CONFIG)));
        assertTrue(config.contains("brokerName=broker-a\n"), config);
        assertCode(
                16,
                tool.call(
                        RemotingCommand.request(RequestCode.UPDATE_BROKER_CONFIG)
                                .withBody(utf8("fileReservedTime=1"))));
    }

    @Test
    void reportsNoSlavesForStandaloneGroup() throws Exception {
        String status = text(tool.call(RemotingCommand.request(RequestCode.GET_BROKER_HA_STATUS)));
        assertTrue(status.contains("\"master\":true"), status);
        assertTrue(status.contains("\"haConnectionInfo\":[]"), status);
    }

    @Test
    void countsTheTrafficOfTopics() throws Exception {
        assertTrue(text(tool.call(stats("TOPIC_PUT_NUMS", "T"))).contains("\"sum\":5"));
        assertCode(1, tool.call(stats("TOPIC_PUT_NUMS", "other")));
        assertCode(1, tool.call(stats("NO_SUCH_NUMS", "T")));
    }

    private static RemotingCommand stats(String name, String key) {
        return RemotingCommand.request(RequestCode.VIEW_BROKER_STATS_DATA)
                .add("statsName", name)
                .add("statsKey", key);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(RemotingCommand command) {
        assertTrue(command.code() != 1, String.valueOf(command.remark()));
        String text = new String(command.bodyBytes(), StandardCharsets.UTF_8);
        command.release();
        return text;
    }
}
