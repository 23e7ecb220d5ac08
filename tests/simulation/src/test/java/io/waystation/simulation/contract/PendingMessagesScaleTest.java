package io.waystation.simulation.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.OperatingSystemMXBean;

import io.waystation.broker.group.CommitListener;
import io.waystation.broker.group.GroupEngine;
import io.waystation.broker.group.GroupListeners;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.health.DiskUsage;
import io.waystation.broker.group.lifecycle.RoleListener;
import io.waystation.broker.group.lifecycle.StrategyListener;
import io.waystation.broker.group.metadata.TopicListener;
import io.waystation.broker.group.pending.PendingListener;
import io.waystation.broker.group.pending.TransactionCheck;
import io.waystation.broker.group.pop.PopListener;
import io.waystation.broker.group.produce.SendCommand;
import io.waystation.broker.group.retention.RetentionListener;
import io.waystation.broker.single.SingleReplicationStrategy;
import io.waystation.internal.env.ThreadEnvironment;
import io.waystation.internal.mastership.NoController;
import io.waystation.internal.store.GroupStore;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.store.lmdb.LmdbGroupStoreProvider;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Tests that a group with many scheduled and half messages on a real store starts quickly, needs
 * little memory and uses almost no CPU when idle. Use {@code -Dwaiting.timers=1000000
 * -Dwaiting.halves=100000} for the full-scale run.
 */
@Isolated("measures the JVM's heap and processor time")
class PendingMessagesScaleTest {
    private static final Logger LOG = LoggerFactory.getLogger(PendingMessagesScaleTest.class);
    private static final OperatingSystemMXBean PROCESS =
            ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    private static final int TIMERS = Integer.getInteger("waiting.timers", 20_000);
    private static final int HALF_MESSAGES = Integer.getInteger("waiting.halves", 2_000);

    /** One in this many scheduled messages becomes due while the group is stopped. */
    private static final int DUE_ONE_IN = 10;

    private static final int BODY_BYTES = 1024;
    private static final int IN_FLIGHT_MAX = 10_000;

    /**
     * The maximum CPU time that starting the broker group may take. Wall-clock time is not checked,
     * because it depends on the machine's load.
     */
    private static final long START_MS_MAX = 5_000;

    private static final long HEAP_BYTES_MAX = 64L << 20;
    private static final long IDLE_S = 3;

    /**
     * The number of attempts to measure idle CPU time, because a busy machine can temporarily
     * inflate the measurement.
     */
    private static final int IDLE_TRIES_MAX = 20;

    private static final long WAIT_S = 600;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    @Test
    void startsQuicklyWithManyPendingMessages() throws Exception {
        long beganNs = System.nanoTime();
        long dueMs = System.currentTimeMillis() + 2_000;
        int dueCount;
        try (Node node = new Node()) {
            dueCount = fill(node, dueMs);
        }
        LOG.info("{} timers, {} halves written in {} ms", TIMERS, HALF_MESSAGES, msSince(beganNs));
        CountDownLatch due = new CountDownLatch(1);
        while (System.currentTimeMillis() <= dueMs) {
            assertEquals(false, due.await(10, TimeUnit.MILLISECONDS));
        }

        long heapBefore = heapBytes();
        long startNs = System.nanoTime();
        long cpuNs = PROCESS.getProcessCpuTime();
        try (Node node = new Node()) {
            long startMs = TimeUnit.NANOSECONDS.toMillis(PROCESS.getProcessCpuTime() - cpuNs);
            long deliveredAfterMs = awaitDelivered(node, dueCount, startNs);
            long heap = heapBytes() - heapBefore;
            LOG.info(
                    "started in {} ms of processor time, {} that were due delivered after {} ms,"
                            + " {} KiB of heap",
                    startMs,
                    dueCount,
                    deliveredAfterMs,
                    heap >> 10);
            assertTrue(startMs <= START_MS_MAX, "started in " + startMs + " ms");
            assertTrue(heap <= HEAP_BYTES_MAX, heap + " bytes of heap");
            assertIdle(node);
        }
    }

    private int fill(Node node, long dueMs) throws InterruptedException {
        Semaphore permits = new Semaphore(IN_FLIGHT_MAX);
        int due = 0;
        for (int i = 0; i < TIMERS; i++) {
            boolean isDue = i % DUE_ONE_IN == 0;
            due += isDue ? 1 : 0;
            // Messages that should not become due during the test are scheduled at one-second
            // intervals, starting an hour after dueMs.
            long atMs = isDue ? dueMs : dueMs + TimeUnit.HOURS.toMillis(1) + 1_000L * i;
            node.send(permits, draft().deliverAt(atMs));
        }
        for (int i = 0; i < HALF_MESSAGES; i++) {
            node.send(permits, draft().half(new MessageDraft.Half("P", 0)));
        }
        assertTrue(permits.tryAcquire(IN_FLIGHT_MAX, WAIT_S, TimeUnit.SECONDS));
        return due;
    }

    private static MessageDraft draft() {
        return new MessageDraft(ByteBuffer.allocate(BODY_BYTES), ByteBuffer.allocate(0));
    }

    private long awaitDelivered(Node node, int count, long startNs) throws InterruptedException {
        CountDownLatch never = new CountDownLatch(1);
        while (node.delivered() < count) {
            assertTrue(msSince(startNs) < TimeUnit.SECONDS.toMillis(WAIT_S), "delivered in time");
            assertEquals(false, never.await(5, TimeUnit.MILLISECONDS));
        }
        return msSince(startNs);
    }

