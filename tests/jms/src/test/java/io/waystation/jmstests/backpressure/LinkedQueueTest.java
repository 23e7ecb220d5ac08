package io.waystation.jmstests.backpressure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.waystation.client.Waystation;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.RocketClient;
import io.waystation.system.drill.TestCluster;

import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;

import org.junit.jupiter.api.Test;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** Tests messages from RocketMQ that share their id. */
class LinkedQueueTest extends BackPressureFixture {

    /** With {@code failover:}, ActiveMQ's client discards a message whose id it has seen. */
    @Test
    void aFailoverClientGetsEveryBodyOfAReusedMessageObject() throws Exception {
        String topic = "T-" + UUID.randomUUID();
        nodes.api.put("/jms/queues/" + queue, Map.of("rocketmqTopic", topic));
        TestCluster cluster = nodes.plugins.cluster();
        try (Waystation operator = cluster.connect();
                RocketClient client =
                        ClientVersion.V5_5_0.connect(cluster.cluster().nameServers())) {
            await().until(() -> operator.admin().topics().contains(topic));
            client.producer("P-reusing").sendInOneObject(topic, numbers(100));
        }
        Session session =
                closeLater(nodes.connectWithFailover("jms.checkForDuplicates=true"))
                        .createSession();
        MessageConsumer consumer = session.createConsumer(session.createQueue(queue));
        Set<String> bodies = new HashSet<>();
        for (int i = 0; i < 100; i++) {
            Message message = consumer.receive(WAIT.toMillis());
            assertNotNull(message, i + " of 100 arrived");
            bodies.add(new String(message.getBody(byte[].class), UTF_8));
        }
        assertEquals(Set.copyOf(numbers(100)), bodies);
    }
}
