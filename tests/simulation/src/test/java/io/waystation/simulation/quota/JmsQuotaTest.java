package io.waystation.simulation.quota;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import javax.jms.CompletionListener;
import javax.jms.ConnectionFactory;
import javax.jms.JMSConsumer;
import javax.jms.JMSContext;
import javax.jms.Message;
import javax.jms.Queue;

/** Tests send quotas with the JMS client and whole nodes. */
@Tag("full")
@Tag("cluster")
@Timeout(value = 4, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class JmsQuotaTest {
    private static final String QUEUE = "ORDERS.IN";

    @TempDir private Path directory;

    private static void limitShop(NodeApi api, int rate) {
        api.put(
                "/quotas",
                Map.of("kind", "SEND", "name", "shop", "topic", QUEUE, "messagesPerSecond", rate));
    }

    private static JMSContext connect(EmbeddedCluster cluster, String user, int mode) {
        ConnectionFactory factory =
                new WaystationConnectionFactory("waystation://" + cluster.nameServer());
        return factory.createContext(user, "secret-of-" + user, mode);
    }

    private static CompletableFuture<Message> sendAsync(JMSContext context, String body) {
        CompletableFuture<Message> sent = new CompletableFuture<>();
        CompletionListener listener =
                new CompletionListener() {
                    @Override
                    public void onCompletion(Message message) {
                        sent.complete(message);
                    }

                    @Override
                    public void onException(Message message, Exception failure) {
                        sent.completeExceptionally(failure);
                    }
                };
        context.createProducer().setAsync(listener).send(context.createQueue(QUEUE), body);
        return sent;
    }

    @Test
    void slowsSynchronousSendsAndTransactions() throws Exception {
        try (EmbeddedCluster cluster =
                        new EmbeddedCluster(
                                directory, EmbeddedCluster.Shape.STANDALONE, 1, Map.of());
                JMSContext plain = connect(cluster, "shop", JMSContext.AUTO_ACKNOWLEDGE);
                JMSContext transacted = plain.createContext(JMSContext.SESSION_TRANSACTED)) {
            limitShop(cluster.admin(), 10);
            Queue queue = plain.createQueue(QUEUE);
            long startNs = System.nanoTime();
            IntStream.range(0, 25).forEach(i -> transacted.createProducer().send(queue, "t" + i));
            transacted.commit();
            IntStream.range(0, 6).forEach(i -> plain.createProducer().send(queue, "p" + i));

            assertTrue(System.nanoTime() - startNs >= TimeUnit.SECONDS.toNanos(2));
            assertEquals("LIMITING", cluster.admin().get("/quotas").findValue("state").asText());
        }
    }

    @Test
    void waitingSendsHoldNoOtherUserBackAndAreStoredOnceThroughAFailover() throws Exception {
        try (EmbeddedCluster cluster =
                        new EmbeddedCluster(directory, EmbeddedCluster.Shape.LISTED, 3, Map.of());
                JMSContext shop = connect(cluster, "shop", JMSContext.AUTO_ACKNOWLEDGE);
                JMSContext other = connect(cluster, "other", JMSContext.AUTO_ACKNOWLEDGE)) {
            limitShop(cluster.admin(), 1);
            List<String> bodies =
                    new ArrayList<>(IntStream.range(0, 500).mapToObj(i -> "m" + i).toList());
            List<CompletableFuture<Message>> sends = new ArrayList<>();
            for (String body : bodies) {
                sends.add(sendAsync(shop, body));
                if (sends.size() % 100 == 0) {
                    // This request runs after the sends, and does not wait for their responses. It
                    // also ends their batch, which would delay only the sends that follow it.
                    shop.createTemporaryQueue();
                }
            }
            Queue queue = other.createQueue(QUEUE);
            other.createProducer().send(queue, "other");
            assertFalse(sends.getLast().isDone());

            String master = cluster.admin().get("/broker-groups/g1").path("master").asText();
            List<EmbeddedNode> survivors = new ArrayList<>(cluster.nodes);
            for (EmbeddedNode node : cluster.nodes) {
                if (node.id().value().equals(master)) {
                    node.kill();
                    survivors.remove(node);
                }
            }
            other.createProducer().send(queue, "after the failover");
            assertFalse(sends.getLast().isDone());
            limitShop(survivors.getFirst().api(), 10_000);
            sends.forEach(CompletableFuture::join);

            other.createProducer().send(queue, "last");
            bodies.addAll(List.of("other", "after the failover", "last"));
            JMSConsumer consumer = other.createConsumer(queue);
            assertEquals(
                    bodies, bodies.stream().map(_ -> consumer.receiveBody(String.class)).toList());
        }
    }
}
