package io.waystation.jmstests.backpressure;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.jmstests.protocols.StompClient;

import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;

import org.apache.activemq.command.ActiveMQMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

/** Tests what other brokers' clients see of a send that follows a route. */
class RoutedSendsTest extends BackPressureFixture {

    @AfterEach
    void deleteRoutes() {
        nodes.api.get("/jms/routes").findValuesAsText("name").stream()
                .filter(route -> route.startsWith(name))
                .forEach(route -> nodes.api.delete("/jms/routes/" + route));
    }

    private void route(String mode, String from, String... to) {
        nodes.api.put(
                "/jms/routes/" + name + mode,
                Map.of("mode", mode, "from", from, "to", List.of(to)));
    }

    @Test
    void eachProtocolReceivesFromTheTargetThatItReads() throws Exception {
        String topic = name + ".TOPIC";
        String virtual = name + ".Readers.A." + topic;
        route("forward", "queue://" + other, "queue://" + queue, "topic://" + topic);
        route("copy", "topic://" + topic, "queue://" + name + ".Readers.*.{name}");
        Session openWire = connect("openwire").createSession(false, Session.AUTO_ACKNOWLEDGE);
        Session amqp = connect("amqp").createSession();
        MessageConsumer subscriber = openWire.createConsumer(openWire.createTopic(topic));
        MessageConsumer reader = amqp.createConsumer(amqp.createQueue(virtual));
        StompClient stomp = stomp();
        stomp.confirm("SUBSCRIBE", "", "id:s", "destination:/queue/" + queue);

        openWire.createProducer(openWire.createQueue(other)).send(openWire.createTextMessage("m"));

        ActiveMQMessage published = (ActiveMQMessage) subscriber.receive(WAIT.toMillis());
        assertEquals("topic://" + topic, published.getDestination().toString());
        assertEquals("queue://" + other, published.getOriginalDestination().toString());
        Message read = reader.receive(WAIT.toMillis());
        assertEquals(amqp.createQueue(virtual), read.getJMSDestination());
        Map<String, String> headers = stomp.expectMessage("m").headers();
        assertEquals("/queue/" + queue, headers.get("destination"));
        assertEquals("/queue/" + other, headers.get("original-destination"));
        assertEquals(0, nodes.depth(other));
    }

    @Test
    void aScheduledMessageForAQueueWaitsAtItsTargetTopic() throws Exception {
        String topic = name + ".TOPIC";
        route("forward", "queue://" + other, "topic://" + topic);

        stomp().confirm(
                        "SEND",
                        "m",
                        "destination:/queue/" + other,
                        "AMQ_SCHEDULED_DELAY:" + FOR_EVER);

        assertEquals(1, nodes.api.get("/jms/topics/" + topic).required("scheduled").asInt());
    }

    @Test
    void aSendDoesNotWaitForEverForTheConsumerOfItsTargetBehindIt() throws Exception {
        fill(queue, 0);
        route("forward", "queue://" + other, "queue://" + queue);
        StompClient client = stomp();
        client.write("SEND", "routed", "destination:/queue/" + other);
        client.write("SUBSCRIBE", "", "id:s", "ack:client", "destination:/queue/" + queue);
        client.expectMessage("filler");
        client.expectMessage("routed");
    }
}
