package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.simulation.jms.Requests.messages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.jms.session.TailMessages;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsOperation;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.List;

/** The JMS messages of a quarantined tail. */
final class JmsRepublishTest {
    private static final JmsAddress QUEUE = JmsAddress.queue("Q");

    private final JmsNode node = new JmsNode(1);
    private final ModelClient client = node.connect();

    @Test
    void aTailYieldsEachCommittedSendOnce() {
        client.send(message(QUEUE, "mirrored"));
        int mirrored = node.committed.records().size();
        client.send(message(QUEUE, "waiting"));
        client.receive(client.open(QUEUE), 2);
        client.send(message(QUEUE, "delivered"));
        client.send(
                message(QUEUE, "delayed")
                        .with(JmsField.DELIVERY_TIME, node.clock.wallMs() + 1_000));
        client.call(
                JmsOperation.SEND,
                messages(message(QUEUE, "uncommitted")).with(JmsField.TRANSACTION, 1L));
        node.trim();
        node.pass(3_000);

        TailMessages tail = new TailMessages();
        assertEquals(
                List.of("waiting", "delivered", "delayed"),
                node.committed.records().stream()
                        .skip(mirrored)
                        .flatMap(record -> tail.next(record).stream())
                        .map(
                                envelope ->
                                        new String(
                                                envelope.get(JmsField.BODY),
                                                StandardCharsets.UTF_8))
                        .toList());
    }

    @Test
    void republishingResumesWithoutDuplicatesAfterAFullQueueAndACrash() {
        client.configure(QUEUE, "messagesMax", 1L);
        republish(0);
        Requests.assertFails(JmsError.FULL, () -> republish(1));
        client.configure(QUEUE, "messagesMax", 0L);
        node.crash();
        node.pass(3_000);

        republish(0);
        republish(1);
        assertEquals(List.of("lost 0", "lost 1"), client.consume(client.open(QUEUE)));
    }

    private void republish(long number) {
        client.manage(
                JmsCommand.REPUBLISH,
                messages(message(QUEUE, "lost " + number)).with(JmsField.CURSOR, number));
    }
}
