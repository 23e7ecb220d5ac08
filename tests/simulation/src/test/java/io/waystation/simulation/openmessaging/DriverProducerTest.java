package io.waystation.simulation.openmessaging;

import static io.waystation.simulation.openmessaging.DriverCluster.assertRefused;
import static io.waystation.simulation.openmessaging.DriverCluster.message;
import static io.waystation.simulation.openmessaging.DriverCluster.next;
import static io.waystation.simulation.openmessaging.DriverCluster.properties;
import static io.waystation.simulation.openmessaging.DriverCluster.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.sofamq.client.PropertyKeyConst;
import com.alipay.sofa.sofamq.client.TransactionHelper;
import com.alipay.sofa.sofamq.client.UserPropKey;
import com.fasterxml.jackson.databind.JsonNode;

import io.openmessaging.api.Action;
import io.openmessaging.api.Message;
import io.openmessaging.api.MessageListener;
import io.openmessaging.api.MessagingAccessPoint;
import io.openmessaging.api.OnExceptionContext;
import io.openmessaging.api.Producer;
import io.openmessaging.api.SendCallback;
import io.openmessaging.api.SendResult;
import io.openmessaging.api.TransactionalResult;
import io.openmessaging.api.exception.OMSDestinationException;
import io.openmessaging.api.exception.OMSMessageFormatException;
import io.openmessaging.api.exception.OMSSecurityException;
import io.openmessaging.api.exception.OMSTimeOutException;
import io.openmessaging.api.transaction.LocalTransactionExecuter;
import io.openmessaging.api.transaction.TransactionProducer;
import io.openmessaging.api.transaction.TransactionStatus;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Puller;
import io.waystation.client.ReceivedMessage;
import io.waystation.client.SendReceipt;
import io.waystation.drill.cluster.FreePorts;
import io.waystation.internal.call.None;
import io.waystation.internal.call.ReplicaCalls;
import io.waystation.system.client.AdminCalls;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.TopicConfig;
import io.waystation.wire.message.Names;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;

