package io.waystation.jmstests.boot;

import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.arjuna.ats.arjuna.common.arjPropertyManager;

import io.waystation.system.drill.TestCluster;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.Topic;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.messaginghub.pooled.jms.JmsPoolConnectionFactory;
import org.messaginghub.pooled.jms.JmsPoolXAConnectionFactory;
import org.springframework.boot.jms.XAConnectionFactoryWrapper;
import org.springframework.context.annotation.Bean;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.config.JmsListenerEndpointRegistry;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.jms.listener.DefaultMessageListenerContainer;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Tests a Spring Boot application with the starter on a real node. */
@Tag("full")
@Tag("jms")
class StarterTest {
    @AutoClose
    private static final TestCluster NODE =
            TestCluster.standalone(PROCESS, TestCluster.WITHOUT_CONSOLE).start();

    private final String url = "waystation.jms.url=" + NODE.url();
    private final String name = "BOOT." + UUID.randomUUID();

    /** Replies to each order, and fails after its first reply. */
    static class OrderListener {
        private final JmsTemplate template;
        private int calls;

        OrderListener(JmsTemplate template) {
            this.template = template;
        }

        @JmsListener(destination = "${name}")
        void onOrder(jakarta.jms.TextMessage order) throws JMSException {
            template.convertAndSend(order.getJMSReplyTo(), order.getText() + " " + ++calls);
            if (calls == 1) {
                throw new IllegalStateException("The database is down");
            }
        }
    }

    static class Subscriber {
        final BlockingQueue<String> received = new LinkedBlockingQueue<>();

        /** Uses the pooled connection before the listener container does. */
        Subscriber(JmsTemplate template) {
            template.convertAndSend("BOOT.STARTED", "started");
        }

        @JmsListener(id = "prices", destination = "${name}", subscription = "prices")
        void onPrice(String price) {
            received.add(price);
        }
    }

    /** What a JTA starter provides. */
    static class Jta {
        @Bean
        JtaTransactionManager transactionManager() {
            return new JtaTransactionManager(
                    com.arjuna.ats.jta.UserTransaction.userTransaction(),
                    com.arjuna.ats.jta.TransactionManager.transactionManager());
        }

        @Bean
        XAConnectionFactoryWrapper wrapper(JtaTransactionManager transactions) {
            return factory -> {
                JmsPoolXAConnectionFactory pool = new JmsPoolXAConnectionFactory();
                pool.setTransactionManager(transactions.getTransactionManager());
                pool.setConnectionFactory(factory);
                return pool;
            };
        }
    }

    @Test
    void aListenerAndItsRepliesShareOneTransactionAndOneConnection() throws Exception {
        JmsPoolConnectionFactory pool;
        try (Application application = new Application(OrderListener.class, url, "name=" + name)) {
            assertEquals("order 2", order(application));
            pool = application.bean(JmsPoolConnectionFactory.class);
            assertEquals(1, pool.getNumConnections());
        }
        assertEquals(0, pool.getNumConnections());
    }

    private Object order(Application application) {
        JmsTemplate template = application.bean(JmsTemplate.class);
        template.send(
                name,
                session -> {
                    var order = session.createTextMessage("order");
                    order.setJMSReplyTo(session.createQueue(name + ".REPLY"));
                    return order;
                });
        template.setReceiveTimeout(TestCluster.LIMIT.toMillis());
        return template.receiveAndConvert(name + ".REPLY");
    }

    @Test
    void aDurableListenerAndTheHealthCheckWorkWithAClientId() throws Exception {
        try (Application application =
                new Application(
                        Subscriber.class,
                        url,
                        "name=" + name,
                        "spring.jms.pub-sub-domain=true",
                        "spring.jms.subscription-durable=true",
                        "spring.jms.client-id=R&D 100%")) {
            var container =
                    (DefaultMessageListenerContainer)
                            application
                                    .bean(JmsListenerEndpointRegistry.class)
                                    .getListenerContainer("prices");
            Application.await("the subscription", container::isRegisteredWithDestination);
            application.bean(JmsTemplate.class).convertAndSend(name, "42");
            assertEquals(
                    "42", application.bean(Subscriber.class).received.poll(30, TimeUnit.SECONDS));
        }
        try (Application application =
                new Application(Subscriber.class, url + "?clientID=shop", "name=" + name)) {
            assertEquals(200, application.health().statusCode());
        }
    }

