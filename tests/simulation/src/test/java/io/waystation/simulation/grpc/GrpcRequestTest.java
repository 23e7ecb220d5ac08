package io.waystation.simulation.grpc;

import static io.waystation.simulation.grpc.RawClient.message;
import static io.waystation.simulation.grpc.RawClient.receiveRequest;
import static io.waystation.simulation.grpc.RawClient.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Encoding;
import apache.rocketmq.v2.GetOffsetRequest;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.PullMessageRequest;
import apache.rocketmq.v2.QueryRouteRequest;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SendMessageResponse;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;

import io.waystation.client.ClientOptions;
import io.waystation.client.PopOptions;
import io.waystation.client.ProducerOptions;
import io.waystation.client.ReceivedMessage;
import io.waystation.client.Waystation;
import io.waystation.grpc.GrpcProtocol;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.simulation.gateway.Gateways;
import io.waystation.wire.net.MemoryBudget;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/**
 * Tests single requests: invalid ones, abandoned ones, and messages from and to remoting clients.
 */
@Tag("full")
@Tag("grpc")
@Isolated("asserts a time limit")
final class GrpcRequestTest {
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(8);
    private static Gateways node;

    private final String topic = UUID.randomUUID().toString();
    private RawClient client;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = new Gateways(directory, 1, "grpc", () -> new GrpcProtocol(STALL_TIMEOUT), Map.of());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void connect() throws Exception {
        node.createTopic(topic, 2);
        client = new RawClient(node.port(0), "raw");
    }

    @AfterEach
    void releasesAllMemory() throws Exception {
        client.close();
        node.await("the release of memory", () -> MemoryBudget.ofProcess().usedBytes() < 256 << 10);
    }

    @Test
    void refusesAnEmbeddedMessageThatComesInParts() {
        Message whole = message(topic, "a").build();
        ByteString part = Message.newBuilder().setTopic(whole.getTopic()).build().toByteString();

        assertEquals(Code.OK, client.sendBytes(BytesValue.of(whole.toByteString()).toByteArray()));
        assertEquals(
                Code.BAD_REQUEST,
                client.sendBytes(BytesValue.of(whole.toByteString().concat(part)).toByteArray()));
    }

    @Test
    void refusesMalformedAndOversizedRequestsAndKeepsTheConnection() {
        assertEquals(Code.BAD_REQUEST, client.sendBytes(new byte[] {10, 100, 1}));
        assertEquals(Code.BAD_REQUEST, client.sendBytes(new byte[0]));
        assertEquals(Code.PAYLOAD_TOO_LARGE, client.sendBytes(new byte[6 << 20]));
        byte[] emptyMessages = new byte[2 << 20];
        IntStream.range(0, emptyMessages.length / 2).forEach(i -> emptyMessages[2 * i] = 10);
        assertEquals(Code.PAYLOAD_TOO_LARGE, client.sendBytes(emptyMessages));
        ByteString twoBodies =
                message(topic, "x".repeat(1 << 20))
                        .build()
                        .toByteString()
                        .concat(message(topic, "a").build().toByteString());
        assertEquals(
                Code.PAYLOAD_TOO_LARGE,
                client.sendBytes(BytesValue.of(twoBodies).toByteArray()),
                "a body that a second one replaces is no body");
        assertEquals(Code.MESSAGE_BODY_TOO_LARGE, send(message(topic, "x".repeat((4 << 20) + 1))));
        assertEquals(Code.MESSAGE_BODY_EMPTY, send(message(topic, "")));
        assertEquals(Code.ILLEGAL_MESSAGE_ID, send(message(topic, "a").clearSystemProperties()));
        assertEquals(
                Code.BAD_REQUEST, send(message(topic, "a").putUserProperties("TRAN_MSG", "true")));
        assertEquals(Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE, send(ofType(MessageType.FIFO)));
        assertEquals(Code.UNSUPPORTED, send(ofType(MessageType.LITE)));
        assertEquals(Code.OK, send(message(topic, "valid")));
        assertEquals(List.of("valid"), bodies(client.receive(receiveRequest(topic))));
    }

    @Test
    void refusesCallsThatItDoesNotServeOrThatLackTheirClient() {
        assertEquals(
                Code.NOT_IMPLEMENTED,
                client.stub()
                        .pullMessage(PullMessageRequest.getDefaultInstance())
                        .next()
                        .getStatus()
                        .getCode());
        assertEquals(
                Code.NOT_IMPLEMENTED,
                client.stub()
                        .getOffset(GetOffsetRequest.getDefaultInstance())
                        .getStatus()
                        .getCode());
        assertEquals(
                Code.ILLEGAL_ACCESS_POINT,
                client.stub()
                        .queryRoute(
                                QueryRouteRequest.newBuilder().setTopic(resource(topic)).build())
                        .getStatus()
                        .getCode());
        assertEquals(
                Code.ILLEGAL_INVISIBLE_TIME,
                client.stub()
                        .receiveMessage(receiveRequest(topic).clearInvisibleDuration().build())
                        .next()
                        .getStatus()
                        .getCode());
        try (RawClient anonymous = new RawClient(node.port(0), "")) {
            assertEquals(
                    Code.CLIENT_ID_REQUIRED,
                    anonymous.send(message(topic, "a")).getStatus().getCode());
        }
    }

