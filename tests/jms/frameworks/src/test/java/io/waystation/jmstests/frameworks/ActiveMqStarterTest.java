package io.waystation.jmstests.frameworks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.apiclient.ApiClient;
import io.waystation.system.drill.QueuePlugins;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.NodeKind;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.TextMessage;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.command.ActiveMQTopic;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import org.messaginghub.pooled.jms.JmsPoolConnectionFactory;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jms.JmsSecurityException;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.config.JmsListenerEndpointRegistry;
import org.springframework.jms.connection.CachingConnectionFactory;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.jms.listener.DefaultMessageListenerContainer;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Tests two applications with Spring Boot's ActiveMQ starter. Each is a client user that has only
 * the permissions it needs.
 */
@Tag("full")
@Tag("jms")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@ParameterizedClass
@EnumSource
class ActiveMqStarterTest {
    private static final String SECRET = "the-password";
    private static final long WAIT_MS = 20_000;

    @AutoClose private static QueuePlugins plugins;

    @Parameter private Connections connections;

    private final String id = UUID.randomUUID().toString();
    @AutoClose private ConfigurableApplicationContext shop;
    @AutoClose private ConfigurableApplicationContext warehouse;

    /** How the template gets its connections. */
    enum Connections {
        PLAIN(ActiveMQConnectionFactory.class),
        CACHED(CachingConnectionFactory.class),
        POOLED(JmsPoolConnectionFactory.class);

        final Class<?> factory;

        Connections(Class<?> factory) {
            this.factory = factory;
        }
    }

    @EnableAutoConfiguration
    static class Shop {
        final BlockingQueue<String> events = new LinkedBlockingQueue<>();

        @JmsListener(destination = "Consumer.SHOP.VirtualTopic.${id}")
        void onEvent(String event) {
            events.add(event);
        }
    }

    @EnableAutoConfiguration
    static class Warehouse {
        final BlockingQueue<String> calls = new LinkedBlockingQueue<>();
        private final JmsTemplate template;

        Warehouse(JmsTemplate template) {
            this.template = template;
        }

        /** Spring sends the result on the listener's session. */
        @JmsListener(destination = "ORDERS.RETURNED.${id}")
        String replyByResult(String request) {
            return "re " + request;
        }

        @JmsListener(destination = "ORDERS.SENT.${id}")
        void replyByTemplate(TextMessage request) throws JMSException {
            template.convertAndSend(request.getJMSReplyTo(), "re " + request.getText());
        }

        /** Retries an event by sending it back to where it came from. */
        @JmsListener(destination = "Consumer.WAREHOUSE.VirtualTopic.${id}")
        void onEvent(TextMessage event) throws JMSException {
            if (event.getText().equals("hard")) {
                template.convertAndSend(event.getJMSDestination(), "retried");
            }
            calls.add(event.getText());
        }

        /** Fails as often as the order says. */
        @JmsListener(destination = "ORDERS.FAILING.${id}")
        void onOrder(TextMessage order) throws JMSException {
            int count = order.getIntProperty("JMSXDeliveryCount");
            calls.add(order.getText() + ": " + count + " " + order.getJMSRedelivered());
            if (count <= Integer.parseInt(order.getText())) {
                throw new IllegalStateException("The database is down");
            }
        }
    }

    @BeforeAll
    static void createUsers() {
        plugins = new QueuePlugins(TestCluster.standalone(NodeKind.WARM, Map.of()));
        try (ApiClient api = plugins.cluster().administrator()) {
            createUser(
                    api,
                    "shop-user",
                    "PUB|SUB",
                    Map.of("ORDERS.>", "PUB", "Consumer.SHOP.>", "SUB", "DEAD.>", "SUB"));
            createUser(
                    api,
                    "warehouse-user",
                    "SUB",
                    Map.of("ORDERS.>", "SUB", "Consumer.WAREHOUSE.>", "PUB|SUB"));
            api.post("/access-control", Map.of("on", true));
        }
    }

    @BeforeEach
    void start() throws Exception {
        shop = start(Shop.class, "shop-user");
        warehouse = start(Warehouse.class, "warehouse-user");
        assertInstanceOf(connections.factory, warehouse.getBean(ConnectionFactory.class));
    }

