package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.bodies;
import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.simulation.jms.Requests.ids;
import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.simulation.jms.Requests.messages;
import static io.waystation.wire.jms.JmsField.CORRELATION_ID;
import static io.waystation.wire.jms.JmsField.COUNT;
import static io.waystation.wire.jms.JmsField.DELIVERY_IDS;
import static io.waystation.wire.jms.JmsField.DELIVERY_TIME;
import static io.waystation.wire.jms.JmsField.DESTINATION;
import static io.waystation.wire.jms.JmsField.MESSAGES;
import static io.waystation.wire.jms.JmsField.PRIORITY;
import static io.waystation.wire.jms.JmsField.PROPERTIES;
import static io.waystation.wire.jms.JmsField.SELECTOR;
import static io.waystation.wire.jms.JmsField.TRANSACTION;
import static io.waystation.wire.jms.JmsField.XID;
import static io.waystation.wire.jms.JmsOperation.COMMIT;
import static io.waystation.wire.jms.JmsOperation.ROLLBACK;
import static io.waystation.wire.jms.JmsOperation.SEND;
import static io.waystation.wire.jms.JmsOperation.XA_COMMIT;
import static io.waystation.wire.jms.JmsOperation.XA_END;
import static io.waystation.wire.jms.JmsOperation.XA_PREPARE;
import static io.waystation.wire.jms.JmsOperation.XA_ROLLBACK;
import static io.waystation.wire.jms.JmsOperation.XA_START;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.jms.store.Table;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.StateTable;
import io.waystation.simulation.Seeds;
import io.waystation.simulation.replication.DelayedStrategy;
import io.waystation.spi.WaystationException;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsProtocol;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Simulates a producer, workers that consume and produce in local and XA transactions, and a final
 * consumer. The injected faults are crashes, loss of mastership, log truncation, refused writes,
 * dropped connections and retention trims.
 */
@Tag("simulation")
final class JmsSimulationTest {
    private static final JmsAddress IN = JmsAddress.queue("IN");
    private static final JmsAddress OUT = JmsAddress.queue("OUT");
    private static final JmsAddress ORDERED = JmsAddress.queue("ORDERED");

    /** The workers' selectors: none, one that uses the index, and one that needs a scan. */
    private static final List<String> SELECTORS =
            List.of("", "JMSCorrelationID IN ('c0', 'c1')", "JMSPriority > 1");

    @Test
    void everyMessageArrivesExactlyOnce() {
        List<Run> runs =
                Seeds.run(
                        Integer.getInteger(
                                "jms.seeds", Boolean.getBoolean("waystation.full") ? 200 : 15),
                        seed -> new Run(seed).withFailingConsumer(seed).run());
        assertTrue(runs.stream().anyMatch(run -> run.hadRuns));
        assertTrue(runs.stream().anyMatch(run -> run.crashes > 0 && run.commits > 0));
    }

    @Test
    void everyMessageArrivesExactlyOnceOverASynchronousLink() {
        List<Run> runs =
                Seeds.run(
                        Boolean.getBoolean("waystation.full") ? 100 : 3,
                        seed ->
                                new Run(seed)
                                        .withUnreliableMirror()
                                        .withFailingConsumer(seed)
                                        .run());
        assertTrue(runs.stream().anyMatch(run -> run.hadRuns));
        assertTrue(runs.stream().anyMatch(run -> run.crashes > 0 && run.commits > 0));
    }

    @Test
    void findsABrokerThatForgetsSequences() {
        assertFinds(run -> run.node.storeFault = JmsSimulationTest::withoutSequences);
    }

    @Test
    void findsRetentionThatIgnoresMessages() {
        assertFinds(run ->
                run.beforeTrim =
                        () -> run.node.engine.trimHolds().remove("unconsumed JMS messages"));
    }

    private static void assertFinds(Consumer<Run> bug) {
        AssertionError found =
                assertThrows(
                        AssertionError.class,
                        () -> {
                            for (long seed = 1; seed <= 10; seed++) {
                                Run run = new Run(seed);
                                bug.accept(run);
                                try {
                                    run.run();
                                } catch (WaystationException | WireException derailed) {
                                    // With some seeds, the bug ends the run before its checks. Try
                                    // the next.
                                }
                            }
                        });
        assertTrue(found.getMessage().contains("exactly once"), found.getMessage());
    }

    private static GroupStore withoutSequences(GroupStore real) {
        StateTable forgetful =
                new StateTable() {
                    @Override
                    public byte[] get(byte[] key) {
                        return Arrays.mismatch(key, Table.SEQUENCE.key()) == 2
                                ? null
                                : real.state().get(key);
                    }

                    @Override
                    public void scan(byte[] prefix, byte[] from, Visitor visitor) {
                        real.state().scan(prefix, from, visitor);
                    }
                };
        return JmsNode.replacing(GroupStore.class, real, "state", () -> forgetful);
    }

    private static final class Run {
        final JmsNode node;
        final List<String> sent = new ArrayList<>();
        final List<CompletableFuture<JmsFields>> sends = new ArrayList<>();
        Runnable beforeTrim = () -> {};
        Optional<FailingConsumer> failing = Optional.empty();
        int crashes;
        int commits;
        long lastTransaction;
        boolean hadRuns;

        Run(long seed) {
            node = new JmsNode(seed);
            node.setFeatureLevel(FeatureLevel.BASE);
        }