    @Test
    void decompressesBodiesOnlyUpToTheLimit() throws IOException {
        assertEquals(Code.MESSAGE_BODY_TOO_LARGE, send(gzipped("x".repeat(5 << 20))));
        assertEquals(
                Code.MESSAGE_CORRUPTED,
                send(gzipped("a").setBody(ByteString.copyFromUtf8("plain"))));
        assertEquals(Code.OK, send(gzipped("a")));
        assertEquals(List.of("a"), bodies(client.receive(receiveRequest(topic))));
    }

    @Test
    void keepsTheOrderOfABatchAndReportsEachEntry() {
        List<String> bodies = IntStream.range(0, 20).mapToObj(Integer::toString).toList();
        List<Message.Builder> batch = new ArrayList<>();
        for (String body : bodies) {
            batch.add(message(topic, body));
            batch.getLast().getSystemPropertiesBuilder().setMessageGroup("order");
        }
        batch.get(10).putUserProperties("TRAN_MSG", "true");
        SendMessageResponse response = client.send(batch.toArray(Message.Builder[]::new));
        assertEquals(Code.MULTIPLE_RESULTS, response.getStatus().getCode());
        assertEquals(Code.OK, response.getEntries(9).getStatus().getCode());
        assertEquals(Code.BAD_REQUEST, response.getEntries(11).getStatus().getCode());
        assertEquals(bodies.subList(0, 10), bodies(client.receive(receiveRequest(topic))));
    }

    @Test
    void chargesABatchThatWaitsEvenAfterItsCallIsCancelled() throws Exception {
        assertEquals(Code.OK, send(message(topic, "connects")));
        var batch = SendMessageRequest.newBuilder();
        for (Message.Builder message : List.of(gzipped("first"), gzipped("x".repeat(3 << 20)))) {
            message.getSystemPropertiesBuilder().setMessageGroup("order");
            batch.addMessages(message);
        }
        node.node(0).stallDisk();
        try {
            var call = client.begin(MessagingServiceGrpc.getSendMessageMethod(), batch.build());
            call.halfClose();
            // A connection's calls are read in order.
            client.stub().heartbeat(HeartbeatRequest.getDefaultInstance());
            call.cancel("the test gives up", null);
            client.stub().heartbeat(HeartbeatRequest.getDefaultInstance());
            assertTrue(MemoryBudget.ofProcess().usedBytes() >= 3 << 20);
        } finally {
            node.node(0).resumeDisk();
        }
        node.await("the end of the batch", () -> MemoryBudget.ofProcess().usedBytes() < 1 << 20);
    }

    @Test
    void reportsARateLimitAsTooManyRequests() throws Exception {
        node.node(0)
                .api()
                .put(
                        "/quotas",
                        Map.of(
                                "kind",
                                "SEND",
                                "name",
                                "*",
                                "topic",
                                topic,
                                "messagesPerSecond",
                                1));
        Message.Builder[] burst =
                Stream.generate(() -> message(topic, "a"))
                        .limit(20)
                        .toArray(Message.Builder[]::new);
        node.await(
                "the rate limit",
                () ->
                        client.send(burst).getEntriesList().stream()
                                .anyMatch(entry ->
                                        entry.getStatus().getCode() == Code.TOO_MANY_REQUESTS));
    }

