package io.waystation.benchmark.driver;

import io.waystation.benchmark.load.Backlog;
import io.waystation.benchmark.load.Bodies;
import io.waystation.benchmark.load.Driver;
import io.waystation.benchmark.load.Mode;
import io.waystation.benchmark.load.Outcome;
import io.waystation.benchmark.load.SendLoad;
import io.waystation.benchmark.load.Sender;
import io.waystation.benchmark.load.Target;
import io.waystation.benchmark.load.Workload;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Senders that wait for receipts, and a receiver with {@code client-individual}. */
public final class StompDriver implements Driver {
    private final Target target;
    private final Bodies bodies;

    public StompDriver(Target target) {
        this.target = target;
        bodies = target.jms().bodies();
    }

    @Override
    public void probe() throws IOException {
        try (StompConnection connection = new StompConnection(target)) {
            connection.sendAndWait(queue("PROBE"), "", bodies.next());
        }
    }

    private String queue(String name) {
        return "/queue/" + target.jms().queues().apply(name);
    }

    @Override
    public Workload workload(Mode mode) {
        String queue = queue(mode.name());
        return mode == Mode.CLIENT_ACK ? new Receiving(queue) : new Sending(queue, mode);
    }

    /** Removes all messages. A marker must follow the expected number, or some are left over. */
    private void empty(String queue, long expected) throws IOException {
        try (StompConnection connection = new StompConnection(target)) {
            connection.sendAndWait(queue, "marker:end\n", bodies.next());
            long count = connection.consume(queue, message -> message.header("marker") != null) - 1;
            if (count != expected) {
                throw new IOException(queue + " had " + count + " messages instead of " + expected);
            }
        }
    }

    private final class Sending implements Workload {
        private final String queue;
        private final Mode mode;
        private final List<StompConnection> connections = new ArrayList<>();
        private final SendLoad sends = new SendLoad(this::newSender, bodies);
        private long stored;

        Sending(String queue, Mode mode) {
            this.queue = queue;
            this.mode = mode;
        }

        private Sender newSender() {
            try {
                StompConnection connection = new StompConnection(target);
                connections.add(connection);
                return body -> connection.sendAndWait(queue, "", body);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public Outcome run(Duration length) {
            Outcome outcome = sends.runIntoQueue(mode, length);
            stored = outcome.acknowledged();
            return outcome;
        }

        @Override
        public void cleanUp() throws IOException {
            empty(queue, stored);
        }

        @Override
        public void close() throws IOException {
            for (StompConnection connection : connections) {
                connection.close();
            }
        }
    }

    private final class Receiving implements Workload {
        private static final String TRANSACTION = "transaction:t\n";

        private final String queue;
        private final Backlog backlog = new Backlog(bodies);

        Receiving(String queue) {
            this.queue = queue;
        }

        @Override
        public boolean prepare(Duration length) throws IOException {
            try (StompConnection connection = new StompConnection(target)) {
                for (int left = backlog.resize(length); left > 0; ) {
                    connection.write("BEGIN", TRANSACTION);
                    for (int i = 0; i < bodies.transactionSize() && left > 0; i++, left--) {
                        connection.send(queue, TRANSACTION, bodies.next());
                    }
                    connection.confirm("COMMIT", TRANSACTION);
                }
            }
            return true;
        }

        @Override
        public Outcome run(Duration length) throws Exception {
            return backlog.drain(this::receive);
        }

        private Outcome receive(int count) throws IOException {
            try (StompConnection connection = new StompConnection(target)) {
                AtomicInteger left = new AtomicInteger(count);
                long startNs = System.nanoTime();
                return Outcome.since(
                        startNs, connection.consume(queue, _ -> left.decrementAndGet() == 0));
            }
        }

        @Override
        public void cleanUp() throws IOException {
            empty(queue, 0);
        }
    }

    @Override
    public void close() {
        // The workloads own the connections.
    }
}
