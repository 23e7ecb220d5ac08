package io.waystation.simulation.limits;

import static io.waystation.simulation.limits.Requests.bodies;
import static io.waystation.simulation.limits.Requests.body;
import static io.waystation.simulation.limits.Requests.createTopic;
import static io.waystation.simulation.limits.Requests.fromClient;
import static io.waystation.simulation.limits.Requests.heartbeat;
import static io.waystation.simulation.limits.Requests.messages;
import static io.waystation.simulation.limits.Requests.pop;
import static io.waystation.simulation.limits.Requests.property;
import static io.waystation.simulation.limits.Requests.pull;
import static io.waystation.simulation.limits.Requests.send;
import static io.waystation.simulation.limits.Requests.sendBack;
import static io.waystation.simulation.limits.Requests.with;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.remoting.Refusals;
import io.waystation.internal.route.BrokerRoute;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.wire.Language;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.message.BatchBody;
import io.waystation.wire.message.StoredMessage;
import io.waystation.wire.net.CallException;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/** Tests requests from older RocketMQ clients and from clients in other languages. */
final class ClientDialectTest {
    private static final int V4_9_8 = 409;

    private OneBroker broker;

    @BeforeEach
    void start(@TempDir Path directory) {
        broker = new OneBroker(directory);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void dropsTheReceiptOfAForwardedMessage() {
        String properties = property("POP_CK", "0 1 60000 0 0 broker-a 3 7") + property("k", "v");
        broker.ok(send("T", "forwarded", properties));
        ByteBuffer batch = ByteBuffer.allocate(256);
        BatchBody.append(
                batch, 0, ByteBuffer.allocate(1), StandardCharsets.UTF_8.encode(properties));
        broker.ok(
                send("T", "", "")
                        .add("batch", true)
                        .withBody(Unpooled.wrappedBuffer(batch.flip())));

        List<StoredMessage> popped = messages(broker.ok(pop("g", "T", 60_000)));
        assertEquals(2, popped.size());
        for (StoredMessage message : popped) {
            assertNull(message.property("POP_CK"));
            assertEquals("v", message.property("k"));
        }
    }

    @Test
    void acceptsSendsByTheOldRouteAfterWriteQueuesShrink() {
        broker.ok(createTopic("T", 8, 4));
        broker.ok(with(send("T", "now", ""), "queueId", 7));
        broker.ok(with(send("T", "later", property("DELAY", 1)), "queueId", 7));
        assertEquals("now", body(broker.receive(() -> pull("g", "T", 7, 0)).getFirst()));
        assertEquals("later", body(broker.receive(() -> pull("g", "T", 3, 0)).getFirst()));
        broker.expect(ResponseCode.INVALID_PARAMETER, with(send("T", "never", ""), "queueId", 8));
    }

    @Test
    void schedulesByStartDeliverTime() {
        long dueMs = System.currentTimeMillis() + 500;
        broker.ok(send("T", "later", property("__STARTDELIVERTIME", dueMs)));
        StoredMessage delivered = broker.message("T", 0);
        assertTrue(delivered.storeTimestamp() >= dueMs);
        assertEquals(Long.toString(dueMs), delivered.property("__STARTDELIVERTIME"));
    }

    @Test
    void servesAGroupNameOf255Characters() {
        String group = "g".repeat(255);
        String topic = "T".repeat(127);
        broker.ok(heartbeat("c", group, topic, "TAG", "*"));
        broker.ok(send(topic, "body", ""));
        broker.ok(sendBack(group, broker.message(topic, 0), 0));

        // Clients before 5.0 cannot decode a message whose topic has more than 127 bytes.
        StoredMessage retry =
                broker.receive(() ->
                                fromClient(
                                        Language.JAVA,
                                        V4_9_8,
                                        pull(group, "%RETRY%" + group, 0, 0)))
                        .getFirst();
        assertEquals(topic, retry.topic());
        broker.ok(sendBack(group, retry, -1).add("originTopic", topic));
        assertEquals("body", body(broker.message("%DLQ%" + group, 0)));

        broker.ok(pop(group, topic, 1));
        assertEquals(
                1, broker.receive(() -> pop(group, topic, 60_000)).getFirst().reconsumeTimes());
    }

    @Test
    void readsAnEmptyExpressionTypeAsTag() {
        broker.ok(send("T", "a", property("TAGS", "A")));
        broker.ok(send("T", "b", property("TAGS", "B")));
        RemotingCommand onlyB =
                with(pull("g", "T", 0, 0), "subscription", "B").add("expressionType", "");
        assertEquals(
                List.of("b"), messages(broker.ok(onlyB)).stream().map(Requests::body).toList());
        broker.ok(heartbeat("c", "g", "T", "", "*"));
        assertEquals(2, messages(broker.ok(with(pull("g", "T", 0, 0), "sysFlag", 0))).size());
    }

    @Test
    void closesTheConnectionOfAGoClientWhoseSendBackIsRefused() {
        broker.ok(send("T", "body", ""));
        StoredMessage message = broker.message("T", 0);
        broker.ok(fromClient(Language.number("GO"), 317, sendBack("g", message, 0)));
        broker.reopen();
        broker.expect(ResponseCode.SERVICE_NOT_AVAILABLE, sendBack("g", message, 0));
        CompletionException failure =
                assertThrows(
                        CompletionException.class,
                        () ->
                                broker.call(
                                        fromClient(
                                                Language.number("GO"),
                                                317,
                                                sendBack("g", message, 0))));
        assertEquals(CallException.Reason.CLOSED, ((CallException) failure.getCause()).reason());
    }

    @Test
    void servesATagSubscriptionThatIsNewerThanTheLastHeartbeat() {
        broker.ok(send("T", "b", property("TAGS", "B")));
        broker.ok(heartbeat("c", "g", "T", "TAG", "A"));
        RemotingCommand newer = with(with(pull("g", "T", 0, 0), "sysFlag", 0), "subVersion", 2);
        assertEquals("b", body(messages(broker.ok(newer)).getFirst()));
    }

    @Test
    void readsTheHeartbeatsOfCppAndGoClients() {
        broker.ok(send("T", "a", property("TAGS", "A")));
        broker.ok(send("T", "b", property("TAGS", "B")));
        String heartbeat =
                """
                {"clientID":"c","consumerDataSet":[
                {"groupName":"cpp","consumeFromWhere":4,"consumeType":1,"messageModel":0,
                 "subscriptionDataSet":[
                  {"topic":"T","subString":"B","subVersion":"1","tagsSet":["B"],"codeSet":[0]}]},
                {"groupName":"go","consumeFromWhere":"CONSUME_FROM_FIRST_OFFSET",
                 "consumeType":"CONSUME_PASSIVELY","messageModel":"BroadCasting",
                 "subscriptionDataSet":[{"topic":"T","subString":"B","subVersion":1,
                  "tagsSet":["B"],"codeSet":["66"],"expressionType":""}]}]}
                """;
        broker.ok(
                RemotingCommand.request(RequestCode.HEART_BEAT)
                        .withBody(heartbeat.getBytes(StandardCharsets.UTF_8)));

        for (String group : List.of("cpp", "go")) {
            assertEquals(
                    List.of("b"), bodies(broker.ok(with(pull(group, "T", 0, 0), "sysFlag", 0))));
            String shown =
                    broker.ok(
                                    RemotingCommand.request(
                                                    RequestCode.GET_CONSUMER_CONNECTION_LIST)
                                            .add("consumerGroup", group))
                            .body()
                            .toString(StandardCharsets.UTF_8);
            assertTrue(
                    Stream.of("BROADCASTING", "CONSUME_PASSIVELY", "CONSUME_FROM_FIRST_OFFSET")
                            .allMatch(shown::contains),
                    shown);
        }
    }

    @Test
    void reportsOverloadWithACodeThatTheClientRetries() {
        Refusal busy = new Refusal(Refusal.Reason.BUSY, "busy");
        assertEquals(
                14,
                Refusals.response(fromClient(Language.JAVA, V4_9_8, send("T", "", "")), busy)
                        .code());
        assertEquals(
                14,
                Refusals.response(fromClient(Language.number("GO"), 317, send("T", "", "")), busy)
                        .code());
        assertEquals(2, Refusals.response(send("T", "", ""), busy).code());
    }

    @Test
    void routesHaveBrokerIdsThatEachClientCanRead() {
        broker.ok(createTopic("T", 1, 1));
        BrokerRoute master = broker.routes().replicas(new GroupName("broker-a")).iterator().next();
        broker.routes()
                .publish(
                        new BrokerRoute(
                                master.cluster(),
                                master.group(),
                                new NodeId("n2"),
                                master.zone(),
                                1L << 32,
                                master.address(),
                                master.term()));

        assertTrue(
                route(317).contains("{0:\"%1$s\",2:\"%1$s\"}".formatted(master.address())),
                route(317));
        assertTrue(route(V4_9_8).contains("{\"0\":"), route(V4_9_8));
    }

    @Test
    void releasesTheLockOfARemovedQueue() {
        broker.ok(createTopic("T", 2, 2));
        broker.ok(onLock(RequestCode.LOCK_BATCH_MQ, "first"));
        broker.ok(createTopic("T", 1, 1));
        broker.ok(onLock(RequestCode.UNLOCK_BATCH_MQ, "first"));
        broker.ok(createTopic("T", 2, 2));
        assertTrue(
                broker.ok(onLock(RequestCode.LOCK_BATCH_MQ, "second"))
                        .body()
                        .toString(StandardCharsets.UTF_8)
                        .contains("broker-a"));
    }

    private static RemotingCommand onLock(int code, String client) {
        String json =
                """
                {"consumerGroup":"g","clientId":"%s",
                 "mqSet":[{"topic":"T","brokerName":"broker-a","queueId":1}]}
                """;
        return RemotingCommand.request(code)
                .withBody(json.formatted(client).getBytes(StandardCharsets.UTF_8));
    }

    private String route(int version) {
        RemotingCommand request =
                RemotingCommand.request(RequestCode.GET_ROUTEINFO_BY_TOPIC).add("topic", "T");
        return broker.callNameServer(fromClient(Language.JAVA, version, request))
                .body()
                .toString(StandardCharsets.UTF_8);
    }
}
