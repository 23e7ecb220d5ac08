package io.waystation.broker.node;

import static io.waystation.broker.node.BrokerFixture.assertCode;
import static io.waystation.broker.node.BrokerFixture.bodies;
import static io.waystation.broker.node.BrokerFixture.heartbeat;
import static io.waystation.broker.node.BrokerFixture.property;
import static io.waystation.broker.node.BrokerFixture.pull;
import static io.waystation.broker.node.BrokerFixture.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.node.BrokerFixture.Client;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.header.PullResponseHeader;
import io.waystation.wire.header.SendResponseHeader;
import io.waystation.wire.message.BatchBody;
import io.waystation.wire.message.OffsetMessageId;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

final class SendAndPullTest {
    private static final int SUSPEND = 0x2 | 0x4;

    @RegisterExtension final BrokerFixture fixture = new BrokerFixture();
    private final Client client = fixture.client();

    @Test
    void sendResponseHasAllFieldsThatClientsRead() throws Exception {
        RemotingCommand response =
                client.call(send("T", 2, "hello", property("UNIQ_KEY", "0A0B0C")));
        assertCode(0, response);
        SendResponseHeader header = SendResponseHeader.decode(response);
        assertEquals(2, header.queueId());
        assertEquals(0, header.queueOffset());
        assertEquals("0A0B0C", header.transactionId());
        assertEquals("DefaultRegion", response.optionalText("MSG_REGION"));
        assertEquals("true", response.optionalText("TRACE_ON"));
        String endpoint = OffsetMessageId.decode(header.messageId()).storeHost().toString();
        assertEquals(fixture.broker.endpoint(), endpoint);
        assertTrue(fixture.routes.has("T"), "the new topic has a route");
    }

    @Test
    void returnsMessagesInSendOrder() throws Exception {
        for (int i = 0; i < 40; i++) {
            assertCode(0, client.call(send("T", 1, "m" + i, "")));
        }
        RemotingCommand response = client.call(pull("g", "T", 1, 0));
        assertCode(0, response);
        PullResponseHeader header = PullResponseHeader.decode(response);
        assertEquals(32, header.nextBeginOffset());
        assertEquals(0, header.minOffset());
        assertEquals(40, header.maxOffset());
        assertEquals(IntStream.range(0, 32).mapToObj(i -> "m" + i).toList(), bodies(response));
        assertEquals(8, bodies(client.call(pull("g", "T", 1, 32))).size());
    }

    @Test
    void acceptsLegacyAndOneWaySends() throws Exception {
        RemotingCommand old =
                RemotingCommand.request(RequestCode.SEND_MESSAGE)
                        .add("producerGroup", "p")
                        .add("topic", "T")
                        .add("defaultTopic", "TBW102")
                        .add("defaultTopicQueueNums", 4)
                        .add("queueId", 0)
                        .add("sysFlag", 0)
                        .add("bornTimestamp", 1)
                        .add("flag", 0)
                        .withBody(new byte[] {'a'});
        assertCode(0, client.call(old));
        client.channel().sendOneWay(send("T", 0, "b", "").asOneWay());
        assertCode(0, client.call(send("T", 0, "c", "")));
        assertEquals(List.of("a", "b", "c"), bodies(client.call(pull("g", "T", 0, 0))));
    }

    @Test
    void storesABatchAsSeparateMessages() throws Exception {
        ByteBuffer body = ByteBuffer.allocate(10_000);
        for (int i = 0; i < 5; i++) {
            BatchBody.append(body, i, bytes("m" + i), bytes(property("UNIQ_KEY", "K" + i)));
        }
        byte[] batch = new byte[body.flip().remaining()];
        body.get(batch);
        RemotingCommand request = send("T", 0, "", "");
        RemotingCommand response = client.call(asBatch(request, batch));
        assertCode(0, response);
        SendResponseHeader header = SendResponseHeader.decode(response);
        assertEquals(5, header.messageId().split(",").length);
        assertEquals(0, header.queueOffset());
        assertEquals(
                List.of("m0", "m1", "m2", "m3", "m4"), bodies(client.call(pull("g", "T", 0, 0))));
        assertCode(13, client.call(asBatch(request, new byte[] {0, 0, 0, 99, 1})));
        assertCode(13, client.call(asBatch(request, new byte[0])));
    }

