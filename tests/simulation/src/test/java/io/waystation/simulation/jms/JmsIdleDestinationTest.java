package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.simulation.jms.Requests.ids;
import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.simulation.jms.Requests.messages;
import static io.waystation.simulation.jms.Requests.numbers;
import static io.waystation.simulation.jms.Requests.vendor;
import static io.waystation.wire.jms.JmsAddress.queue;
import static io.waystation.wire.jms.JmsAddress.topic;
import static io.waystation.wire.jms.JmsField.DELIVERY_IDS;
import static io.waystation.wire.jms.JmsField.DESTINATION;
import static io.waystation.wire.jms.JmsField.MESSAGES;
import static io.waystation.wire.jms.JmsField.TRANSACTION;
import static io.waystation.wire.jms.JmsOperation.CREATE_DESTINATION;
import static io.waystation.wire.jms.JmsOperation.ROLLBACK;
import static io.waystation.wire.jms.JmsOperation.SEND;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsFields;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

/** Tests the deletion of idle destinations, and the alarm before their limit. */
final class JmsIdleDestinationTest {
    private final JmsNode node = JmsNode.withReliableDisk(1);
    private final ModelClient client = node.connect();

    @Test
    void deletesOnlyWhatIsIdleEmptyAndAutoCreated() {

        client.send(
                message(topic("idle"), "a"),
                message(topic("exempt"), "a"),
                message(queue("filled"), "a"),
                message(queue("failed"), "a"));
        client.close(client.open(queue("idle")));
        client.manage(JmsCommand.PUT_DESTINATION, fields(DESTINATION, queue("declared")));
        client.configure(topic("linked"), "rocketmqTopic", "t");
        client.open(queue("consumed"));
        client.close(client.subscribe(topic("subscribed"), "s"));
        client.close(client.open(vendor(queue("Consumer.A.VirtualTopic.T"))));
        client.putPolicy("exempt", Map.of("autoDeleteMs", 0L));
        client.putPolicy(">", Map.of("autoDeleteMs", 3_000L, "deliveriesMax", 1L));
        long failing = client.open(queue("failed"));
        client.call(ROLLBACK, fields(DELIVERY_IDS, ids(client.receive(failing, 1))));
        client.close(failing);
        node.crash();
        client.call(
                SEND,
                messages(message(queue("staged"), "a"), message(topic("staged"), "a"))
                        .with(TRANSACTION, 1L));
        client.send(message(topic("busy"), "a"));
        List<String> kept =
                client.destinations().stream().filter(name -> !name.equals("idle")).toList();

        for (int second = 0; second < 9; second++) {
            node.advanceTime(1_000);
            client.send(message(topic("busy"), "a"));
        }

        assertEquals(kept, client.destinations());
        assertEquals(10L, client.attribute(topic("busy"), "enqueued"));
        node.crash();
        client.send(message(queue("idle"), "again"));
        assertEquals(List.of("again"), client.consume(client.open(queue("idle"))));
    }

    @Test
    @Tag("full")
    @Tag("simulation")
    void aTopicForEachJobLeavesRoomForOthers() {
        publishJobs(0, 51_000);
        createQueues();
        node.advanceTime(1_000);
        assertEquals(List.of(), node.alarms());
    }

    private void createQueues() {
        client.send(message(queue("ORDERS"), "a"));
        client.call(
                CREATE_DESTINATION,
                fields(DESTINATION, new JmsAddress(JmsAddress.Kind.TEMPORARY_QUEUE, "replies")));
    }

    private void publishJobs(int from, int to) {
        for (int next = from; next < to; next += 500) {
            client.call(SEND, jobs(next, next + 500));
        }
    }

    private static JmsFields jobs(int from, int to) {
        return fields(
                MESSAGES,
                numbers(from, to).stream()
                        .map(job -> message(topic("JOB." + job), "").encode())
                        .toList());
    }
}