    @Test
    void eachRequestGetsItsReplyOnATemporaryQueue() throws JMSException {
        for (String queue : List.of("ORDERS.RETURNED.", "ORDERS.SENT.")) {
            for (int i = 0; i < 5; i++) {
                String request = queue + i;
                Message reply =
                        templateOf(shop)
                                .sendAndReceive(
                                        queue + id, session -> session.createTextMessage(request));
                assertNotNull(reply, request);
                assertEquals("re " + request, reply.getBody(String.class));
            }
        }
        assertThrows(
                JmsSecurityException.class,
                () -> templateOf(warehouse).convertAndSend("ORDERS.SENT." + id, "forbidden"));
    }

    @Test
    void eachApplicationGetsAVirtualTopicsEventsOnceAlsoAfterARestart() throws Exception {
        ActiveMQTopic topic = new ActiveMQTopic("VirtualTopic." + id);
        templateOf(shop).convertAndSend(topic, "hard");
        expect(warehouse.getBean(Warehouse.class).calls, "hard", "retried");
        warehouse.close();
        templateOf(shop).convertAndSend(topic, "while down");
        warehouse = start(Warehouse.class, "warehouse-user");
        expect(warehouse.getBean(Warehouse.class).calls, "while down");
        expect(shop.getBean(Shop.class).events, "hard", "while down");
    }

    @Test
    void aFailedOrderIsRedeliveredUntilTheClientsLimit() throws Exception {
        try (ApiClient api = plugins.cluster().administrator()) {
            api.put("/jms/policies/ORDERS.FAILING." + id, Map.of("deadLetterQueue", "DEAD." + id));
        }
        for (String failures : List.of("1", "9", "0")) {
            templateOf(shop).convertAndSend("ORDERS.FAILING." + id, failures);
        }
        expect(
                warehouse.getBean(Warehouse.class).calls,
                "1: 1 false",
                "1: 2 true",
                "9: 1 false",
                "9: 2 true",
                "9: 3 true",
                "0: 1 false");
        Message dead = templateOf(shop).receive("DEAD." + id);
        assertNotNull(dead);
        assertEquals("9", dead.getBody(String.class));
        assertTrue(
                dead.getStringProperty("dlqDeliveryFailureCause").contains("maximumRedeliveries"));
    }

    private static void createUser(
            ApiClient api, String name, String onVirtualTopics, Map<String, String> queues) {
        api.post(
                "/client-users",
                Map.of(
                        "accessKey",
                        name,
                        "secretKey",
                        SECRET,
                        "queues",
                        queues,
                        "jmsTopics",
                        Map.of("VirtualTopic.>", onVirtualTopics)));
    }

    /** Returns an application whose listeners have their consumers. */
    private ConfigurableApplicationContext start(Class<?> application, String user)
            throws Exception {
        ConfigurableApplicationContext context =
                new SpringApplicationBuilder(application)
                        .properties(
                                "id=" + id,
                                "spring.main.banner-mode=off",
                                "spring.activemq.broker-url=tcp://127.0.0.1:"
                                        + plugins.port("openwire")
                                        + "?jms.redeliveryPolicy.maximumRedeliveries=2"
                                        + "&jms.redeliveryPolicy.initialRedeliveryDelay=10"
                                        + "&jms.redeliveryPolicy.redeliveryDelay=10",
                                "spring.activemq.user=" + user,
                                "spring.activemq.password=" + SECRET,
                                "spring.activemq.pool.enabled="
                                        + (connections == Connections.POOLED),
                                "spring.activemq.pool.max-connections=3",
                                "spring.jms.cache.enabled=" + (connections == Connections.CACHED),
                                "spring.jms.listener.receive-timeout=100ms",
                                "spring.jms.template.receive-timeout=" + WAIT_MS + "ms")
                        .run();
        for (var container :
                context.getBean(JmsListenerEndpointRegistry.class).getListenerContainers()) {
            plugins.cluster()
                    .await(
                            "the listener's consumer",
                            ((DefaultMessageListenerContainer) container)
                                    ::isRegisteredWithDestination);
        }
        return context;
    }

    private static JmsTemplate templateOf(ConfigurableApplicationContext application) {
        return application.getBean(JmsTemplate.class);
    }

    private static void expect(BlockingQueue<String> events, String... expected)
            throws InterruptedException {
        List<String> received = new ArrayList<>();
        for (String _ : expected) {
            received.add(events.poll(WAIT_MS, TimeUnit.MILLISECONDS));
        }
        assertEquals(List.of(expected), received);
    }
}