    @Test
    void aSendThatFailsLaterDoesNotCloseThePooledConnection() throws Exception {
        try (Application application =
                        new Application(Object.class, url + "?blockOnNonPersistentSend=false");
                Connection connection =
                        application.bean(ConnectionFactory.class).createConnection()) {
            BlockingQueue<JMSException> problems = new LinkedBlockingQueue<>();
            connection.setExceptionListener(problems::add);
            connection.start();
            Session session = connection.createSession();
            Topic prices = session.createTopic(name);
            MessageConsumer subscriber = session.createConsumer(prices);
            TemporaryQueue replies = session.createTemporaryQueue();
            replies.delete();

            JmsTemplate template = application.bean(JmsTemplate.class);
            template.setExplicitQosEnabled(true);
            template.setDeliveryPersistent(false);
            template.convertAndSend(replies, "too late");
            assertEquals("INVALID_DESTINATION", problems.take().getErrorCode());

            template.convertAndSend(prices, "42");
            assertEquals("42", subscriber.receive(30_000).getBody(String.class));
        }
    }

    @Test
    void sendsJoinAJtaTransaction() throws Exception {
        System.setProperty("ObjectStoreEnvironmentBean.objectStoreDir", "target/narayana");
        arjPropertyManager.getCoordinatorEnvironmentBean().setTransactionStatusManagerEnable(false);
        try (Application application = new Application(Jta.class, url)) {
            JmsTemplate template = application.bean(JmsTemplate.class);
            var transactions =
                    new TransactionTemplate(application.bean(JtaTransactionManager.class));
            transactions.executeWithoutResult(status -> {
                template.convertAndSend(name, "rolled back");
                status.setRollbackOnly();
            });
            transactions.executeWithoutResult(status -> template.convertAndSend(name, "committed"));
            template.setReceiveTimeout(30_000);
            assertEquals(
                    "committed", transactions.execute(status -> template.receiveAndConvert(name)));
            application.bean(JmsPoolXAConnectionFactory.class).stop();
        }
    }

    @Test
    void healthIsDownWhileThePooledConnectionReconnects() throws Exception {
        try (Application application =
                new Application(
                        OrderListener.class, url + "?user=shop&password=s3cret", "name=" + name)) {
            assertEquals("order 2", order(application));
            assertEquals(200, application.health().statusCode());
            // A paused node keeps its sockets open, so no connection notices a failure.
            NODE.cluster().pause("n1");
            try {
                long startNs = System.nanoTime();
                HttpResponse<String> health = application.health();
                Duration elapsed = Duration.ofNanos(System.nanoTime() - startNs);
                assertEquals(503, health.statusCode());
                assertTrue(elapsed.toSeconds() < 8, "Slower than the connect timeout: " + elapsed);
                assertTrue(health.body().contains(NODE.url()), health.body());
                assertTrue(health.body().contains("\"error\""), health.body());
                assertFalse(health.body().contains("s3cret"), health.body());
            } finally {
                NODE.cluster().resume("n1");
            }
            application.awaitHealthy();
            assertEquals("order 3", order(application));
        }
    }

    @Test
    void aListenerRecoversAfterItsConnectionHasFailed() throws Exception {
        try (Application application =
                new Application(
                        OrderListener.class, url + "?failoverTimeoutMs=100", "name=" + name)) {
            assertEquals("order 2", order(application));
            NODE.cluster().killAll();
            try {
                assertEquals(503, application.health().statusCode());
            } finally {
                NODE.cluster().start(TestCluster.LIMIT);
            }
            application.awaitHealthy();
            assertEquals("order 3", order(application));
        }
    }
}
