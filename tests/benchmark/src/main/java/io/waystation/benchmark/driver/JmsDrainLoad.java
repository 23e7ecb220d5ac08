package io.waystation.benchmark.driver;

import io.waystation.benchmark.load.Bodies;
import io.waystation.benchmark.load.Outcome;
import io.waystation.benchmark.load.Waits;
import io.waystation.benchmark.load.Workload;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;

import javax.jms.JMSContext;

/** Fills a queue before each turn, which then consumes all of it. */
record JmsDrainLoad(JmsQueue queue, int backlogPerSecond, Drain drain) implements Workload {
    private static final int SESSIONS = 8;

    interface Drain {
        Outcome consume(int count) throws InterruptedException;
    }

    static Workload transacted(JmsQueue queue, int backlogPerSecond, int transactionSize) {
        return new JmsDrainLoad(
                queue, backlogPerSecond, count -> queue.receive(count, transactionSize));
    }

    /** The time ends when the connections are closed, which includes the last acknowledgements. */
    static Workload dupsOk(JmsQueue queue, int backlogPerSecond, int connections) {
        return new JmsDrainLoad(
                queue,
                backlogPerSecond,
                count -> {
                    CountDownLatch left = new CountDownLatch(count);
                    List<JMSContext> sessions =
                            queue.connect(JMSContext.DUPS_OK_ACKNOWLEDGE, SESSIONS, connections);
                    long startNs = System.nanoTime();
                    queue.listen(sessions, SESSIONS, left::countDown);
                    Waits.await(left);
                    queue.disconnect();
                    return Outcome.since(startNs, count);
                });
    }

    @Override
    public boolean prepare(Duration length) {
        queue.fill(Workload.backlog(backlogPerSecond, length), _ -> Bodies.ONE_KIB.next());
        return true;
    }

    @Override
    public Outcome run(Duration length) throws InterruptedException {
        return drain.consume(Workload.backlog(backlogPerSecond, length));
    }

    @Override
    public void cleanUp() {
        queue.empty(0);
    }
}
