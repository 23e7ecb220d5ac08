package io.waystation.jmstests.testbroker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.fail;

import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.test.TestBroker;
import io.waystation.test.WaystationTest;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Queue;
import jakarta.jms.XAJMSContext;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.core.env.Environment;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** An application and its test classes, which only {@link ApplicationTestsTest} runs. */
@EnableAutoConfiguration
class Shop {
    static final AtomicInteger CONTEXTS = new AtomicInteger();

    private static final int ORDERS = 20;
    private static final long TIMEOUT_MS = 20_000;

    private final BlockingQueue<String> orders = new LinkedBlockingQueue<>();

    Shop() {
        CONTEXTS.incrementAndGet();
    }

    @JmsListener(destination = "ORDERS")
    void onOrder(String order) {
        orders.add(order);
    }

    @WaystationTest
    @SpringBootTest(
            classes = Shop.class,
            properties = {
                "classes=shop.model",
                "waystation.jms.url=${MQ_URL:waystation://production.invalid:9876?tls=true"
                        + "&allowedClasses=${classes}&trustStore=/etc/ca.pem&prefetch=1}"
            })
    static class WithOptions {
        @Test
        void keepsAllButTls(TestBroker broker, @Autowired Environment environment) {
            assertEquals(
                    broker.jmsUrl() + "?allowedClasses=shop.model&prefetch=1",
                    environment.getProperty("waystation.jms.url"));
        }
    }

    @WaystationTest
    @SpringBootTest(classes = Shop.class, properties = "rocketmq.name-server=production.invalid")
    static class WithDynamicProperty {
        @DynamicPropertySource
        static void register(DynamicPropertyRegistry registry) {
            registry.add("waystation.jms.url", () -> TestBroker.shared(1).jmsUrl() + "?prefetch=7");
        }

        @Test
        void prevails(TestBroker broker, @Autowired Environment environment) {
            assertEquals(
                    broker.jmsUrl() + "?prefetch=7", environment.getProperty("waystation.jms.url"));
            assertEquals(broker.nameServers(), environment.getProperty("rocketmq.name-server"));
        }
    }

    @WaystationTest
    @SpringBootTest(classes = Shop.class, properties = "colour=red")
    static class Listening {
        @Test
        void receivesAll(@Autowired Shop shop, @Autowired JmsTemplate template) throws Exception {
            for (int i = 0; i < ORDERS; i++) {
                template.convertAndSend("ORDERS", "order " + i);
            }
            for (int i = 0; i < ORDERS; i++) {
                assertEquals("order " + i, shop.orders.poll(TIMEOUT_MS, TimeUnit.MILLISECONDS));
            }
        }
    }

    static class ListeningAlike extends Listening {}

    @SpringBootTest(classes = Shop.class, properties = "colour=blue")
    static class ListeningOtherwise extends Listening {}

    @WaystationTest
    static class WithoutSpring {
        @Test
        void receivesAll(TestBroker broker) {
            try (JMSContext jms =
                    new WaystationConnectionFactory(broker.jmsUrl()).createContext()) {
                Queue queue = jms.createQueue("ORDERS");
                JMSConsumer consumer = jms.createConsumer(queue);
                for (int i = 0; i < ORDERS; i++) {
                    jms.createProducer().send(queue, "order " + i);
                    assertEquals("order " + i, consumer.receiveBody(String.class, TIMEOUT_MS));
                }
            }
        }
    }

    /** Each run leaves something behind that would fail the next. */
    @WaystationTest(definitions = "testbroker.yaml")
    static class Untidy {
        private static JMSContext jms;
        private static Queue replies;

        private record Branch(int getFormatId) implements Xid {
            @Override
            public byte[] getGlobalTransactionId() {
                return new byte[] {1};
            }

            @Override
            public byte[] getBranchQualifier() {
                return new byte[] {2};
            }
        }

        @BeforeAll
        static void connect(TestBroker broker) {
            jms = new WaystationConnectionFactory(broker.jmsUrl()).createContext();
            replies = jms.createTemporaryQueue();
        }

        @AfterAll
        static void close() {
            jms.close();
        }

        @RepeatedTest(2)
        void leavesAReply() {
            try (JMSConsumer consumer = jms.createConsumer(replies)) {
                assertNull(consumer.receiveNoWait());
            }
            jms.createProducer().send(replies, "reply");
        }

        @RepeatedTest(2)
        void leavesAKey() {
            Queue payments = jms.createQueue("PAYMENTS");
            jms.createProducer().setProperty("_AMQ_DUPL_ID", "payment-1").send(payments, "m");
            try (JMSConsumer consumer = jms.createConsumer(payments)) {
                assertNotNull(consumer.receive(TIMEOUT_MS));
            }
        }

        @RepeatedTest(2)
        void leavesAPreparedBranch(TestBroker broker) throws Exception {
            try (XAJMSContext xa =
                    new WaystationConnectionFactory(broker.jmsUrl()).createXAContext()) {
                XAResource resource = xa.getXAResource();
                assertEquals(0, resource.recover(XAResource.TMSTARTRSCAN).length);
                Xid xid = new Branch(1);
                resource.start(xid, XAResource.TMNOFLAGS);
                xa.createProducer().send(xa.createQueue("LEDGER"), "m");
                resource.end(xid, XAResource.TMSUCCESS);
                assertEquals(XAResource.XA_OK, resource.prepare(xid));
            }
        }
    }

    @WaystationTest
    static class Failing {
        @Test
        void fails() {
            fail("as it should");
        }
    }
}