        /** Adds the consumer to every fourth run, because it makes a run much longer. */
        Run withFailingConsumer(long seed) {
            if (seed % 4 == 0) {
                failing = Optional.of(new FailingConsumer(node));
            }
            return this;
        }

        Run withUnreliableMirror() {
            silenceRepeatedly(new SimulatedMirror(node));
            return this;
        }

        private void silenceRepeatedly(SimulatedMirror mirror) {
            mirror.silenceFor(node.random.nextInt(3_000));
            node.loop.after(TimeUnit.SECONDS.toNanos(8), () -> silenceRepeatedly(mirror));
        }

        Run run() {
            ModelClient producer = node.connect();
            producer.configure(IN, "deliveriesMax", 0L);

            node.faultRates = DelayedStrategy.FaultRates.FAULTY;
            node.crash();
            injectFaults();
            List<Worker> workers = List.of(new Worker(), new Worker());
            for (int step = 0; step < 60; step++) {
                produce(producer);
                workers.get(node.random.nextInt(2)).step();
                failing.ifPresent(consumer -> consumer.step(sent));
                hadRuns |= node.hasRows(Table.RUN);
            }
            node.faultRates = DelayedStrategy.FaultRates.STABLE;
            node.crash();
            node.await(() -> sends.stream().allMatch(CompletableFuture::isDone));
            node.advanceTime(100);
            workers.forEach(worker -> worker.client.disconnectFor(1_000_000));
            node.advanceTime(JmsProtocol.FAILOVER_GRACE_MS + 5_000);

            ModelClient sink = node.connect();
            // A refused write reloads the master, which would pause the failed messages again.
            sink.putPolicy(IN.name(), Map.of("backoffInitialMs", 0L));
            assertEquals(sent, sink.consume(sink.open(ORDERED)), "exactly once and in order");
            List<String> found = new ArrayList<>(sink.consume(sink.open(OUT)));
            assertEquals(commits, found.size(), "committed exactly once");
            found.addAll(
                    sink.drain(
                            sink.open(
                                    fields(DESTINATION, IN)
                                            .with(
                                                    SELECTOR,
                                                    "JMSCorrelationID IN ('c0', 'c1', 'c2')")),
                            IN));
            assertEquals(sent, found.stream().sorted().toList(), "exactly once");
            assertEquals(0L, sink.attribute(IN, "depth"));
            failing.ifPresent(consumer -> consumer.verify(sent));
            node.assertEmpty();
            return this;
        }

        private void produce(ModelClient producer) {
            for (int left = node.random.nextInt(4); left > 0; left--) {
                String body = "%04d".formatted(sent.size());
                sent.add(body);
                JmsFields work =
                        message(IN, body)
                                .with(CORRELATION_ID, "c" + node.random.nextInt(3))
                                .with(PRIORITY, node.random.nextInt(10))
                                .with(
                                        DELIVERY_TIME,
                                        node.clock.wallMs() + node.random.nextInt(-300, 100))
                                .with(
                                        PROPERTIES,
                                        Map.of("JMSXGroupID", "g" + node.random.nextInt(20)));
                sends.add(producer.start(SEND, messages(work, message(ORDERED, body))));
                failing.ifPresent(_ ->
                        sends.add(
                                producer.start(
                                        SEND, messages(message(FailingConsumer.QUEUE, body)))));
            }
        }

        private void injectFaults() {
            if (!node.faultRates.losesMastership()) {
                return;
            }
            switch (node.random.nextInt(4)) {
                case 0 -> {
                    node.crash();
                    crashes++;
                }
                case 1 -> {
                    beforeTrim.run();
                    node.trim();
                }
                default -> node.clients.get(node.random.nextInt(node.clients.size())).dropSocket();
            }
            node.loop.after(node.random.nextInt(120_000_000), this::injectFaults);
        }

        /**
         * A transactional worker. It holds received messages between steps, so that the workers'
         * transactions interleave.
         */
        private final class Worker {
            final ModelClient client = node.connect();
            final long consumer =
                    client.open(
                            fields(DESTINATION, IN)
                                    .with(
                                            SELECTOR,
                                            SELECTORS.get(node.random.nextInt(SELECTORS.size()))));
            List<JmsFields> held = List.of();

            void step() {
                try {
                    finishTransaction();
                } catch (WireException e) {
                    throw new AssertionError("a request did not take effect exactly once", e);
                }
                held = client.receive(consumer, node.random.nextInt(1, 4));
            }

            private void finishTransaction() {
                JmsFields work =
                        messages(
                                bodies(held).stream()
                                        .map(body -> message(OUT, body))
                                        .toArray(JmsFields[]::new));
                work.with(TRANSACTION, ++lastTransaction).with(DELIVERY_IDS, ids(held));
                if (node.random.nextBoolean()) {
                    client.call(SEND, work);
                    work.with(MESSAGES, null).with(COUNT, held.size());
                }
                boolean isCommitted = node.random.nextInt(4) > 0;
                if (node.random.nextBoolean()) {
                    client.call(isCommitted ? COMMIT : ROLLBACK, work);
                } else {
                    work.with(
                            XID,
                            ByteBuffer.allocate(13)
                                    .putInt(1)
                                    .put((byte) 8)
                                    .putLong(lastTransaction)
                                    .array());
                    Stream.of(XA_START, XA_END, XA_PREPARE, isCommitted ? XA_COMMIT : XA_ROLLBACK)
                            .forEach(operation -> client.call(operation, work));
                }
                commits += isCommitted ? held.size() : 0;
            }
        }
    }
}
