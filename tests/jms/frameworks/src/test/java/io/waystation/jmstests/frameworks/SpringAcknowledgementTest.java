package io.waystation.jmstests.frameworks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.apiclient.ApiClient;
import io.waystation.system.drill.QueuePlugins;
import io.waystation.system.drill.TestCluster;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;

import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jms.listener.DefaultMessageListenerContainer;
import org.springframework.jms.listener.SessionAwareMessageListener;

import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Tests Spring's listener container with acknowledgements that do not wait. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class SpringAcknowledgementTest {
    private final TestCluster cluster = QueuePlugins.shared().cluster();
    private final ConnectionFactory factory = Provider.factory(cluster.url());
    private final String name = "SPRING." + UUID.randomUUID();
    private int sent;

    @ParameterizedTest
    @ValueSource(ints = {Session.AUTO_ACKNOWLEDGE, Session.CLIENT_ACKNOWLEDGE})
    void aContainerGetsASecondSocketAndAcknowledgesEachMessageOnce(int mode) throws Exception {
        Queue<Integer> received = new ConcurrentLinkedQueue<>();
        Queue<JMSException> failures = new ConcurrentLinkedQueue<>();
        DefaultMessageListenerContainer container = new DefaultMessageListenerContainer();
        container.setConnectionFactory(factory);
        container.setClientId(name);
        container.setDestinationName(name);
        container.setSessionAcknowledgeMode(mode);
        container.setCacheLevel(DefaultMessageListenerContainer.CACHE_CONSUMER);
        container.setConcurrentConsumers(3);
        container.setReceiveTimeout(50);
        container.setExceptionListener(failures::add);
        container.setMessageListener(
                (SessionAwareMessageListener<Message>)
                        (message, _) ->
                                received.add(Integer.valueOf(message.getBody(String.class))));
        container.afterPropertiesSet();
        container.start();
        try (ApiClient api = cluster.administrator();
                JMSContext sender = factory.createContext(Session.SESSION_TRANSACTED)) {
            cluster.await(
                    "the second socket",
                    () -> {
                        boolean wasOpen = hasSecondSocket(api);
                        sendBatch(sender);
                        return wasOpen;
                    });
            sendBatch(sender);

            cluster.await(
                    "the acknowledgements",
                    () -> api.get("/jms/queues/" + name).findPath("depth").asInt(-1) == 0);
        } finally {
            container.shutdown();
        }

        assertEquals(
                IntStream.range(0, sent).boxed().toList(), received.stream().sorted().toList());
        assertEquals(List.of(), List.copyOf(failures));
    }

    private boolean hasSecondSocket(ApiClient api) {
        return api.get("/connections?filter=jms-acknowledgements+" + name).path("total").asInt()
                == 1;
    }

    private void sendBatch(JMSContext sender) {
        for (int i = 0; i < 100; i++) {
            sender.createProducer().send(sender.createQueue(name), Integer.toString(sent++));
        }
        sender.commit();
    }
}
