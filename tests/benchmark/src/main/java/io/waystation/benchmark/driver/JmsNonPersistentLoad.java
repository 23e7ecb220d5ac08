package io.waystation.benchmark.driver;

import io.waystation.benchmark.load.Outcome;
import io.waystation.benchmark.load.Workload;

import java.time.Duration;

import javax.jms.DeliveryMode;
import javax.jms.JMSContext;
import javax.jms.JMSProducer;
import javax.jms.Queue;

/**
 * Sends non-persistent messages in one session. The time includes closing it, which confirms them.
 */
final class JmsNonPersistentLoad implements Workload {
    private final JmsQueue queue;
    private int sent;

    JmsNonPersistentLoad(JmsQueue queue) {
        this.queue = queue;
    }

    @Override
    public Outcome run(Duration length) {
        JMSContext session = queue.connect(JMSContext.AUTO_ACKNOWLEDGE);
        JMSProducer producer =
                session.createProducer().setDeliveryMode(DeliveryMode.NON_PERSISTENT);
        Queue destination = queue.in(session);
        long startNs = System.nanoTime();
        int max = queue.bodies().backlogMax();
        for (sent = 0; sent < max && System.nanoTime() - startNs < length.toNanos(); sent++) {
            producer.send(destination, queue.bodies().next());
        }
        queue.disconnect();
        return Outcome.since(startNs, sent);
    }

    @Override
    public void cleanUp() {
        queue.empty(sent);
    }
}
