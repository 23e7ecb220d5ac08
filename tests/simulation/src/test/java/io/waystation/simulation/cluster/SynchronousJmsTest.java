package io.waystation.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.waystation.jms.WaystationConnectionFactory;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import javax.jms.JMSConsumer;
import javax.jms.JMSContext;
import javax.jms.Queue;
import javax.jms.XAJMSContext;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** JMS applications across the automatic failover of a synchronous group. */
@Tag("dr")
@Tag("full")
class SynchronousJmsTest {
    private static final long TIMEOUT_MS = 60_000;
    private static final int STEPS_PER_PHASE = 30;

    @TempDir private Path directory;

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

    /** One site is isolated while clients still reach it. Later its successor is stopped. */
    @Test
    void aTransactedLoopRepeatsNoStep() throws Exception {
        try (TwoSites sites = start();
                JMSContext context = factory(sites).createContext(JMSContext.SESSION_TRANSACTED)) {
            AtomicInteger step = new AtomicInteger();
            AtomicInteger lastStep = new AtomicInteger(Integer.MAX_VALUE);
            FutureTask<Boolean> loop = new FutureTask<>(() -> count(context, step, lastStep), true);
            Thread.ofPlatform().daemon().start(loop);

            awaitSteps(sites, loop, step);
            sites.cut("a", "w");
            sites.cut("a", "b");
            sites.await("the failover", () -> sites.b.status().obstacle().isEmpty());
            awaitSteps(sites, loop, step);
            sites.heal();
            SynchronousLinkTest.awaitLossless(sites);
            awaitSteps(sites, loop, step);
            sites.b.stop();
            awaitSteps(sites, loop, step);

            lastStep.set(0);
            loop.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
            assertEquals(3, sites.a.status().epoch().number());
        }
    }

    /**
     * Passes a counter through a queue. A lost or repeated commit makes it skip or repeat a value.
     */
    private static void count(JMSContext context, AtomicInteger step, AtomicInteger lastStep) {
        Queue queue = context.createQueue("counter");
        JMSConsumer consumer = context.createConsumer(queue);
        context.createProducer().send(queue, "0");
        context.commit();
        while (step.get() < lastStep.get()) {
            assertEquals(
                    Integer.toString(step.get()), consumer.receiveBody(String.class, TIMEOUT_MS));
            context.createProducer().send(queue, Integer.toString(step.get() + 1));
            context.commit();
            step.incrementAndGet();
        }
        assertEquals(Integer.toString(step.get()), consumer.receiveBody(String.class, TIMEOUT_MS));
        assertNull(consumer.receiveNoWait());
    }

    private static void awaitSteps(TwoSites sites, FutureTask<Boolean> loop, AtomicInteger step) {
        int target = step.get() + STEPS_PER_PHASE;
        sites.await("step " + target, () -> loop.isDone() ? loop.get() : step.get() >= target);
    }

    @Test
    void preparedAndOpenBranchesSurvive() throws Exception {
        try (TwoSites sites = start();
                XAJMSContext xa = factory(sites).createXAContext();
                JMSContext plain = factory(sites).createContext()) {
            Queue queue = plain.createQueue("orders");
            XAResource resource = xa.getXAResource();
            Xid prepared = new Branch(1);
            Xid open = new Branch(2);
            resource.start(prepared, XAResource.TMNOFLAGS);
            xa.createProducer().send(queue, "prepared");
            resource.end(prepared, XAResource.TMSUCCESS);
            assertEquals(XAResource.XA_OK, resource.prepare(prepared));
            resource.start(open, XAResource.TMNOFLAGS);
            xa.createProducer().send(queue, "open");

            sites.a.stop();

            resource.end(open, XAResource.TMSUCCESS);
            assertEquals(
                    List.of(1),
                    Stream.of(resource.recover(XAResource.TMSTARTRSCAN))
                            .map(Xid::getFormatId)
                            .toList());
            resource.commit(prepared, false);
            resource.commit(open, true);
            JMSConsumer consumer = plain.createConsumer(queue);
            assertEquals("prepared", consumer.receiveBody(String.class, TIMEOUT_MS));
            assertEquals("open", consumer.receiveBody(String.class, TIMEOUT_MS));
            assertNull(consumer.receiveNoWait());
        }
    }

    private TwoSites start() throws IOException {
        TwoSites sites = new TwoSites(directory, "single", "single");
        sites.configure("mode", "sync");
        sites.configure("leaseMs", 3_500);
        sites.addWitness();
        sites.start();
        SynchronousLinkTest.awaitLossless(sites);
        return sites;
    }

    private static WaystationConnectionFactory factory(TwoSites sites) {
        return new WaystationConnectionFactory(
                "waystation://"
                        + sites.a.nameServer.endpoint()
                        + ","
                        + sites.b.nameServer.endpoint());
    }
}
