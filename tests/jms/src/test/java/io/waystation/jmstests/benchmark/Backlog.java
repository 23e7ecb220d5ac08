package io.waystation.jmstests.benchmark;

import java.util.UUID;

import javax.jms.ConnectionFactory;
import javax.jms.JMSContext;
import javax.jms.JMSProducer;
import javax.jms.Queue;

/** Workloads on a queue with a backlog of persistent messages, using only the JMS API. */
record Backlog(ConnectionFactory factory, String name) {
    private static final int BATCH_SIZE = 1_000;

    /**
     * Adds messages.
     *
     * @param areReplies whether each gets a random correlation id, the worst case for an index
     */
    void fill(int count, int bodyBytes, boolean areReplies) {
        byte[] body = new byte[bodyBytes];
        try (JMSContext context = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            Queue queue = context.createQueue(name);
            JMSProducer producer = context.createProducer();
            for (int i = 1; i <= count; i++) {
                if (areReplies) {
                    producer.setJMSCorrelationID(UUID.randomUUID().toString());
                }
                producer.send(queue, body);
                if (i % BATCH_SIZE == 0 || i == count) {
                    context.commit();
                }
            }
        }
    }
}