    private static RemotingCommand asBatch(RemotingCommand from, byte[] body) {
        RemotingCommand batch = RemotingCommand.request(RequestCode.SEND_BATCH_MESSAGE);
        from.forEachField((name, value) -> batch.add(name, name.equals("m") ? "true" : value));
        return batch.withBody(body);
    }

    @Test
    void rejectsInvalidSendsWithMatchingCode() throws Exception {
        assertCode(29, client.call(send("not legal", 0, "a", "")));
        assertCode(29, client.call(send("x".repeat(128), 0, "a", "")));
        assertCode(16, client.call(send("TBW102", 0, "a", "")));
        assertCode(16, client.call(send("SCHEDULE_TOPIC_XXXX", 0, "a", "")));
        assertCode(13, client.call(send("T", 0, "x".repeat((4 << 20) + 1), "")));
        assertCode(13, client.call(send("T", 0, "a", property("P", "x".repeat(32_760)))));
        assertCode(13, client.call(send("T", 0, "a", property("DELAY", "x"))));
        assertCode(13, client.call(send("T", 0, "a", property("TIMER_DELAY_SEC", ""))));
        assertCode(0, client.call(send("T", 0, "x".repeat(4 << 20), "")));
        assertCode(29, client.call(send("T", 4, "a", "")));
        RemotingCommand response = client.call(send("T", 4, "a", ""));
        assertEquals("DefaultRegion", response.optionalText("MSG_REGION"));
        assertNotNull(response.remark());
        assertCode(29, client.call(RemotingCommand.request(RequestCode.SEND_MESSAGE_V2)));
    }

    @Test
    void rejectsUnknownTopicWithoutAutoCreation() throws Exception {
        try (BrokerFixture strict = new BrokerFixture(new GroupSetup.Topics(false, 4))) {
            assertCode(17, strict.client().call(send("T", 0, "a", "")));
            assertFalse(strict.routes.has("TBW102"));
            assertTrue(strict.routes.has("RMQ_SYS_TRACE_TOPIC"));
            assertCode(0, strict.client().call(send("RMQ_SYS_TRACE_TOPIC", 0, "a", "")));
        }
    }

    @Test
    void failsSendImmediatelyWithoutStrategy() throws Exception {
        fixture.detach();
        assertCode(14, client.call(send("T", 0, "a", "")));
        assertFalse(fixture.routes.hasBroker());
        fixture.attach();
        assertCode(0, client.call(send("T", 0, "a", "")));
        assertTrue(fixture.routes.hasBroker());
    }

    @Test
    void failsInFlightSendsWhenMastershipEnds() throws Exception {
        fixture.log().hold(true);
        CompletableFuture<RemotingCommand> waiting = client.start(send("T", 0, "a", ""));
        while (fixture.broker.status().uncommittedBatches() == 0) {
            assertFalse(waiting.isDone());
        }
        fixture.detach();
        assertCode(1, waiting.get(BrokerFixture.WAIT_S, TimeUnit.SECONDS));
    }

    @Test
    void returnsProtocolPullResponseCodes() throws Exception {
        assertCode(0, client.call(send("T", 0, "a", property("TAGS", "A"))));
        assertCode(0, client.call(send("T", 0, "b", property("TAGS", "B"))));
        assertPulled(19, 2, client.call(pull("g", "T", 0, 2)));
        assertPulled(21, 2, client.call(pull("g", "T", 0, 3)));
        assertPulled(21, 0, client.call(pull("g", "T", 0, -1)));
        assertPulled(21, 0, client.call(pull("g", "T", 1, 7)));
        assertPulled(19, 0, client.call(pull("g", "T", 1, 0)));
        assertPulled(20, 2, client.call(pull("g", "T", 0, 0, 0x4, "C")));
        assertPulled(0, 2, client.call(pull("g", "T", 0, 0, 0x4, "B || C")));
        assertCode(17, client.call(pull("g", "U", 0, 0)));
        assertCode(29, client.call(pull("g", "T", 9, 0)));
        assertCode(23, client.call(pull("g", "T", 0, 0, 0x4, " || ")));
        assertCode(24, client.call(pull("g", "T", 0, 0, 0, "*")));
    }

