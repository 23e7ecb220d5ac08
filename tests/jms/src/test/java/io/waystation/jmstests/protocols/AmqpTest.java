package io.waystation.jmstests.protocols;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.apiclient.ApiClient;
import io.waystation.system.drill.QueuePlugins;
import io.waystation.system.drill.TestCluster;

import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.proton.amqp.UnsignedByte;
import org.apache.qpid.proton.amqp.UnsignedLong;
import org.apache.qpid.proton.amqp.messaging.Accepted;
import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.apache.qpid.proton.amqp.messaging.ApplicationProperties;
import org.apache.qpid.proton.amqp.messaging.Data;
import org.apache.qpid.proton.amqp.messaging.Footer;
import org.apache.qpid.proton.amqp.messaging.Header;
import org.apache.qpid.proton.amqp.messaging.MessageAnnotations;
import org.apache.qpid.proton.amqp.messaging.Modified;
import org.apache.qpid.proton.amqp.messaging.Properties;
import org.apache.qpid.proton.amqp.messaging.Rejected;
import org.apache.qpid.proton.amqp.messaging.Released;
import org.apache.qpid.proton.amqp.messaging.Source;
import org.apache.qpid.proton.amqp.messaging.Target;
import org.apache.qpid.proton.amqp.transaction.Coordinator;
import org.apache.qpid.proton.amqp.transaction.Declare;
import org.apache.qpid.proton.amqp.transaction.Declared;
import org.apache.qpid.proton.amqp.transaction.Discharge;
import org.apache.qpid.proton.amqp.transaction.TransactionalState;
import org.apache.qpid.proton.amqp.transport.AmqpError;
import org.apache.qpid.proton.amqp.transport.Attach;
import org.apache.qpid.proton.amqp.transport.Close;
import org.apache.qpid.proton.amqp.transport.DeliveryState;
import org.apache.qpid.proton.amqp.transport.Detach;
import org.apache.qpid.proton.amqp.transport.ErrorCondition;
import org.apache.qpid.proton.amqp.transport.Flow;
import org.apache.qpid.proton.amqp.transport.Role;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** Tests AMQP frame by frame: credit, outcomes, transactions and bad input. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@SuppressWarnings({"JavaUtilDate", "DistinctVarargsChecker"})
class AmqpTest {
    private static final int INDIVIDUAL_ACKNOWLEDGE = 101;

    private final String queue = "AMQP." + UUID.randomUUID();
    private final String deadLetters = queue + ".DEAD";
    private final List<AmqpClient> opened = new ArrayList<>();
    private AmqpClient producer;
    private AmqpClient consumer;
    private int out;
    private int in;

    @BeforeEach
    void attach() throws IOException {
        try (ApiClient api = QueuePlugins.shared().cluster().administrator()) {
            api.put("/jms/policies/" + queue, Map.of("deadLetterQueue", deadLetters));
        }
        producer = connect(Integer.MAX_VALUE);
        consumer = connect(Integer.MAX_VALUE);
        out = producer.sender(queue);
        in = consumer.receiver(queue);
    }

    @AfterEach
    void closeAll() throws IOException {
        for (AmqpClient client : opened) {
            client.close();
        }
    }

    @Test
    void creditLimitsTheDeliveriesAndADrainEndsAfterThem() throws IOException {
        send("0", "1", "2", "3", "4");
        consumer.flow(in, 0, 2, false);
        expect(consumer, "0", "1");
        // A third transfer would precede the response to this attach.
        consumer.sender(queue);
        consumer.flow(in, 2, 10, true);
        expect(consumer, "2", "3", "4");
        Flow drained = consumer.expect(Flow.class);
        assertEquals(
                List.of(0, 12),
                List.of(drained.getLinkCredit().intValue(), drained.getDeliveryCount().intValue()));
    }