    @Test
    void closesAConnectionThatIsNotHttp2() throws IOException {
        try (Socket socket = new Socket(java.net.InetAddress.getLoopbackAddress(), node.port(0))) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream()
                    .write(
                            "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n"
                                    .getBytes(StandardCharsets.US_ASCII));
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        }
        assertEquals(Code.OK, send(message(topic, "a")));
    }

    @Test
    void returnsTheMessagesOfACancelledReceive() throws Exception {
        var call =
                client.begin(
                        MessagingServiceGrpc.getReceiveMessageMethod(),
                        receiveRequest(topic).setAutoRenew(true).build());
        call.halfClose();
        // The call's response cannot fit into the flow-control window, so it is never complete.
        assertEquals(Code.OK, send(message(topic, "x".repeat(1 << 20))));
        node.await("the start of the response", client::isAnswered);
        call.cancel("the test gives up", null);
        assertEquals(
                1,
                client.receive(
                                receiveRequest(topic)
                                        .setLongPollingTimeout(
                                                com.google.protobuf.Duration.newBuilder()
                                                        .setSeconds(10)))
                        .size());
    }

    @Test
    void closesOnlyTheConnectionsOfClientsThatStopReadingOrSending() throws Exception {
        assertEquals(Code.OK, send(message(topic, "x".repeat(1 << 20))));
        try (RawClient reader = new RawClient(node.port(0), "reader");
                RawClient writer = new RawClient(node.port(0), "writer")) {
            reader.stub().heartbeat(HeartbeatRequest.getDefaultInstance());
            writer.stub().heartbeat(HeartbeatRequest.getDefaultInstance());
            reader.begin(
                            MessagingServiceGrpc.getReceiveMessageMethod(),
                            receiveRequest(topic).build())
                    .halfClose();
            writer.begin(
                    MessagingServiceGrpc.getSendMessageMethod(),
                    SendMessageRequest.newBuilder().addMessages(message(topic, "a")).build());
            long startNs = System.nanoTime();
            node.await("the disconnection", () -> !reader.isConnected() && !writer.isConnected());
            assertTrue(System.nanoTime() - startNs < STALL_TIMEOUT.multipliedBy(5).toNanos());
        }
        assertTrue(client.isConnected());
    }

    @Test
    void exchangesMessagesWithRemotingClients() {
        try (Waystation remoting = Waystation.connect(ClientOptions.of(node.nameServer()))) {
            Message.Builder outgoing = message(topic, "from gRPC").putUserProperties("p", "v");
            outgoing.getSystemPropertiesBuilder().setTag("t").addKeys("k");
            assertEquals(Code.OK, send(outgoing));
            ReceivedMessage popped =
                    remoting.popConsumer(PopOptions.group("remoting").subscribe(topic))
                            .pop(1, 30_000)
                            .getFirst()
                            .message();
            assertEquals(
                    List.of(
                            "from gRPC",
                            outgoing.getSystemProperties().getMessageId(),
                            "t",
                            List.of("k"),
                            "v"),
                    Arrays.asList(
                            popped.text(),
                            popped.id(),
                            popped.tag(),
                            popped.keys(),
                            popped.property("p")));
            assertEquals(1, client.receive(receiveRequest(topic)).size());

            remoting.producer(ProducerOptions.group("P"))
                    .send(
                            io.waystation.client.Message.of(topic, "from remoting")
                                    .withTag("t")
                                    .withProperty("p", "v"));
            Message received = client.receive(receiveRequest(topic)).getFirst();
            assertEquals("from remoting", received.getBody().toStringUtf8());
            assertEquals("t", received.getSystemProperties().getTag());
            assertEquals(Map.of("p", "v"), received.getUserPropertiesMap());
        }
    }

    @Test
    void splitsAKeyAtItsSpaces() {
        Message.Builder message = message(topic, "a");
        message.getSystemPropertiesBuilder().addKeys("order-1 user-7");
        assertEquals(Code.OK, send(message));
        assertEquals(
                List.of("order-1", "user-7"),
                client.receive(receiveRequest(topic))
                        .getFirst()
                        .getSystemProperties()
                        .getKeysList());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CHECK_IMMUNITY_TIME_IN_SECONDS",
                "TRANSACTION_CHECK_TIMES",
                "__transactionId__",
                "__SHARDINGKEY",
                "__STARTDELIVERTIME",
                "TRACE_CONTEXT",
                "INNER_NUM"
            })
    void acceptsAPropertyThatRocketMqDoesNotReserve(String name) {
        assertEquals(Code.OK, send(message(topic, "a").putUserProperties(name, "5")));
        assertEquals(
                name.startsWith("CHECK") ? Map.of(name, "5") : Map.of(),
                client.receive(receiveRequest(topic)).getFirst().getUserPropertiesMap());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lostResponseRaisesAnAlarmAndCanBeReleased(boolean isOrdered) throws Exception {
        node.createGroup(topic, 0, isOrdered);
        NodeApi api = node.administrator();
        api.post("/settings", Map.of("CONSUMER_DELAY_SECONDS", "1"));
        assertEquals(Code.OK, send(message(topic, "a")));
        var request = receiveRequest(topic).setAutoRenew(true);
        int queue = client.receive(request).getFirst().getSystemProperties().getQueueId();
        node.await(
                "the alarm",
                () ->
                        api.get("/alarms")
                                .valueStream()
                                .map(Object::toString)
                                .anyMatch(alarm ->
                                        alarm.contains("CONSUMER_DELAY") && alarm.contains(topic)));

        api.post(
                "/groups/" + topic + "/release",
                Map.of("topic", topic, "brokerGroup", Gateways.GROUP, "queue", queue));
        assertEquals(List.of("a"), bodies(client.receive(request)));
    }

    private Code send(Message.Builder message) {
        return client.send(message).getStatus().getCode();
    }

    private Message.Builder ofType(MessageType type) {
        Message.Builder message = message(topic, "a");
        message.getSystemPropertiesBuilder().setMessageType(type);
        return message;
    }

    private Message.Builder gzipped(String body) throws IOException {
        ByteString.Output compressed = ByteString.newOutput();
        try (OutputStream gzip = new GZIPOutputStream(compressed)) {
            gzip.write(body.getBytes(StandardCharsets.UTF_8));
        }
        Message.Builder message = message(topic, "").setBody(compressed.toByteString());
        message.getSystemPropertiesBuilder().setBodyEncoding(Encoding.GZIP);
        return message;
    }

    private static List<String> bodies(List<Message> messages) {
        return messages.stream().map(message -> message.getBody().toStringUtf8()).toList();
    }
}