/** Tests the OpenMessaging driver's producers against a node. */
@Tag("full")
@Tag("clients")
@Timeout(180)
final class DriverProducerTest {
    private static DriverCluster node;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = new DriverCluster(directory);
    }

    @AfterEach
    void shutDownEndpoints() {
        node.shutDownEndpoints();
    }

    @AfterAll
    static void stop() throws IOException {
        node.close();
    }

    @Test
    void messagesPassToAndFromWaystationsClient() throws Exception {
        String topic = node.topic("both", 1);
        Message sent = new Message(topic, "paid", "k1 k2", new byte[] {1});
        sent.putUserProperties("color", "red");
        SendResult result = node.start(MessagingAccessPoint::createProducer, "GID_p").send(sent);
        assertEquals(topic, result.getTopic());
        Puller puller = node.own.puller("reader");
        ReceivedMessage stored =
                puller.pull(puller.queues("SHOP%both").getFirst(), 0, "*", 1, 0)
                        .messages()
                        .getFirst();
        assertEquals(
                List.of(result.getMessageId(), "paid", List.of("k1", "k2"), "red"),
                List.of(stored.id(), stored.tag(), stored.keys(), stored.property("color")));

        BlockingQueue<Message> received = node.receive(topic);
        assertEquals(result.getMessageId(), next(received).getMsgID());
        SendReceipt receipt =
                node.own
                        .producer(ProducerOptions.group("own"))
                        .send(
                                io.waystation.client.Message.of("SHOP%both", "back")
                                        .withTag("t")
                                        .withKey("k")
                                        .withProperty("size", "9"));
        Message back = next(received);
        assertEquals(
                List.of(topic, "back", "t", "k", receipt.id(), 1L, Map.of("size", "9")),
                List.of(
                        back.getTopic(),
                        text(back),
                        back.getTag(),
                        back.getKey(),
                        back.getMsgID(),
                        back.getOffset(),
                        back.getUserProperties()));
        assertTrue(back.getBornHost().startsWith("127.0.0.1:"), back.getBornHost());
        assertEquals(1, node.own.admin().members("SHOP%GID_both").size());
    }

    @Test
    void sendsAsynchronouslyAndOneWayAndFlushesAtShutdown() throws Exception {
        String topic = node.topic("async", 2);
        Producer producer = node.start(MessagingAccessPoint::createProducer, "GID_p");
        BlockingQueue<String> outcomes = new LinkedBlockingQueue<>();
        SendCallback callback =
                new SendCallback() {
                    @Override
                    public void onSuccess(SendResult result) {
                        outcomes.add(
                                result.getTopic()
                                        + " "
                                        + result.getMessageId()
                                        + " on "
                                        + Thread.currentThread().getName());
                    }

                    @Override
                    public void onException(OnExceptionContext context) {
                        outcomes.add("failed " + context.getTopic() + " " + context.getMessageId());
                    }
                };
        try (ExecutorService executor =
                Executors.newSingleThreadExecutor(Thread.ofPlatform().name("mine").factory())) {
            producer.setCallbackExecutor(executor);
            Message reused = message(topic, "a");
            producer.sendAsync(reused, callback);
            String firstId = reused.getMsgID();
            reused.setTopic(Names.HALF_TOPIC);
            assertEquals("async " + firstId + " on mine", next(outcomes));
            producer.sendAsync(reused, callback);
            assertNotEquals(firstId, reused.getMsgID());
            assertEquals("failed " + Names.HALF_TOPIC + " " + reused.getMsgID(), next(outcomes));
        }
        for (int i = 0; i < 100; i++) {
            producer.sendOneway(message(topic, "b"));
        }
        producer.shutdown();
        assertEquals(101, node.stored(topic));
        assertRefused("start()", () -> producer.send(message(topic, "c")));
        producer.start();
        producer.send(message(topic, "c"));
        assertEquals(102, node.stored(topic));
    }

    @Test
    void aScheduledMessageIsNotDeliveredEarly() throws Exception {
        String topic = node.topic("scheduled", 1);
        BlockingQueue<Message> received = node.receive(topic);
        Message message = message(topic, "later");
        message.setStartDeliverTime(System.currentTimeMillis() + 2_000);
        node.start(MessagingAccessPoint::createProducer, "GID_p").send(message);
        assertEquals(message.getStartDeliverTime(), next(received).getStartDeliverTime());
        assertTrue(System.currentTimeMillis() >= message.getStartDeliverTime());
    }

    @Test
    void deliversOnlyCommittedTransactionsAndChecksUnknownOnes() throws Exception {
        String topic = node.topic("transactions", 1);
        BlockingQueue<Message> received = node.receive(topic);
        TransactionProducer producer =
                node.start(MessagingAccessPoint::createTransactionProducer, "GID_t");
        assertRefused(
                "no transaction checker", () -> producer.prepare(message(topic, "unchecked")));
        BlockingQueue<String> checked = new LinkedBlockingQueue<>();
        assertTrue(
                producer.registerLocalTransactionChecker(
                        topic,
                        half -> {
                            checked.add(half.getTopic() + " " + half.getMsgID());
                            return TransactionStatus.CommitTransaction;
                        }));
        LocalTransactionExecuter executer =
                (_, status) -> (TransactionStatus) Objects.requireNonNull(status);
        producer.send(
                message(topic, "rolled back"), executer, TransactionStatus.RollbackTransaction);
        producer.send(message(topic, "committed"), executer, TransactionStatus.CommitTransaction);
        TransactionalResult abandoned = producer.prepare(message(topic, "abandoned"));
        abandoned.rollback();
        assertRefused("already ended", abandoned::commit);
        producer.prepare(message(topic, "prepared")).commit();
        Message failing = message(topic, "checked");
        failing.putUserProperties(PropertyKeyConst.CHECK_IMMUNITY_TIME_IN_SECONDS, "1");
        SendResult unknown = producer.send(failing, executer, null);
        assertEquals(topic + " " + unknown.getMessageId(), next(checked));
        assertEquals(
                List.of("checked", "committed", "prepared"),
                next(received, 3).stream().map(DriverCluster::text).sorted().toList());
        assertEquals(3, node.stored(topic));
    }

    @Test
    void aPreparedMessageEndsWithSpringsTransaction() throws Exception {
        String topic = node.topic("spring", 1);
        TransactionProducer producer =
                node.start(
                        (point, properties) ->
                                point.createTransactionProducer(
                                        properties, _ -> TransactionStatus.Unknow),
                        "GID_s");
        TransactionTemplate spring = new TransactionTemplate(new ResourcelessTransactions());
        spring.executeWithoutResult(status -> {
            TransactionHelper.synchronizeSpringTransaction(producer.prepare(message(topic, "no")));
            status.setRollbackOnly();
        });
        spring.executeWithoutResult(_ -> {
            TransactionHelper.synchronizeSpringTransaction(producer.prepare(message(topic, "yes")));
            assertEquals(0, node.stored(topic));
        });
        assertEquals("yes", text(next(node.receive(topic))));
        assertEquals(1, node.stored(topic));
        assertRefused(
                "no Spring transaction",
                () ->
                        TransactionHelper.synchronizeSpringTransaction(
                                producer.prepare(message(topic, "outside"))));
    }

    @Test
    void dataCenterIsTheZone() throws Exception {
        node.own
                .admin()
                .putTopic(
                        new TopicConfig("SHOP%local", 1, 1, 6, false).with("local.first", "true"));
        node.start(
                        MessagingAccessPoint::createProducer,
                        "GID_p",
                        PropertyKeyConst.DATA_CENTER,
                        "east")
                .send(message("local", "a"));
        String master = node.own.admin().cluster().masters().iterator().next();
        node.cluster.await(
                "the zone's traffic",
                () ->
                        AdminCalls.call(
                                        node.own.admin(),
                                        master,
                                        ReplicaCalls.ZONE_TRAFFIC,
                                        None.NONE)
                                .counts()
                                .stream()
                                .anyMatch(count ->
                                        count.topic().endsWith("SHOP%local")
                                                && count.zone().equals("east")));
    }

    @Test
    void signsWithItsCurrentCredentials() throws Exception {
        String topic = node.topic("secured", 1);
        String secret =
                node.cluster
                        .admin()
                        .post(
                                "/client-users",
                                Map.of("accessKey", "shop", "topics", Map.of("SHOP%*", "PUB")))
                        .path("secretKey")
                        .asText();
        node.cluster.admin().post("/access-control", Map.of("on", true));
        try {
            Producer producer =
                    node.start(
                            MessagingAccessPoint::createProducer,
                            "GID_p",
                            PropertyKeyConst.ACCESS_KEY,
                            "shop",
                            PropertyKeyConst.SECRET_KEY,
                            "wrong",
                            PropertyKeyConst.DATA_CENTER,
                            "east");
            assertEquals(
                    ResponseCode.NO_PERMISSION,
                    assertThrows(
                                    OMSSecurityException.class,
                                    () -> producer.send(message(topic, "a")))
                            .getErrorCode());
            producer.updateCredential(
                    properties(
                            PropertyKeyConst.ACCESS_KEY,
                            "shop",
                            PropertyKeyConst.SECRET_KEY,
                            secret));
            assertNotNull(producer.send(message(topic, "a")).getMessageId());
        } finally {
            node.cluster.admin().post("/access-control", Map.of("on", false));
        }
    }

    @Test
    void throwsTheExceptionsThatTheApiDocuments() {
        Producer producer = node.start(MessagingAccessPoint::createProducer, "GID_p");
        for (Message invalid :
                List.of(
                        message("no spaces", "a"),
                        new Message("any", "", null),
                        new Message("any", "", new byte[5 << 20]))) {
            assertThrows(OMSMessageFormatException.class, () -> producer.send(invalid));
        }
        assertThrows(
                OMSDestinationException.class,
                () ->
                        node.start(MessagingAccessPoint::createPullConsumer, "GID_c")
                                .topicPartitions("missing"));
        Producer unconnected =
                node.start(
                        MessagingAccessPoint::createProducer,
                        "GID_p",
                        PropertyKeyConst.ENDPOINT,
                        "127.0.0.1:" + FreePorts.allocate(1),
                        PropertyKeyConst.SEND_MSG_TIMEOUT_MILLIS,
                        100);
        assertThrows(OMSTimeOutException.class, () -> unconnected.send(message("any", "a")));
    }

    @Test
    void refusesRoutingByUser() {
        Message routed = message("any", "a");
        routed.putUserProperties(UserPropKey.CELL_UID, "42");
        assertRefused(
                "CELL_UID is not supported",
                () -> node.start(MessagingAccessPoint::createProducer, "GID_p").send(routed));
    }

    /** Spring's transaction logic without a database. */
    private static final class ResourcelessTransactions extends AbstractPlatformTransactionManager {
        @Override
        protected Object doGetTransaction() {
            return new Object();
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {}

        @Override
        protected void doRollback(DefaultTransactionStatus status) {}
    }

    @Test
    void theTraceSwitchReportsSendsAndDeliveries() throws Exception {
        String topic = node.topic("traced", 1);
        Object[] on = {PropertyKeyConst.MSG_TRACE_SWITCH, true};
        String id =
                node.start(MessagingAccessPoint::createProducer, "GID_traced", on)
                        .send(message(topic, "x"))
                        .getMessageId();
        MessageListener listener = (_, _) -> Action.CommitMessage;
        node.start(MessagingAccessPoint::createConsumer, "GID_traced", on)
                .subscribe(topic, "*", listener);

        Map<String, String> query = Map.of("name", "SHOP%traced", "id", id);
        node.cluster.await(
                "the trace",
                () -> {
                    JsonNode trace = node.cluster.admin().get("/traces/-", query).at("/messages/0");
                    return trace.path("isSendTraced").asBoolean()
                            && trace.at("/groups/0/group").asText().equals("SHOP%GID_traced")
                            && trace.at("/groups/0/state").asText().equals("CONSUMED");
                });
    }
}
