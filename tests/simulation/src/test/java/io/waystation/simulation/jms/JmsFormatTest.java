package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.assertFails;
import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.simulation.jms.Requests.messages;
import static io.waystation.wire.jms.JmsField.BODY;
import static io.waystation.wire.jms.JmsField.CORRELATION_ID;
import static io.waystation.wire.jms.JmsField.DELIVERY_TIME;
import static io.waystation.wire.jms.JmsField.DESTINATION;
import static io.waystation.wire.jms.JmsField.DURABLE;
import static io.waystation.wire.jms.JmsField.EXPIRATION;
import static io.waystation.wire.jms.JmsField.MESSAGE_ID;
import static io.waystation.wire.jms.JmsField.NAME;
import static io.waystation.wire.jms.JmsField.PRIORITY;
import static io.waystation.wire.jms.JmsField.PROPERTIES;
import static io.waystation.wire.jms.JmsField.SELECTOR;
import static io.waystation.wire.jms.JmsField.SHARED;
import static io.waystation.wire.jms.JmsField.TRANSACTION;
import static io.waystation.wire.jms.JmsField.UPLOAD;
import static io.waystation.wire.jms.JmsField.XID;
import static io.waystation.wire.jms.JmsOperation.SEND;
import static io.waystation.wire.jms.JmsOperation.WRITE_CHUNK;
import static io.waystation.wire.jms.JmsOperation.XA_COMMIT;
import static io.waystation.wire.jms.JmsOperation.XA_END;
import static io.waystation.wire.jms.JmsOperation.XA_PREPARE;
import static io.waystation.wire.jms.JmsOperation.XA_START;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.jms.store.Table;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsFields;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Tests that a log written in JMS format 1 can still be opened. The log entries contain the state
 * rows verbatim, so the test covers both the log format and the state format.
 *
 * <p>Never rewrite the fixture. For a new format, add a fixture with {@code -Djms.fixture=FILE}.
 */
final class JmsFormatTest {
    private static final JmsAddress QUEUE = JmsAddress.queue("ORDERS.IN");
    private static final JmsAddress TOPIC = JmsAddress.topic("价格");

    private final JmsFields branch =
            messages(message(QUEUE, "prepared").with(CORRELATION_ID, "订单-42"))
                    .with(XID, new byte[] {0, 0, 0, 1, 1, 7, 8});
    private final JmsFields durable =
            fields(DESTINATION, TOPIC)
                    .with(NAME, "s")
                    .with(DURABLE, true)
                    .with(SHARED, true)
                    .with(SELECTOR, "n = 1");

    @Test
    void opensFormat1() throws IOException {
        verify(LogFixtures.read("format-1.base64"));
    }

    @Test
    void opensTheRunsRangesAndPayloadListsOfLevel6() throws IOException {
        verify(LogFixtures.read("runs-6.base64"));
        findsByIndex("runs-6.base64");
    }

    /** The stored keys must still be those that a selector's text hashes to. */
    @Test
    void findsMessagesInTheIndexOfLevel3() throws IOException {
        findsByIndex("level-3-index.base64");
    }

    private void findsByIndex(String fixture) throws IOException {
        JmsNode node = replay(LogFixtures.read(fixture));
        ModelClient client = node.connect();
        client.call(XA_COMMIT, branch);
        String selector = "JMSMessageID = 'ID:a:1234567890123456' OR JMSCorrelationID = '订单-42'";

        assertEquals(
                List.of("urgent", "prepared"),
                client.consume(client.open(fields(DESTINATION, QUEUE).with(SELECTOR, selector))));
    }

    @Test
    void opensTheCurrentFormat() throws IOException {
        JmsNode node = new JmsNode(4);
        ModelClient client = node.connect();
        client.send(message(QUEUE, "held"));
        client.receive(client.open(QUEUE), 1);
        client.configure(QUEUE, "messagesMax", 77L);
        client.putPolicy(
                "ORDERS.>", Map.of("backoffMultiplier", 1.5, "expiryQueue", "EXPIRED.{name}"));
        client.configure(TOPIC, "rocketmqTopic", "prices");
        client.open(durable);
        client.open(Requests.vendor(JmsAddress.queue("A,Consumer.A.VirtualTopic.X")));
        ModelClient lost = node.connect();
        assertFails(JmsError.XID_UNKNOWN, () -> lost.call(XA_PREPARE, branch));
        lost.disconnectFor(1_000_000);
        node.trim();
        node.advanceTime(3_000);
        client.send(
                message(QUEUE, "urgent")
                        .with(MESSAGE_ID, "ID:a:1234567890123456")
                        .with(PRIORITY, 9)
                        .with(EXPIRATION, Long.MAX_VALUE),
                message(QUEUE, "delayed").with(DELIVERY_TIME, node.clock.wallMs() + 5_000),
                message(TOPIC, "published").with(PROPERTIES, Map.of("n", 1)));
        client.call(SEND, messages(message(QUEUE, "uncommitted")).with(TRANSACTION, 1L));
        client.call(WRITE_CHUNK, fields(UPLOAD, 1L).with(BODY, new byte[3]));
        Stream.of(XA_START, XA_END, XA_PREPARE)
                .forEach(operation -> client.call(operation, branch));
        client.manage(
                JmsCommand.REPUBLISH,
                messages(message(JmsAddress.topic("unsubscribed"), "republished")));
        node.advanceTime(500);
        // JmsUndeleteTest and JmsSubscriberFormatTest have the fixtures of feature level 4,
        // JmsDuplicateTest has that of level 5, and JmsGatewayTest that of the tokens.
        // The fixture of format 1 has single rows, and a payload that was relocated.
        assertEquals(
                List.of(
                        Table.OFFLINE,
                        Table.DELETED,
                        Table.HOLDER,
                        Table.UNDELETABLE,
                        Table.LAST_PURGED,
                        Table.SUCCESSOR,
                        Table.STREAM_TOKEN,
                        Table.AVAILABLE,
                        Table.INDEX,
                        Table.DELIVERY,
                        Table.FAN_OUT,
                        Table.PAYLOAD,
                        Table.RELOCATED,
                        Table.ROUTE,
                        Table.UNCOMMITTED_KEY,
                        Table.SENT_KEY,
                        Table.SENT_KEY_EXPIRY),
                Stream.of(Table.values()).filter(table -> !node.hasRows(table)).toList());

        List<String> records = node.encodedLog();
        if (System.getProperty("jms.fixture") != null) {
            Files.write(Path.of(System.getProperty("jms.fixture")), records);
        }
        verify(records);
    }

    private static JmsNode replay(List<String> records) {
        JmsNode node = new JmsNode(5);
        node.load(records);
        node.advanceTime(20_000);
        return node;
    }

    private void verify(List<String> records) {
        JmsNode node = replay(records);
        ModelClient client = node.connect();
        client.call(XA_COMMIT, branch);
        assertEquals(
                List.of("urgent", "held", "delayed", "prepared"),
                client.consume(client.open(QUEUE)));
        assertEquals(List.of("published"), client.consume(client.open(durable)));
        assertEquals(77L, client.attribute(QUEUE, "messagesMax"));
        assertEquals("prices", client.attribute(TOPIC, "rocketmqTopic"));
        node.assertEmpty();
    }
}