    private static void assertPulled(int code, long next, RemotingCommand response) {
        assertCode(code, response);
        assertEquals(next, PullResponseHeader.decode(response).nextBeginOffset());
        response.release();
    }

    @Test
    void filtersByTheHeartbeatsSubscription() throws Exception {
        assertCode(0, client.call(send("T", 0, "a", property("TAGS", "A"))));
        assertCode(0, client.call(send("T", 0, "b", property("TAGS", "B"))));
        assertCode(0, client.call(send("T", 0, "none", "")));
        assertCode(0, client.call(heartbeat("c1", "g", "T", "B", 5)));
        RemotingCommand latest = pull("g", "T", 0, 0, 0, "").remove("subVersion");
        assertEquals(List.of("b"), bodies(client.call(latest.add("subVersion", 5))));
        RemotingCommand newer = pull("g", "T", 0, 0, 0, "").remove("subVersion");
        assertEquals(List.of("a", "b", "none"), bodies(client.call(newer.add("subVersion", 6))));
        assertCode(24, client.call(pull("g", "%RETRY%g", 0, 0, 0, "")));
    }

    @Test
    void holdsPullUntilMessageArrives() throws Exception {
        assertCode(0, client.call(send("T", 0, "a", "")));
        CompletableFuture<RemotingCommand> held = client.start(pull("g", "T", 0, 1, SUSPEND, "*"));
        assertCode(0, client.call(send("T", 1, "other queue", "")));
        assertFalse(held.isDone());
        assertCode(0, client.call(send("T", 0, "b", "")));
        assertEquals(List.of("b"), bodies(held.get(BrokerFixture.WAIT_S, TimeUnit.SECONDS)));
    }

    @Test
    void keepsHoldingPullWhenNewMessageDoesNotMatch() throws Exception {
        assertCode(0, client.call(send("T", 0, "a", property("TAGS", "A"))));
        CompletableFuture<RemotingCommand> held = client.start(pull("g", "T", 0, 1, SUSPEND, "B"));
        assertCode(0, client.call(send("T", 0, "a", property("TAGS", "A"))));
        assertFalse(held.isDone());
        assertCode(0, client.call(send("T", 0, "b", property("TAGS", "B"))));
        assertEquals(List.of("b"), bodies(held.get(BrokerFixture.WAIT_S, TimeUnit.SECONDS)));
    }

    @Test
    void completesHeldPullOnTimeout() throws Exception {
        assertCode(0, client.call(send("T", 0, "a", "")));
        RemotingCommand shortPoll =
                pull("g", "T", 0, 1, SUSPEND, "*")
                        .remove("suspendTimeoutMillis")
                        .add("suspendTimeoutMillis", 300);
        long start = System.nanoTime();
        assertPulled(19, 1, client.call(shortPoll));
        long tookMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
        assertTrue(tookMs >= 300, tookMs + " ms");
    }

