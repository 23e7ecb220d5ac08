package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.test.TestBroker;
import io.waystation.test.WaystationTest;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Queue;

import org.junit.jupiter.api.Test;

@WaystationTest(nodes = 3)
class QueueTest {

    @Test
    void aConnectionOutlivesItsMaster(TestBroker broker) {
        try (JMSContext context =
                new WaystationConnectionFactory(broker.jmsUrl()).createContext()) {
            Queue orders = context.createQueue("orders");
            context.createProducer().send(orders, "before");

            broker.killMaster();
            context.createProducer().send(orders, "after");

            JMSConsumer consumer = context.createConsumer(orders);
            assertEquals("before", consumer.receiveBody(String.class, 60_000));
            assertEquals("after", consumer.receiveBody(String.class, 60_000));
        }
    }

    @Test
    void aResetEmptiesTheQueue(TestBroker broker) {
        try (JMSContext context =
                new WaystationConnectionFactory(broker.jmsUrl()).createContext()) {
            Queue orders = context.createQueue("orders");
            context.createProducer().send(orders, "left over");

            broker.reset();

            assertNull(context.createConsumer(orders).receiveNoWait());
        }
    }
}
