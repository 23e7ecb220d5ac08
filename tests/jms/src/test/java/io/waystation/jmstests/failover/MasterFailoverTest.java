package io.waystation.jmstests.failover;

import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.LocalCluster;
import io.waystation.drill.cluster.ReplicaStatus;
import io.waystation.drill.cluster.TcpRelay;
import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.jms.destination.WaystationQueue;
import io.waystation.system.drill.TestCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import javax.jms.DeliveryMode;
import javax.jms.JMSConsumer;
import javax.jms.JMSContext;
import javax.jms.JMSException;
import javax.jms.JMSProducer;
import javax.jms.Queue;

/**
 * Tests a producer and a transacted consume-and-produce loop while masters are killed or suspended.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class MasterFailoverTest {
    private static final int END = -1;
    private static final int MESSAGES_PER_PHASE = 100;
    private static final long WAIT_MS = TestCluster.LIMIT.toMillis();
    private static final Queue IN = new WaystationQueue("ORDERS.IN");
    private static final Queue OUT = new WaystationQueue("ORDERS.OUT");

    /**
     * How long the test waits for responses from a partitioned master before killing it. This gives
     * a faulty master time to acknowledge writes that it cannot replicate.
     */
    private static final long ISOLATION_MS = 500;

    private final Semaphore progress = new Semaphore(0);
    private final List<JMSException> problems = new CopyOnWriteArrayList<>();
    private volatile boolean isProducing = true;

    private enum Fault {
        KILL,
        FREEZE
    }

    /** {@code DrillTest} has the short tier's failover under {@code sync}. */
    @Test
    void nothingIsLostOrDuplicatedWhenTheMasterIsKilled() throws Exception {
        run("raft", 1, Fault.KILL);
    }

    @Tag("full")
    @Tag("jms")
    @ParameterizedTest
    @CsvSource({"sync, 3", "raft, 1"})
    void nothingIsLostOrDuplicatedThroughRepeatedFaults(String strategy, int groups)
            throws Exception {
        run(strategy, groups, Fault.FREEZE, Fault.KILL, Fault.KILL);
    }

    @Tag("full")
    @Tag("jms")
    @ParameterizedTest
    @CsvSource({"'', 20", "blockOnAcknowledge=false&blockOnNonPersistentSend=false, 3"})
    void aClientThatDoesNotBlockLosesAndRepeatsNothing(String options, int kills) throws Exception {
        try (TestCluster cluster = new TestCluster(PROCESS, 1, "sync", Map.of()).start()) {
            String url = cluster.url() + "?" + options;
            try (JMSContext receiver = new WaystationConnectionFactory(url).createContext();
                    JMSContext sender = receiver.createContext(JMSContext.AUTO_ACKNOWLEDGE);
                    ExecutorService thread = Executors.newSingleThreadExecutor()) {
                receiver.setExceptionListener(problems::add);
                JMSConsumer consumer = receiver.createConsumer(IN);
                JMSProducer producer =
                        sender.createProducer().setDeliveryMode(DeliveryMode.NON_PERSISTENT);
                for (int kill = 0; kill < kills; kill++) {
                    cluster.cluster().start(TestCluster.LIMIT);
                    cluster.cluster().awaitInSync(TestCluster.LIMIT);
                    String master = cluster.writableMaster().node();
                    AtomicBoolean isKilled = new AtomicBoolean();
                    // A thread that also receives would wait for its sends.
                    Future<Integer> sent = thread.submit(() -> sendUntil(producer, isKilled));
                    int count = 0;
                    for (int number;
                            (number = consumer.receiveBody(Integer.class, WAIT_MS)) >= 0; ) {
                        assertEquals(count++, number);
                        if (number == 2_000) {
                            cluster.cluster().kill(master);
                            isKilled.set(true);
                        }
                    }
                    assertEquals(sent.get(), count);
                }
            }
            try (JMSContext observer = new WaystationConnectionFactory(url).createContext()) {
                assertNull(observer.createConsumer(IN).receiveNoWait());
            }
            assertEquals(List.of(), problems);
        }
    }

    /** Ends with the number -1, and returns how many others it has sent. */
    private static int sendUntil(JMSProducer producer, AtomicBoolean isKilled) {
        int count = 0;
        while (!isKilled.get() && count < 100_000) {
            producer.send(IN, count++);
        }
        producer.send(IN, -1);
        return count;
    }

    private void run(String strategy, int groups, Fault... faults) throws Exception {
        ClusterPlan plan =
                new ClusterPlan(3, groups, strategy, Map.of("node.roles", "nameserver,broker"));
        try (TestCluster cluster = new TestCluster(PROCESS, plan).start(LocalCluster::links);
                ExecutorService threads = Executors.newCachedThreadPool();
                JMSContext context =
                        new WaystationConnectionFactory(cluster.url())
                                .createContext(JMSContext.CLIENT_ACKNOWLEDGE);
                JMSContext producer = context.createContext(JMSContext.AUTO_ACKNOWLEDGE);
                JMSContext worker = context.createContext(JMSContext.SESSION_TRANSACTED)) {
            context.setExceptionListener(problems::add);
            Queue temporary = context.createTemporaryQueue();
            JMSConsumer replies = context.createConsumer(temporary);
            context.createProducer().send(temporary, "unacknowledged").send(temporary, "waiting");
            assertEquals("unacknowledged", replies.receiveBody(String.class, WAIT_MS));

            Future<Integer> produced = threads.submit(() -> produce(producer));
            Future<?> forwarded = threads.submit(() -> forward(worker));
            try {
                inject(cluster, List.of(faults), List.of(produced, forwarded), threads);
            } finally {
                isProducing = false;
            }
            int count = produced.get();
            forwarded.get();

            assertEquals(List.of(), problems);
            assertEquals("waiting", replies.receiveBody(String.class, WAIT_MS));
            JMSConsumer results = context.createConsumer(OUT);
            for (int expected = 0; expected < count; expected++) {
                assertEquals(expected, results.receiveBody(Integer.class, WAIT_MS));
                if (expected % MESSAGES_PER_PHASE == 0) {
                    context.acknowledge();
                }
            }
            assertEquals(END, results.receiveBody(Integer.class, WAIT_MS));
            assertNull(results.receiveNoWait());
            assertNull(context.createConsumer(IN).receiveNoWait());
        }
    }

    private void inject(
            TestCluster cluster,
            List<Fault> faults,
            List<Future<?>> clients,
            ExecutorService threads)
            throws Exception {
        LocalCluster nodes = cluster.cluster();
        for (Fault fault : faults) {
            nodes.start(TestCluster.LIMIT);
            nodes.awaitInSync(TestCluster.LIMIT);
            awaitProgress(clients);
            if (fault == Fault.KILL) {
                killMaster(cluster, threads);
                awaitProgress(clients);
            } else {
                String master = cluster.writableMaster().node();
                nodes.pause(master);
                awaitProgress(clients);
                nodes.resume(master);
            }
        }
    }

    /**
     * Kills the master while two sets of writes are in flight. The first set has already been
     * applied, so a retry must not duplicate it. The second set has not been replicated, so the
     * client must resend it.
     */
    private static void killMaster(TestCluster cluster, ExecutorService threads) throws Exception {
        LocalCluster nodes = cluster.cluster();
        ReplicaStatus master = cluster.writableMaster();
        try (JMSContext observer = new WaystationConnectionFactory(cluster.url()).createContext();
                InterruptedWrites unanswered = new InterruptedWrites(master.broker(), observer);
                InterruptedWrites unreplicated = new InterruptedWrites(master.broker(), observer)) {
            unanswered.startWithoutResponses(threads);
            nodes.links()
                    .partition(
                            master.node(),
                            nodes.plan().nodeNames(),
                            EnumSet.allOf(TcpRelay.Direction.class));
            unreplicated.start(threads);
            unreplicated.awaitResponses(ISOLATION_MS);
            nodes.kill(master.node());

            String successor = cluster.writableMaster().broker();
            unanswered.failOverTo(successor);
            unreplicated.failOverTo(successor);
            unanswered.assertAppliedOnce("lost responses");
            unreplicated.assertAppliedOnce("the death of an isolated master");
            nodes.links().heal();
        }
    }

    private void awaitProgress(List<Future<?>> clients) throws Exception {
        progress.drainPermits();
        while (!progress.tryAcquire(MESSAGES_PER_PHASE, 1, TimeUnit.SECONDS)) {
            for (Future<?> client : clients) {
                if (client.isDone()) {
                    throw new AssertionError("A client ended early: " + client.get());
                }
            }
        }
    }

    private int produce(JMSContext context) {
        int count = 0;
        while (isProducing) {
            context.createProducer().send(IN, count++);
        }
        context.createProducer().send(IN, END);
        return count;
    }

    /**
     * Forwards messages in transactions. It catches no exceptions, because a failover must be
     * transparent to the application.
     */
    private void forward(JMSContext context) {
        JMSConsumer consumer = context.createConsumer(IN);
        int number;
        do {
            number = consumer.receiveBody(Integer.class, WAIT_MS);
            context.createProducer().send(OUT, number);
            if (number % 5 == 0 || number == END) {
                context.commit();
            }
            progress.release();
        } while (number != END);
    }
}