    /** With access control, the broker has set the property, but not the sections that it keeps. */
    @Test
    void theUserIdOfTheSectionsFollowsTheProperty() throws IOException {
        Properties properties = new Properties();
        properties.setUserId(new Binary("boss".getBytes(StandardCharsets.UTF_8)));
        producer.send(
                out,
                properties,
                new ApplicationProperties(Map.of("JMSXUserID", Symbol.valueOf("clerk"))),
                new AmqpValue("a"));
        consumer.flow(in, 0, 1, false);
        AmqpClient.Received received = consumer.receive();
        assertEquals("clerk", received.section(Properties.class).getUserId().toString());
        assertEquals(
                Map.of("JMSXUserID", "clerk"),
                received.section(ApplicationProperties.class).getValue());
    }

    /** That client discards a message whose producer and sequence number it has seen. */
    @Test
    void anActiveMqFailoverClientGetsEachMessageWithTheSameId() throws Exception {
        List<String> bodies = List.of("first", "second");
        Properties properties = new Properties();
        properties.setMessageId(UnsignedLong.valueOf(1));
        for (String body : bodies) {
            producer.send(out, properties, new AmqpValue(body));
        }
        String url = "failover:(tcp://127.0.0.1:" + QueuePlugins.shared().port("openwire") + ")";
        try (JMSContext context = new ActiveMQConnectionFactory(url).createContext();
                JMSConsumer receiver = context.createConsumer(context.createQueue(queue))) {
            for (String body : bodies) {
                TextMessage message = (TextMessage) receiver.receive(20_000);
                assertNotNull(message, body);
                assertEquals(body, message.getText());
                assertEquals("ID:AMQP_ULONG:1", message.getJMSMessageID());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"cron", "period", "repeat"})
    void aRepeatedScheduleIsRefused(String kind) throws IOException {
        MessageAnnotations schedule =
                new MessageAnnotations(Map.of(Symbol.valueOf("x-opt-delivery-" + kind), "5"));
        assertEquals(
                "amqp:not-implemented",
                conditionOf(
                        producer.send(out, null, producer.encode(schedule, new AmqpValue("m")))));
    }

    @Test
    void creditThatIsTakenBackHoldsNoMessage() throws IOException {
        consumer.flow(in, 0, 100, false);
        consumer.flow(in, 0, 0, false);
        consumer.sender(queue);
        send("0", "1", "2");
        AmqpClient other = connect(Integer.MAX_VALUE);
        other.flow(other.receiver(queue), 0, 3, false);
        assertEquals(
                Set.of("0", "1", "2"),
                Set.of(other.receive().value(), other.receive().value(), other.receive().value()));
    }

    @Test
    void aReleaseIsNeverCounted() throws IOException {
        send("m");
        consumer.flow(in, 0, 100, false);
        for (int i = 0; i < 15; i++) {
            AmqpClient.Received message = consumer.receive();
            assertEquals(0, message.earlierDeliveries());
            consumer.settle(message, Released.getInstance());
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false, 0", "true, false, 1", "false, true, -1", "true, true, -1"})
    void aModifiedMessageIsRedeliveredOrADeadLetter(
            boolean hasFailed, boolean isUndeliverable, int count) throws IOException {
        send("m");
        consumer.flow(in, 0, 2, false);
        Modified modified = new Modified();
        modified.setDeliveryFailed(hasFailed);
        modified.setUndeliverableHere(isUndeliverable);
        consumer.settle(consumer.receive(), modified);
        if (count < 0) {
            assertEquals("m", deadLetter().value());
        } else {
            assertEquals(count, consumer.receive().earlierDeliveries());
        }
    }

    @Test
    void theTypesAreKeptAlsoInADeadLetterWithTheClientsReason() throws IOException {
        Properties properties = new Properties();
        properties.setMessageId(UnsignedLong.valueOf(-1L));
        properties.setCorrelationId(UUID.randomUUID());
        properties.setGroupId("g");
        Map<String, Object> typed =
                Map.of("at", new Date(7), "small", UnsignedByte.valueOf((byte) 200), "text", "t");
        MessageAnnotations annotations =
                new MessageAnnotations(Map.of(Symbol.valueOf("x-opt-own"), Symbol.valueOf("s")));
        AmqpValue body =
                new AmqpValue(
                        Map.of(Symbol.valueOf("key"), List.of(new Date(8), AmqpClient.uint(9))));
        Footer footer = new Footer(Map.of(Symbol.valueOf("hash"), new Binary(new byte[] {1})));
        producer.send(out, annotations, properties, new ApplicationProperties(typed), body, footer);
        consumer.flow(in, 0, 1, false);
        AmqpClient.Received first = consumer.receive();
        assertEquals(typed, first.section(ApplicationProperties.class).getValue());
        Rejected rejected = new Rejected();
        rejected.setError(new ErrorCondition(AmqpError.DECODE_ERROR, "no price"));
        consumer.settle(first, rejected);
        AmqpClient.Received dead = deadLetter();
        for (AmqpClient.Received message : List.of(first, dead)) {
            assertArrayEquals(
                    producer.encode(annotations, properties, body, footer),
                    producer.encode(
                            message.sections().stream()
                                    .filter(each ->
                                            !(each instanceof Header
                                                    || each instanceof ApplicationProperties))
                                    .toArray()));
        }
        Map<String, Object> explained = dead.section(ApplicationProperties.class).getValue();
        assertTrue(explained.entrySet().containsAll(typed.entrySet()), explained::toString);
        assertEquals("amqp:decode-error: no price", explained.get("JMS_WaystationDetail"));
    }

    @Test
    void aDeadLetterNoLongerExpires() throws IOException {
        Properties properties = new Properties();
        properties.setAbsoluteExpiryTime(new Date(System.currentTimeMillis() + 3_600_000));
        producer.send(out, properties, new AmqpValue("m"));
        consumer.flow(in, 0, 1, false);
        consumer.settle(consumer.receive(), new Rejected());
        assertNull(deadLetter().section(Properties.class).getAbsoluteExpiryTime());
    }

    @Test
    void aTimeToLiveAboveTwoToThe31HasNotPassed() throws IOException {
        Header header = new Header();
        header.setTtl(AmqpClient.uint(3_000_000_000L));
        producer.send(out, header, new AmqpValue("m"));
        consumer.flow(in, 0, 1, false);
        assertTrue(consumer.receive().section(Header.class).getTtl().longValue() > 1L << 31);
    }

    @Test
    void aLargeMessagePrecedesTheEndOfADrainAndAnAbortedOneIsNotStored() throws IOException {
        byte[] body = new byte[3 << 20];
        new Random(1).nextBytes(body);
        producer.transfer(
                out,
                producer.encode(new Data(new Binary(body))),
                _ -> {},
                last -> last.setAborted(true));
        producer.send(out, new Data(new Binary(body)));
        consumer.flow(in, 0, 5, true);
        assertEquals(new Binary(body), consumer.receive().section(Data.class).getValue());
        assertEquals(0, consumer.expect(Flow.class).getLinkCredit().intValue());
    }

    @Test
    void aWindowThatOneLinkOpensLetsTheOthersSend() throws IOException {
        send("0", "1", "2");
        AmqpClient narrow = connect(1);
        int first = narrow.receiver(queue);
        int idle = narrow.receiver(queue + ".IDLE");
        narrow.flow(first, 0, 3, false);
        expect(narrow, "0");
        narrow.sender(queue);
        narrow.setWindow(10);
        narrow.flow(idle, 0, 1, false);
        expect(narrow, "1", "2");
    }

    @ParameterizedTest
    @CsvSource({"detach, 0", "close, 1", "socket, 1"})
    void onlyADetachReturnsTheUnsettledMessagesUnmarked(String how, int count) throws IOException {
        send("m");
        consumer.flow(in, 0, 1, false);
        consumer.receive();
        switch (how) {
            case "detach" -> consumer.detach(in);
            case "close" -> consumer.disconnect();
            default -> consumer.close();
        }
        producer.flow(producer.receiver(queue), 0, 1, false);
        assertEquals(count, producer.receive().earlierDeliveries());
    }

    /** That client keeps the link of a closed consumer until the session ends. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void whatQpidJmsHasNotAcknowledgedIndividuallyIsRedelivered(boolean closesConsumer)
            throws Exception {
        send("0", "1", "2");
        String url = "amqp://127.0.0.1:" + QueuePlugins.shared().port("amqp");
        try (Connection connection = new JmsConnectionFactory(url).createConnection()) {
            connection.start();
            for (int round = 1; round <= 3; round++) {
                try (Session session = connection.createSession(INDIVIDUAL_ACKNOWLEDGE)) {
                    MessageConsumer reader = session.createConsumer(session.createQueue(queue));
                    Map<String, Integer> counts = new HashMap<>();
                    for (int i = 0; i < 3; i++) {
                        Message message = reader.receive(20_000);
                        counts.put(
                                message.getBody(String.class),
                                message.getIntProperty("JMSXDeliveryCount"));
                    }
                    int marked = Math.min(round, 2);
                    assertEquals(
                            Map.of("0", closesConsumer ? round : marked, "1", marked, "2", marked),
                            counts);
                    if (closesConsumer) {
                        reader.close();
                    }
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCommitRemovesWhatWasAcceptedBeforeADetachAndFailsForLaterOnes(boolean isLate)
            throws IOException {
        send("m");
        int coordinator = consumer.attach(new Coordinator());
        TransactionalState within = consumer.declare(coordinator);
        consumer.flow(in, 0, 1, false);
        AmqpClient.Received message = consumer.receive();
        if (!isLate) {
            consumer.settle(message, within);
        }
        consumer.detach(in);
        consumer.expect(Detach.class);
        consumer.settle(message, within);
        DeliveryState outcome = consumer.commit(coordinator, within);
        if (isLate) {
            assertEquals("amqp:transaction:rollback", conditionOf(outcome));
        } else {
            assertInstanceOf(Accepted.class, outcome);
        }
        send("end");
        producer.flow(producer.receiver(queue), 0, 1, false);
        expect(producer, isLate ? "m" : "end");
    }

    @Test
    void aRefusedSendFailsTheCommitAndReturnsWhatWasAccepted() throws IOException {
        send("taken");
        int coordinator = consumer.attach(new Coordinator());
        int relay = consumer.sender(null);
        int direct = consumer.sender(queue);
        TransactionalState within = new TransactionalState();
        within.setTxnId(
                ((Declared)
                                consumer.send(
                                        coordinator,
                                        null,
                                        consumer.encode(new AmqpValue(new Declare()))))
                        .getTxnId());
        byte[] message = consumer.encode(new AmqpValue("never"));
        assertInstanceOf(
                Accepted.class,
                ((TransactionalState) consumer.send(direct, within, message)).getOutcome());
        assertInstanceOf(
                Rejected.class,
                ((TransactionalState) consumer.send(relay, within, message)).getOutcome());
        consumer.flow(in, 0, 1, false);
        within.setOutcome(Accepted.getInstance());
        consumer.settle(consumer.receive(), within);
        Discharge commit = new Discharge();
        commit.setTxnId(within.getTxnId());
        assertEquals(
                "amqp:transaction:rollback",
                conditionOf(
                        consumer.send(coordinator, null, consumer.encode(new AmqpValue(commit)))));
        send("end");
        consumer.flow(in, 1, 5, false);
        expect(consumer, "taken", "end");
    }

    @Test
    void aTransactionOfALostConnectionCannotBeCommittedOnTheNextOne() throws IOException {
        byte[] declare = producer.encode(new AmqpValue(new Declare()));
        Declared lost = (Declared) producer.send(producer.attach(new Coordinator()), null, declare);
        producer.close();
        int coordinator = consumer.attach(new Coordinator());
        assertInstanceOf(Declared.class, consumer.send(coordinator, null, declare));
        Discharge commit = new Discharge();
        commit.setTxnId(lost.getTxnId());
        assertEquals(
                "amqp:transaction:unknown-id",
                conditionOf(
                        consumer.send(coordinator, null, consumer.encode(new AmqpValue(commit)))));
    }

    @Test
    void aMessageFromATopicCanBeForwardedToAQueueThroughTheRelay() throws IOException {
        Properties properties = new Properties();
        properties.setTo(queue);
        producer.send(
                producer.sender(null),
                new MessageAnnotations(Map.of(Symbol.valueOf("x-opt-jms-dest"), (byte) 1)),
                properties,
                new AmqpValue("forwarded"));
        send("end");
        consumer.flow(in, 0, 2, false);
        expect(consumer, "forwarded", "end");
    }

    @Test
    void aMessageThatIsSentBackIsNoRepeatButOneThatIsForwardedTwiceIs() throws Exception {
        try (ApiClient api = QueuePlugins.shared().cluster().administrator()) {
            api.put("/jms/policies/" + queue + ".*", Map.of("duplicateWindowMs", 600_000));
        }
        String url = "amqp://127.0.0.1:" + QueuePlugins.shared().port("amqp");
        try (JMSContext jms = new JmsConnectionFactory(url).createContext()) {
            Queue own = jms.createQueue(queue + ".OWN");
            Queue other = jms.createQueue(queue + ".OTHER");
            jms.createProducer().setProperty("_AMQ_DUPL_ID", "key").send(own, "m");
            JMSConsumer reader = jms.createConsumer(own);
            Message received = reader.receive(20_000);
            jms.createProducer().send(own, received).send(own, "end");
            received = reader.receive(20_000);
            assertEquals("m", received.getBody(String.class));
            jms.createProducer().send(other, received).send(other, received).send(other, "end");
        }
        consumer.flow(consumer.receiver(queue + ".OTHER"), 0, 2, false);
        expect(consumer, "m", "end");
    }

    @Test
    void aMessageThatIsSettledWithoutAnOutcomeIsRedelivered() throws IOException {
        send("m");
        consumer.flow(in, 0, 2, false);
        consumer.settle(consumer.receive(), null);
        assertEquals(1, consumer.receive().earlierDeliveries());
    }

    @Test
    void aDurableSubscriptionOutlivesADetachAndItsConnection() {
        String url = "amqp://127.0.0.1:" + QueuePlugins.shared().port("amqp");
        JmsConnectionFactory factory = new JmsConnectionFactory(url + "?jms.clientID=" + queue);
        try (JMSContext jms = factory.createContext()) {
            Topic topic = jms.createTopic(queue);
            jms.createDurableConsumer(topic, "detached").close();
            jms.createDurableConsumer(topic, "disconnected");
        }
        try (JMSContext jms = factory.createContext()) {
            Topic topic = jms.createTopic(queue);
            jms.createProducer().send(topic, "kept");
            for (String name : List.of("detached", "disconnected")) {
                try (JMSConsumer reader = jms.createDurableConsumer(topic, name)) {
                    assertEquals("kept", reader.receiveBody(String.class, 20_000));
                }
                jms.unsubscribe(name);
            }
        }
    }

    @Test
    void aJmsClientReachesTemporaryDestinationsThroughTheRelay() {
        String url = "amqp://127.0.0.1:" + QueuePlugins.shared().port("amqp");
        try (JMSContext jms = new JmsConnectionFactory(url).createContext()) {
            for (Destination each :
                    List.of(jms.createTemporaryQueue(), jms.createTemporaryTopic())) {
                JMSConsumer reader = jms.createConsumer(each);
                jms.createProducer().send(each, "m");
                assertEquals("m", reader.receiveBody(String.class, 20_000));
            }
        }
    }

    @Test
    void aPresettledMessageIsStoredOrEndsItsLink() throws IOException {
        producer.transfer(
                out, producer.encode(new AmqpValue("m")), first -> first.setSettled(true), _ -> {});
        producer.transfer(out, new byte[] {0x40}, first -> first.setSettled(true), _ -> {});
        assertEquals(
                AmqpError.INVALID_FIELD, producer.expect(Detach.class).getError().getCondition());
        consumer.flow(in, 0, 1, false);
        expect(consumer, "m");
    }

    @Test
    void aMalformedMessageIsRejectedAndItsLinkContinues() throws IOException {
        byte[] nested = HexFormat.of().parseHex("005377" + "0040".repeat(40) + "40");
        assertEquals("amqp:invalid-field", conditionOf(producer.send(out, null, nested)));
        send("next");
        consumer.flow(in, 0, 1, false);
        expect(consumer, "next");
    }

    @Test
    void distributedTransactionsAndUnknownFiltersAreRefusedByName() throws IOException {
        byte[] declare = HexFormat.of().parseHex("005377005331c00401a00101");
        assertEquals(
                "amqp:not-implemented",
                conditionOf(producer.send(producer.attach(new Coordinator()), null, declare)));
        Source filtered = new Source();
        filtered.setAddress(queue);
        filtered.setFilter(Map.of(Symbol.valueOf("xquery"), "x"));
        consumer.attach(filtered);
        assertEquals(
                "The filter xquery is not supported",
                consumer.expect(Detach.class).getError().getDescription());
    }

    @Test
    void linkResumptionIsRefusedByName() throws IOException {
        Attach attach = new Attach();
        attach.setName("resumed");
        attach.setHandle(AmqpClient.uint(1));
        attach.setRole(Role.SENDER);
        attach.setSource(new Source());
        attach.setTarget(new Target());
        attach.setInitialDeliveryCount(AmqpClient.uint(0));
        attach.setUnsettled(Map.of(new Binary(new byte[] {1}), Accepted.getInstance()));
        producer.write(attach);
        ErrorCondition error = producer.expect(Close.class).getError();
        assertEquals(AmqpError.NOT_IMPLEMENTED, error.getCondition());
        assertEquals("Link resumption is not supported", error.getDescription());
    }

    @Test
    void aMalformedFrameClosesItsConnectionWithAnError() throws IOException {
        consumer.writeFrame(HexFormat.of().parseHex("005313d0000000047fffffff"), new byte[0]);
        assertEquals(
                "amqp:connection:framing-error",
                consumer.expect(Close.class).getError().getCondition().toString());
        send("the other connection works");
    }

    @Test
    void aRabbitMqClientGetsTheSupportedHeaderAndTheLogExplainsIt() throws Exception {
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), QueuePlugins.shared().port("amqp"))) {
            socket.getOutputStream().write(new byte[] {'A', 'M', 'Q', 'P', 0, 0, 9, 1});
            assertArrayEquals(
                    new byte[] {'A', 'M', 'Q', 'P', 3, 1, 0, 0},
                    socket.getInputStream().readAllBytes());
        }
        TestCluster node = QueuePlugins.shared().cluster();
        node.await(
                "the log's explanation",
                () ->
                        Files.readString(node.home("n1").resolve("log/waystation.log"))
                                .contains("AMQP 0-9-1"));
    }

    private AmqpClient connect(int window) throws IOException {
        opened.add(new AmqpClient(QueuePlugins.shared().port("amqp"), window));
        return opened.getLast();
    }

    private void send(String... texts) throws IOException {
        for (String text : texts) {
            producer.send(out, new AmqpValue(text));
        }
    }

    private static void expect(AmqpClient client, String... texts) throws IOException {
        for (String text : texts) {
            assertEquals(text, client.receive().value());
        }
    }

    private AmqpClient.Received deadLetter() throws IOException {
        AmqpClient reader = connect(Integer.MAX_VALUE);
        reader.flow(reader.receiver(deadLetters), 0, 1, false);
        return reader.receive();
    }

    private static String conditionOf(DeliveryState outcome) {
        return assertInstanceOf(Rejected.class, outcome).getError().getCondition().toString();
    }
}
