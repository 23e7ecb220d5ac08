package io.waystation.jmstests.protocols;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.apiclient.ApiClient;
import io.waystation.system.drill.QueuePlugins;

import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.apache.qpid.proton.amqp.messaging.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Tests STOMP frame by frame. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class StompTest {
    private final String name = "STOMP." + UUID.randomUUID();
    private final String queue = "/queue/" + name;
    private final String toQueue = "destination:" + queue;
    private final List<StompClient> opened = new ArrayList<>();
    private StompClient producer;

    @BeforeEach
    void connectProducer() throws IOException {
        producer = connect("1.2");
    }

    @AfterEach
    void closeAll() throws IOException {
        for (StompClient client : opened) {
            client.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"1.0, a:b\\c, a:b\\c", "1.1, a:b\\n\\\\, a\\cb\\n\\\\", "1.2, a\\cb\\r, a\\cb\\r"})
    void headersAndBodiesStayUnchangedWithCrLf(String version, String sent, String received)
            throws IOException {
        StompClient client = connect(version);
        client.write(
                "\r\nSEND\r\n"
                        + toQueue
                        + "\r\nnote:"
                        + sent
                        + "\r\nnote:second\r\ncontent-length:3\r\n\r\na\0b\0\r\n");
        client.write("SUBSCRIBE", "", "id:s", toQueue);
        assertEquals(received, client.expectMessage("a\0b").get("note"));
    }

    /** A consumer gets a length only with bytes. */
    @ParameterizedTest
    @CsvSource({
        "content-type:text/plain, note:none,",
        "content-type:text/plain, content-length:2, 2",
        "content-type:application/json, content-length:2, 2",
        "amq-msg-type:text, content-length:2,"
    })
    void aBodyWithALengthIsBytesAsWithActiveMq(String first, String second, String length)
            throws IOException {
        producer.confirm("SEND", "{}", toQueue, first, second);
        assertEquals(
                length, subscribe("1.2", "ack:auto").expectMessage("{}").get("content-length"));
    }

    @Test
    void aClientAcknowledgementIsCumulativeAndMayRepeatTheContentLength() throws IOException {
        producer.send(queue, "0", "1", "2", "3");
        StompClient consumer = subscribe("1.1", "ack:client");
        consumer.expectMessage("0");
        String id = consumer.expectMessage("1").get("message-id");
        consumer.expectMessage("2");
        consumer.expectMessage("3");
        consumer.confirm("ACK", "", "subscription:s", "message-id:" + id, "content-length:1");
        consumer.confirm("DISCONNECT", "");
        expectInQueue("2", "3");
    }

    @ParameterizedTest
    @CsvSource({"auto", "client"})
    void anAcknowledgementOfASettledMessageIsIgnored(String mode) throws IOException {
        producer.send(queue, "0", "1");
        StompClient consumer = subscribe("1.1", "ack:" + mode);
        String first = consumer.expectMessage("0").get("message-id");
        String second = consumer.expectMessage("1").get("message-id");
        for (String id : List.of(second, first)) {
            consumer.confirm("ACK", "", "subscription:s", "message-id:" + id);
        }
        consumer.confirm("DISCONNECT", "");
        expectInQueue();
    }

    @Test
    void aSelectorComparesAHeaderWithANumber() throws IOException {
        for (String amount : List.of("50", "many", "250")) {
            producer.confirm("SEND", amount, toQueue, "amount:" + amount);
        }
        subscribe("1.2", "selector:amount > 100").expectMessage("250");
    }

    @Test
    void aDestinationMayHaveOptions() throws IOException {
        producer.send(queue + "?consumer.prefetchSize=1", "0", "1");
        StompClient slow = connect("1.2");
        slow.write("SUBSCRIBE", "", "id:s", "ack:client", toQueue + "?consumer.prefetchSize=1");
        slow.expectMessage("0");
        expectInQueue("1");
        slow.write("SUBSCRIBE", "", "id:t", toQueue + "?consumer.ring=1");
        slow.expectError("consumer.ring is not supported");
    }

    /** stomp-php sends ActiveMQ's headers only to a server with that name. */
    @Test
    void theServerNamesActiveMq() throws IOException {
        try (StompClient client = new StompClient(port())) {
            client.write("CONNECT", "", "accept-version:1.2");
            assertTrue(client.expect("CONNECTED").get("server").contains("ActiveMQ"));
        }
    }

    /** These are the frames of stomp-php's dialect for ActiveMQ. */
    @Test
    void aSubscriptionThatIsNamedAfterItsClientIdCollectsWhileItIsAway() throws IOException {
        String topic = "/topic/" + UUID.randomUUID();
        String[] headers = {
            "id:1",
            "destination:" + topic,
            "ack:client",
            "activemq.prefetchSize:1",
            "activemq.subscriptionName:" + topic
        };
        StompClient first = connect("1.2", "client-id:" + topic);
        first.confirm("SUBSCRIBE", "", headers);
        first.confirm("DISCONNECT", "");
        producer.send(topic, "0", "1", "2");
        StompClient second = connect("1.2", "client-id:" + topic);
        second.write("SUBSCRIBE", "", headers);
        for (String body : List.of("0", "1", "2")) {
            second.write("ACK", "", "id:" + second.expectMessage(body).get("ack"));
        }
    }

    @Test
    void aRetroactiveConsumerOfAQueueWithAHigherPriorityIsServedFirst() throws IOException {
        connect("1.2").confirm("SUBSCRIBE", "", "id:s", toQueue);
        StompClient preferred = connect("1.2");
        preferred.confirm(
                "SUBSCRIBE",
                "",
                "id:s",
                toQueue + "?consumer.priority=10&consumer.retroactive=true");
        producer.send(queue, "0", "1");
        preferred.expectMessage("0");
        preferred.expectMessage("1");
    }

    @Test
    void eachCopyOfAMessageIsAcknowledgedAlone() throws IOException {
        String topic = "destination:/topic/" + name;
        StompClient consumer = connect("1.1", "client-id:" + name);
        for (String id : List.of("a", "b")) {
            consumer.confirm(
                    "SUBSCRIBE",
                    "",
                    topic,
                    "id:" + id,
                    "ack:client-individual",
                    "activemq.subscriptionName:" + id);
        }
        producer.send("/topic/" + name, "news");
        String id = consumer.expectMessage("news").get("message-id");
        consumer.expectMessage("news");
        consumer.confirm("ACK", "", "subscription:b", "message-id:" + id);
        consumer.confirm("DISCONNECT", "");
        producer.send("/topic/" + name, "later");
        StompClient again = connect("1.2", "client-id:" + name);
        again.write("SUBSCRIBE", "", topic, "id:b", "activemq.subscriptionName:b");
        again.expectMessage("later");
        again.write("SUBSCRIBE", "", topic, "id:a", "activemq.subscriptionName:a");
        assertEquals("true", again.expectMessage("news").get("redelivered"));
        again.expectMessage("later");
        again.confirm("UNSUBSCRIBE", "", "id:a", "activemq.subscriptionName:a");
        again.write("UNSUBSCRIBE", "", "id:a", "activemq.subscriptionName:a");
        again.expectError("does not exist");
    }

    @ParameterizedTest
    @CsvSource({"1.0", "1.1"})
    void messagesWithOneIdAreAcknowledgedAlone(String version) throws IOException {
        sendWithOneId("first", "second");
        StompClient consumer = subscribe(version, "ack:client-individual");
        String original = consumer.expectMessage("first").get("message-id");
        String id = consumer.expectMessage("second").get("message-id");
        consumer.write("ACK", "", "subscription:s", "message-id:" + id);
        consumer.confirm("SEND", "reply", toQueue + ".REPLIES", "correlation-id:" + id);
        consumer.confirm("DISCONNECT", "");
        expectInQueue("first");
        StompClient requester = connect(version);
        requester.write("SUBSCRIBE", "", "id:r", toQueue + ".REPLIES");
        assertEquals(original, requester.expectMessage("reply").get("correlation-id"));
    }

    @Test
    void anAmbiguousMessageIdDoesNotReplaceTheHeaderAck() throws IOException {
        sendWithOneId("first", "second");
        StompClient consumer = subscribe("1.2", "ack:client-individual");
        consumer.expectMessage("first");
        consumer.write(
                "ACK\nreceipt:r", "", "id:" + consumer.expectMessage("second").get("message-id"));
        consumer.expectError("Several messages");
    }

    @Test
    void aLateAcknowledgementDoesNotTakeTheCopyOfAnotherSubscription() throws IOException {
        StompClient consumer = connect("1.1");
        for (String id : List.of("a", "b")) {
            consumer.confirm(
                    "SUBSCRIBE", "", "destination:/topic/" + name, "id:" + id, "ack:client");
        }
        producer.send("/topic/" + name, "news");
        String id = consumer.expectMessage("news").get("message-id");
        consumer.expectMessage("news");
        consumer.confirm("UNSUBSCRIBE", "", "id:a");
        consumer.write("ACK\nreceipt:r", "", "subscription:a", "message-id:" + id);
        consumer.expectError("No subscription waits");
    }

    @Test
    void aMessageThatIsSentBackIsNoRepeatButOneThatIsForwardedTwiceIs() throws IOException {
        try (ApiClient api = QueuePlugins.shared().cluster().administrator()) {
            api.put("/jms/policies/" + name + ".%3E", Map.of("duplicateWindowMs", 600_000));
        }
        producer.confirm("SEND", "m", toQueue + ".OWN", "DEDUPLICATION_KEY:key");
        StompClient worker = connect("1.2");
        worker.write("SUBSCRIBE", "", "id:s", toQueue + ".OWN");
        String[] headers =
                worker.expectMessage("m").headers().entrySet().stream()
                        .map(header -> header.getKey() + ":" + header.getValue())
                        .toArray(String[]::new);
        producer.confirm("SEND", "back", headers);
        producer.send(queue + ".OWN", "end");
        worker.expectMessage("back");
        for (String body : List.of("forwarded", "repeated")) {
            producer.confirm("SEND\n" + toQueue, body, headers);
        }
        expectInQueue("forwarded");
    }

    @Test
    void aNackInATransactionRedeliversAfterTheCommit() throws IOException {
        producer.send(queue, "m");
        StompClient worker = subscribe("1.2", "ack:client-individual");
        worker.write("BEGIN", "", "transaction:t");
        worker.write("NACK", "", "id:" + worker.expectMessage("m").get("ack"), "transaction:t");
        worker.write("COMMIT", "", "transaction:t");
        assertEquals("2", worker.expectMessage("m").get("JMSXDeliveryCount"));
    }

    @Test
    void aCommitToAFullQueueGetsNoReceipt() throws IOException {
        try (ApiClient api = QueuePlugins.shared().cluster().administrator()) {
            api.put("/jms/policies/" + name, Map.of("messagesMax", 1));
        }
        producer.send(queue, "first");
        producer.write("BEGIN", "", "transaction:t");
        producer.write("SEND", "second", toQueue, "transaction:t");
        producer.write("COMMIT", "", "transaction:t", "receipt:commit");
        assertEquals("commit", producer.expectError("full").get("receipt-id"));
    }

    @Test
    void aNackRedeliversAndThePrefetchLimitsWhatIsUnacknowledged() throws IOException {
        producer.send(queue, "0", "1");
        StompClient consumer = subscribe("1.2", "ack:client-individual", "activemq.prefetchSize:1");
        consumer.write("NACK", "", "id:" + consumer.expectMessage("0").get("ack"));
        assertEquals("2", consumer.expectMessage("0").get("JMSXDeliveryCount"));
        subscribe("1.2").expectMessage("1");
    }

    @Test
    void aConsumerWithAHigherPriorityGetsAllMessagesForWhichItHasRoom() throws IOException {
        StompClient preferred =
                subscribe("1.2", "ack:client", "activemq.prefetchSize:5", "activemq.priority:1");
        producer.send(queue, "first");
        preferred.confirm("ACK", "", "id:" + preferred.expectMessage("first").get("ack"));
        StompClient other = subscribe("1.2", "receipt:r");
        other.expect("RECEIPT");

        producer.write("BEGIN", "", "transaction:t");
        for (int i = 0; i <= 5; i++) {
            producer.write("SEND", Integer.toString(i), toQueue, "transaction:t");
        }
        producer.confirm("COMMIT", "", "transaction:t");

        other.expectMessage("5");
    }

    /** The node tells the master of the first acknowledgement's credit only when it is needed. */
    @Test
    void anAcknowledgementRestoresTheWholePrefetch() throws IOException {
        StompClient consumer = subscribe("1.2", "ack:client-individual", "activemq.prefetchSize:5");
        producer.send(queue, "first");
        consumer.confirm("ACK", "", "id:" + consumer.expectMessage("first").get("ack"));

        producer.send(queue, "0", "1", "2", "3", "4", "5");

        for (int i = 0; i < 5; i++) {
            consumer.expectMessage(Integer.toString(i));
        }
        subscribe("1.2").expectMessage("5");
    }

    @ParameterizedTest
    @CsvSource({"DISCONNECT, RECEIPT, false", "DISCONNECT, RECEIPT, true", "BOGUS, ERROR, true"})
    void aSlowReaderGetsItsSettledMessagesAndTheLastFrame(
            String request, String response, boolean sendsHeartbeats) throws IOException {
        String[] bodies =
                IntStream.range(0, 100).mapToObj(i -> i + "x".repeat(4_000)).toArray(String[]::new);
        producer.send(queue, bodies);
        Socket socket = new Socket();
        socket.setReceiveBufferSize(4_096);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port()));
        StompClient reader = StompClient.connect(socket, "1.2");
        opened.add(reader);
        reader.write("SUBSCRIBE", "", "id:s", "ack:auto", toQueue);
        reader.expectMessage(bodies[0]);

        reader.write(request, "", "receipt:r");
        int count = 1;
        StompClient.Frame frame = reader.read();
        while (frame.command().equals("MESSAGE")) {
            assertEquals(bodies[count++], frame.body());
            producer.send(queue + ".RESULTS", "done");
            if (sendsHeartbeats) {
                reader.write("\n");
            }
            frame = reader.read();
        }

        assertEquals(response, frame.command());
        assertThrows(EOFException.class, reader::read);
        expectInQueue(Arrays.copyOfRange(bodies, count, bodies.length));
    }

    @Test
    void aScriptThatTakesOneMessageAtATimeCausesNoDeadLetter() throws IOException {
        String[] bodies = IntStream.range(0, 14).mapToObj(Integer::toString).toArray(String[]::new);
        producer.send(queue, bodies);
        for (int i = 0; i < bodies.length; i++) {
            StompClient script = subscribe("1.2", "ack:client-individual");
            List<StompClient.Frame> waiting = new ArrayList<>();
            while (waiting.size() < bodies.length - i) {
                waiting.add(script.expect("MESSAGE"));
            }
            script.write("ACK", "", "id:" + waiting.getFirst().get("ack"));
            script.confirm("DISCONNECT", "");
        }
        expectInQueue();
    }

    @Test
    void aTransactionTakesEffectAtItsCommitAndAnAbortKeepsItsMessages() throws IOException {
        producer.send(queue, "request");
        StompClient worker = subscribe("1.2", "ack:client", "selector:kind IS NULL");
        String ack = "id:" + worker.expectMessage("request").get("ack");
        for (String end : List.of("ABORT", "COMMIT")) {
            worker.write("BEGIN", "", "transaction:t");
            worker.write("ACK", "", ack, "transaction:t");
            worker.write("SEND", end, toQueue, "kind:result", "transaction:t");
            worker.confirm(end, "", "transaction:t");
        }
        worker.confirm("DISCONNECT", "");
        expectInQueue("COMMIT");
    }

    @Test
    void anAbortThatOvertakesItsSendsIsNoError() throws IOException {
        try (ApiClient api = QueuePlugins.shared().cluster().administrator()) {
            api.put("/jms/policies/" + name, Map.of("messagesMax", 1, "blockTimeoutMs", 60_000));
        }
        producer.send(queue, "filler");
        producer.write("BEGIN", "", "transaction:t");
        // The node does not hold a message of this size back, so it waits for room.
        producer.write("SEND", "x".repeat(200_000), toQueue, "transaction:t");
        producer.confirm("ABORT", "", "transaction:t");
        StompClient consumer = subscribe("1.2");
        consumer.expectMessage("filler");
        producer.send(queue, "later");
        consumer.expectMessage("later");
    }

    @Test
    void aRefusedSendEndsItsTransactionAndNoLaterFrameGetsAReceipt() throws IOException {
        StompClient client = connect("1.2");
        client.write(
                "BEGIN\ntransaction:t\n\n\0SEND\ntransaction:t\n"
                        + toQueue
                        + "\n\n"
                        + "first\0SEND\n"
                        + "transaction:t\n"
                        + "receipt:bad\n"
                        + "destination:/queue/A.>\n\n"
                        + "\0COMMIT\n"
                        + "transaction:t\n"
                        + "receipt:commit\n\n"
                        + "\0");
        assertEquals("bad", client.expectError("wildcard").get("receipt-id"));
        expectInQueue();
    }

    @Test
    void aReplyFindsItsTemporaryQueue() throws IOException {
        StompClient requester = connect("1.2");
        requester.write("SUBSCRIBE", "", "id:r", "destination:/temp-queue/replies");
        requester.write(
                "SEND", "ping", toQueue, "reply-to:/temp-queue/replies", "correlation-id:7");
        StompClient.Frame request = subscribe("1.2").expectMessage("ping");
        producer.confirm(
                "SEND",
                "pong",
                "destination:" + request.get("reply-to"),
                "correlation-id:" + request.get("correlation-id"));
        StompClient.Frame reply = requester.expectMessage("pong");
        assertEquals(
                List.of("/temp-queue/replies", "7"),
                List.of(reply.get("destination"), reply.get("correlation-id")));
    }

    @Test
    void aMessageThatTheVersionCannotExpressBecomesADeadLetter() throws IOException {
        producer.confirm("SEND", "first", toQueue, "note:two\\nlines", "test:" + name);
        producer.send(queue, "second");
        subscribe("1.0").expectMessage("second");
        producer.write(
                "SUBSCRIBE",
                "",
                "id:d",
                "destination:/queue/DLQ",
                "selector:test = '" + name + "'");
        assertEquals("REJECTED", producer.expectMessage("first").get("JMS_WaystationReason"));
    }

    @Test
    void aScriptNeedNotWaitForAnyResponse() throws IOException {
        try (StompClient script = new StompClient(port())) {
            script.write(
                    "CONNECT\n\n\0SEND\ndestination: " + queue + "," + queue + ".COPY\n\nfired\0");
            script.socket.shutdownOutput();
            subscribe("1.2").expectMessage("fired");
        }
        producer.write("SUBSCRIBE", "", "id:c", toQueue + ".COPY");
        producer.expectMessage("fired");
    }

    @Test
    void heartbeatsGoBothWays() throws IOException {
        StompClient silent = connect("1.2", "heart-beat:500,500");
        for (int i = 0; i < 3; i++) {
            assertEquals("", silent.until('\n'));
        }
        silent.expectError("no heartbeat");
    }

    @ParameterizedTest
    @CsvSource({
        "SEND, priority:10, priority",
        "SEND, persistent:yes, persistent",
        "SEND, note:\\t, escape",
        "SEND, content-length:0, longer",
        "SEND, content-length:999999999, content-length",
        "SEND, transaction:t, does not exist",
        "SEND, AMQ_SCHEDULED_CRON:0 * * * *, not supported",
        "SUBSCRIBE, selector:a = = 1, elector",
        "SUBSCRIBE, ack:later, ack",
        "SUBSCRIBE, browser:true, not supported",
        "ACK, note:x, No subscription",
        "PUBLISH, note:x, command",
        "GET / HTTP/1.1, note:x, command"
    })
    void badInputGetsAnErrorAndStoresNothing(String command, String header, String error)
            throws IOException {
        StompClient client = connect("1.2");
        client.write(command, "x", toQueue, "id:1", header);
        client.expectError(error);
        expectInQueue();
    }

    private static int port() {
        return QueuePlugins.shared().port("stomp");
    }

    private StompClient connect(String version, String... headers) throws IOException {
        opened.add(StompClient.connect(port(), version, headers));
        return opened.getLast();
    }

    private StompClient subscribe(String version, String... headers) throws IOException {
        StompClient client = connect(version);
        client.write("SUBSCRIBE\nid:s\n" + toQueue, "", headers);
        return client;
    }

    private void sendWithOneId(String... bodies) throws IOException {
        try (AmqpClient amqp = new AmqpClient(QueuePlugins.shared().port("amqp"), 1)) {
            int link = amqp.sender(name);
            Properties properties = new Properties();
            properties.setMessageId("ID:1");
            for (String body : bodies) {
                amqp.send(link, properties, new AmqpValue(body));
            }
        }
    }

    private void expectInQueue(String... bodies) throws IOException {
        producer.send(queue, "end");
        StompClient consumer = subscribe("1.2");
        for (String body : bodies) {
            consumer.expectMessage(body);
        }
        consumer.expectMessage("end");
    }
}