    @Test
    void wakesEveryHeldPullOfManyWhileMessagesFlow() throws Exception {
        assertCode(0, client.call(send("T", 0, "first", "")));
        List<CompletableFuture<RemotingCommand>> held = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            held.add(client.start(pull("g" + i, "T", 0, 1, SUSPEND, "*")));
        }
        assertCode(0, client.call(send("T", 0, "second", "")));
        for (CompletableFuture<RemotingCommand> each : held) {
            assertEquals(
                    List.of("second"), bodies(each.get(BrokerFixture.WAIT_S, TimeUnit.SECONDS)));
        }
    }

    @Test
    void limitsPullResponseSize() throws Exception {
        for (int i = 0; i < 6; i++) {
            assertCode(0, client.call(send("T", 0, "x".repeat(1 << 20), "")));
        }
        assertEquals(3, bodies(client.call(pull("g", "T", 0, 0))).size());
        RemotingCommand small = pull("g", "T", 0, 0).add("maxMsgBytes", 10);
        assertEquals(1, bodies(client.call(small)).size(), "at least one");
    }

    @Test
    void keepsOffsetsOfConsumerGroups() throws Exception {
        assertCode(0, client.call(send("T", 0, "a", "")));
        assertEquals(0, offset(client.call(offsetQuery("g", 0))), "a young topic begins at 0");
        assertCode(0, client.call(offsetUpdate("g", 0, 1)));
        assertEquals(1, offset(client.call(offsetQuery("g", 0))));
        assertCode(29, client.call(offsetQuery("g", 9)));
        assertCode(22, client.call(offsetQuery("h", 0).add("setZeroIfNotFound", false)));
        assertCode(29, client.call(offsetUpdate("g", 0, -1)));
        RemotingCommand committing =
                pull("k", "T", 0, 1, 0x1 | 0x4, "*").remove("commitOffset").add("commitOffset", 1);
        client.call(committing).release();
        // Poll, because the pull response does not wait for the piggybacked offset commit.
        long untilNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(BrokerFixture.WAIT_S);
        while (offset(client.call(offsetQuery("k", 0))) != 1) {
            assertTrue(System.nanoTime() < untilNs, "committed in time");
        }
    }

    private static RemotingCommand offsetQuery(String group, int queueId) {
        return RemotingCommand.request(RequestCode.QUERY_CONSUMER_OFFSET)
                .add("consumerGroup", group)
                .add("topic", "T")
                .add("queueId", queueId);
    }

    private static RemotingCommand offsetUpdate(String group, int queueId, long offset) {
        return RemotingCommand.request(RequestCode.UPDATE_CONSUMER_OFFSET)
                .add("consumerGroup", group)
                .add("topic", "T")
                .add("queueId", queueId)
                .add("commitOffset", offset);
    }

    private static long offset(RemotingCommand response) {
        assertCode(0, response);
        return response.requiredLong("offset");
    }

    @Test
    void reportsQueueOffsets() throws Exception {
        for (int i = 0; i < 3; i++) {
            assertCode(0, client.call(send("T", 0, "a", "")));
        }
        assertEquals(3, offset(client.call(queue(RequestCode.GET_MAX_OFFSET))));
        assertEquals(0, offset(client.call(queue(RequestCode.GET_MIN_OFFSET))));
        RemotingCommand time = client.call(queue(RequestCode.GET_EARLIEST_MSG_STORETIME));
        long first = time.requiredLong("timestamp");
        assertTrue(first > 1_700_000_000_000L);
        RemotingCommand search = queue(RequestCode.SEARCH_OFFSET_BY_TIMESTAMP);
        assertEquals(0, offset(client.call(search.add("timestamp", first))));
        RemotingCommand later = queue(RequestCode.SEARCH_OFFSET_BY_TIMESTAMP);
        assertEquals(3, offset(client.call(later.add("timestamp", first + 1_000_000))));
    }

    private static RemotingCommand queue(int code) {
        return RemotingCommand.request(code).add("topic", "T").add("queueId", 0);
    }

    @Test
    void rejectsUnknownRequestCodeAsUnsupported() throws Exception {
        RemotingCommand response = client.call(RemotingCommand.request(9_999));
        assertCode(3, response);
        assertEquals(" request type 9999 not supported", response.remark());
    }

    @Test
    void respondsToEverySendUnderOverload() throws Exception {
        List<CompletableFuture<RemotingCommand>> sent = new ArrayList<>();
        for (int i = 0; i < 20_000; i++) {
            sent.add(client.start(send("T", i % 4, "m" + i, "")));
        }
        int stored = 0;
        for (CompletableFuture<RemotingCommand> each : sent) {
            int code = each.get(BrokerFixture.WAIT_S, TimeUnit.SECONDS).code();
            assertTrue(code == 0 || code == 2, "code " + code);
            stored += code == 0 ? 1 : 0;
        }
        long inQueues = 0;
        for (int queue = 0; queue < 4; queue++) {
            inQueues +=
                    offset(
                            client.call(
                                    RemotingCommand.request(RequestCode.GET_MAX_OFFSET)
                                            .add("topic", "T")
                                            .add("queueId", queue)));
        }
        assertEquals(stored, inQueues);
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}
