package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.assertFails;
import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.wire.jms.JmsField.BODY;
import static io.waystation.wire.jms.JmsField.BODY_LENGTH;
import static io.waystation.wire.jms.JmsField.CORRELATION_ID;
import static io.waystation.wire.jms.JmsField.INDEX;
import static io.waystation.wire.jms.JmsField.MESSAGE;
import static io.waystation.wire.jms.JmsField.PROPERTIES;
import static io.waystation.wire.jms.JmsField.TYPE;
import static io.waystation.wire.jms.JmsOperation.READ_CHUNK;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.broker.group.produce.SendCommand;
import io.waystation.broker.group.state.GroupView;
import io.waystation.internal.log.MessageLimits;
import io.waystation.internal.store.QueueIndex;
import io.waystation.simulation.replication.DelayedStrategy;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.message.MessageProperties;
import io.waystation.wire.message.StoredMessage;
import io.waystation.wire.message.SysFlag;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.Deflater;

final class JmsBridgeTest {
    private static final JmsAddress QUEUE = JmsAddress.queue("ORDERS.IN");

    private final JmsNode node = new JmsNode(3);
    private final ModelClient client = node.connect();

    @BeforeEach
    void link() {
        client.configure(QUEUE, "rocketmqTopic", "orders");
    }

    @Test
    void eachMessageCrossesOnceDespiteCrashes() {
        node.faultRates = DelayedStrategy.FaultRates.FAULTY;
        for (int i = 0; i < 100; i++) {
            client.send(message(QUEUE, "jms-" + i));
            sendByRocketMq(ByteBuffer.wrap(("rocketmq-" + i).getBytes(StandardCharsets.UTF_8)), 0);
            node.advanceTime(node.random.nextInt(80));
            node.crash();
        }
        node.advanceTime(3_000);
        List<String> inTopic =
                topic().stream()
                        .map(each -> StandardCharsets.UTF_8.decode(each.body()).toString())
                        .sorted()
                        .toList();
        assertTrue(inTopic.size() > 150);
        assertEquals(inTopic, client.consume(client.open(QUEUE)).stream().sorted().toList());
        node.assertEmpty();
    }

    @Test
    void aRoutedImportIsExportedByItsTargetsLinkButNotByItsOwn() {
        client.configure(JmsAddress.queue("AUDIT"), "rocketmqTopic", "audit");
        client.putRoute("r copy queue://ORDERS.IN queue://AUDIT");
        node.mayRefuseWrites = false;
        node.advanceTime(1_000);
        sendByRocketMq(StandardCharsets.UTF_8.encode("m"), 0);
        node.advanceTime(2_000);
        assertEquals(List.of(1, 1), List.of(topic().size(), topic("audit").size()));
        assertEquals(List.of("m"), client.consume(client.open(QUEUE)));
        assertEquals(List.of("m"), client.consume(client.open(JmsAddress.queue("AUDIT"))));
        node.assertEmpty();
    }

    @Test
    void mapsPropertiesAndDeadLettersACopyThatDoesNotFit() {
        client.send(
                message(QUEUE, "a")
                        .with(CORRELATION_ID, "c")
                        .with(PROPERTIES, Map.of("DELAY", 3, "TAGS", "t")),
                message(QUEUE, "b").with(TYPE, "x".repeat(40_000)));
        node.advanceTime(1_000);
        assertEquals(
                List.of(
                        Map.of(
                                "JMS_DELAY",
                                "3",
                                "TAGS",
                                "t",
                                "JMSCorrelationID",
                                "c",
                                "JMSBodyType",
                                "none",
                                "MSG_REGION",
                                "DefaultRegion",
                                "CLUSTER",
                                "C")),
                topic().stream()
                        .map(each -> MessageProperties.toMap(each.propertiesBytes()))
                        .toList());
        assertEquals(List.of("b"), client.consume(client.open(JmsAddress.queue("DLQ"))));
    }

    @Test
    void aCompressedMessageWaitsThroughRetentionAndArrivesOnAFullDisk() {
        client.configure(QUEUE, "bytesMax", 1L);
        ByteBuffer compressed = ByteBuffer.allocate(1 << 16);
        try (Deflater deflater = new Deflater()) {
            deflater.setInput(new byte[MessageLimits.BODY_BYTES_MAX]);
            deflater.finish();
            deflater.deflate(compressed);
        }
        sendByRocketMq(compressed.flip(), SysFlag.COMPRESSED);
        node.advanceTime(100);
        node.trim();
        node.disk = JmsNode.ALMOST_FULL;
        node.advanceTime(2_000);
        client.configure(QUEUE, "bytesMax", 0L);
        node.advanceTime(2_000);
        JmsFields delivery = client.receive(client.open(QUEUE), 1).getFirst();
        assertEquals(
                MessageLimits.BODY_BYTES_MAX,
                JmsFields.decode(delivery.get(MESSAGE)).get(BODY_LENGTH));
        assertArrayEquals(
                new byte[1 << 20], client.call(READ_CHUNK, delivery.with(INDEX, 3)).get(BODY));
    }

    @Test
    void reclaimingKeepsUnimportedMessagesAlsoBeforeJmsIsLoaded() {
        node.mayRefuseWrites = false;
        client.configure(QUEUE, "messagesMax", 1L);
        sendByRocketMq(StandardCharsets.UTF_8.encode("imported"), 0);
        sendByRocketMq(StandardCharsets.UTF_8.encode("waiting"), 0);
        node.advanceTime(1_000);

        node.crash();
        node.await(() -> {
            node.trim();
            return node.engine.view().topic("orders") != null && topic().size() == 1;
        });

        client.configure(QUEUE, "messagesMax", 0L);
        node.advanceTime(1_000);
        assertEquals(List.of("imported", "waiting"), client.consume(client.open(QUEUE)));
    }

    @Test
    void refusesATopicThatCannotBeLinked() {
        JmsAddress second = JmsAddress.topic("second");
        assertFails(
                JmsError.ILLEGAL_STATE, () -> client.configure(second, "rocketmqTopic", "orders"));
        assertFails(
                JmsError.ILLEGAL_STATE,
                () -> client.configure(second, "rocketmqTopic", "elsewhere"));
        assertFails(
                JmsError.INVALID_REQUEST, () -> client.configure(second, "rocketmqTopic", "a.b"));
    }

    /**
     * Sends a RocketMQ message to the linked topic. The result is ignored, because the tests
     * compare against the topic's contents.
     */
    private void sendByRocketMq(ByteBuffer body, int systemFlag) {
        node.engine
                .sends()
                .send(
                        new SendCommand(
                                "orders",
                                0,
                                1,
                                List.of(
                                        new MessageDraft(body, ByteBuffer.allocate(0))
                                                .flagged(0, systemFlag))) {
                            @Override
                            public void committed() {}

                            @Override
                            public void refused(Refusal refusal) {}
                        });
    }

    private List<StoredMessage> topic() {
        return topic("orders");
    }

    private List<StoredMessage> topic(String name) {
        List<StoredMessage> found = new ArrayList<>();
        GroupView view = node.engine.view();
        view.queue(view.topic(name), 0)
                .read(
                        0,
                        new QueueIndex.Limits(999, 1 << 20, 999),
                        tags -> true,
                        (offset, bytes) ->
                                found.add(
                                        new StoredMessage()
                                                .wrap(
                                                        ByteBuffer.allocate(bytes.remaining())
                                                                .put(bytes)
                                                                .flip(),
                                                        0)));
        return found;
    }
}