    /**
     * Asserts that the group's thread writes nothing and uses almost no CPU. With no timer due and
     * no producer available for transaction checks, it only runs its one-second tick.
     */
    private static void assertIdle(Node node) throws InterruptedException {
        long usedMs = Long.MAX_VALUE;
        for (int i = 0; i < IDLE_TRIES_MAX && usedMs > IDLE_S * 10; i++) {
            long frames = node.store.log().bounds().lastIndex();
            long cpuNs = node.cpuNs();
            CountDownLatch elapsed = new CountDownLatch(1);
            node.executor.schedule(TimeUnit.SECONDS.toNanos(IDLE_S), elapsed::countDown);
            assertTrue(elapsed.await(WAIT_S, TimeUnit.SECONDS));
            usedMs = TimeUnit.NANOSECONDS.toMillis(node.cpuNs() - cpuNs);
            LOG.info("idle for {} s: {} ms of the group's thread", IDLE_S, usedMs);
            assertEquals(frames, node.store.log().bounds().lastIndex());
        }
        assertTrue(usedMs <= IDLE_S * 10, usedMs + " ms");
    }

    private static long heapBytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    private static long msSince(long ns) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - ns);
    }

    /** A running broker group, started by the constructor and stopped by {@link #close}. */
    private final class Node implements AutoCloseable {
        private static final String NAME = "group-that-waits";

        private final GroupName group = new GroupName("group-a");
        private final ThreadEnvironment environment =
                new ThreadEnvironment((name, failure) -> failure.printStackTrace());
        private final CountDownLatch master = new CountDownLatch(1);
        private final GroupStore store =
                new LmdbGroupStoreProvider(Map.of("store.flush", "async"))
                        .open(group, directory.resolve("store"));
        private final SerialExecutor executor = environment.executor(NAME, 1 << 16);
        private final GroupEngine engine;

        Node() throws InterruptedException {
            GroupSetup setup =
                    new GroupSetup(
                            group,
                            new NodeId("node-1"),
                            List.of(new NodeId("node-1")),
                            false,
                            "C1",
                            ByteBuffer.allocate(8),
                            new GroupSetup.Topics(true, 1),
                            GroupSetup.Retention.FOREVER,
                            new GroupSetup.Pending(
                                    List.of(1_000L),
                                    Long.MAX_VALUE,
                                    new GroupSetup.Transactions(6_000, 30_000, 15, 86_400_000)),
                            () -> DiskUsage.UNLIMITED);
            Events events = new Events(master);
            GroupListeners listeners =
                    new GroupListeners(events, events, events, events, events, events, events);
            engine = new GroupEngine(setup, store, environment, executor, listeners);
            engine.replication().attach(new SingleReplicationStrategy(), NoController.PORTS);
            assertTrue(master.await(WAIT_S, TimeUnit.SECONDS));
        }

        void send(Semaphore permits, MessageDraft draft) throws InterruptedException {
            permits.acquire();
            engine.sends()
                    .send(
                            new SendCommand("T", 0, 1, List.of(draft)) {
                                @Override
                                public void committed() {
                                    permits.release();
                                }

                                @Override
                                public void refused(Refusal refusal) {
                                    LOG.error("Refused: {}", refusal);
                                }
                            });
        }

        long delivered() {
            TopicSettings topic = engine.view().topic("T");
            return topic == null ? 0 : engine.view().queue(topic, 0).nextOffset();
        }

        long cpuNs() {
            ThreadMXBean threads = ManagementFactory.getThreadMXBean();
            return Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getName().equals(NAME))
                    .mapToLong(thread -> threads.getThreadCpuTime(thread.threadId()))
                    .sum();
        }

        @Override
        public void close() throws InterruptedException {
            CountDownLatch stopped = new CountDownLatch(1);
            engine.stop(stopped::countDown);
            assertTrue(stopped.await(WAIT_S, TimeUnit.SECONDS));
            executor.close();
            store.close();
        }
    }

    private static final class Events
            implements RoleListener,
                    StrategyListener,
                    CommitListener,
                    TopicListener,
                    PopListener,
                    PendingListener,
                    RetentionListener {
        private final CountDownLatch master;

        Events(CountDownLatch master) {
            this.master = master;
        }

        @Override
        public void onMaster(Term term) {
            master.countDown();
        }

        @Override
        public void onNotMaster() {
            // Mastership ends only at shutdown, which needs no action.
        }

        @Override
        public void onArrival(long queue) {
            // No action is needed, because the test reads the queue's offset to count delivered
            // messages.
        }

        @Override
        public void onTopics(Collection<TopicSettings> changed, Collection<TopicSettings> deleted) {
            // The test creates a single topic and needs no notification of it.
        }

        @Override
        public boolean hasProducer(String producerGroup, String topic) {
            return false;
        }

        @Override
        public void onTransactionCheck(TransactionCheck check) {
            throw new IllegalStateException("unexpected transaction check");
        }

        @Override
        public void onUnreadable(long position) {
            LOG.error("{} cannot be read", position);
        }

        @Override
        public void onFailure(WaystationException cause) {
            LOG.error("The group has failed", cause);
        }
    }
}
