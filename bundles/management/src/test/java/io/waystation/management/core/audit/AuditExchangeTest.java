package io.waystation.management.core.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.management.core.metadata.NodeMetadata;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.H2Database;
import io.waystation.spi.NodeId;
import io.waystation.spi.text.Text;
import io.waystation.transport.TcpTransport;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Tests the replication of audit logs between two nodes over a real connection, without a cluster
 * secret.
 */
final class AuditExchangeTest {
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);
    private static final int RECORDS = 250;

    /** One node's transport, audit store and exchange. */
    private static final class Peer implements AutoCloseable {
        private final NodeCalls calls;
        private final TcpTransport transport;
        private final H2Database database;
        private final AuditStore store;
        private final AuditExchange exchange;

        /**
         * Starts a node.
         *
         * @param n2Port the port of node n2, to which n1 connects
         */
        Peer(Path directory, String name, int n2Port) {
            String[] nodes = {"n1@127.0.0.1:1", "n2@127.0.0.1:" + n2Port};
            transport =
                    TcpTransport.start(
                            new NodeId(name),
                            nodes,
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                            "");
            database = NodeMetadata.openDatabase(directory.resolve(name));
            store = new AuditStore(database, name, () -> 1_000);
            calls = new NodeCalls(transport, false, () -> {});
            exchange = new AuditExchange(calls, store);
        }

        void append(int records) {
            for (int i = 0; i < records; i++) {
                store.append(new AuditEntry(i, "ada", "here", "ACTION", "t" + i, "", "", "done"));
            }
        }

        @Override
        public void close() {
            exchange.close();
            calls.close();
            transport.close();
            database.close();
        }
    }

    @Test
    void replicatesLogsAndRejectsForgedRecords(@TempDir Path directory) throws Exception {
        try (Peer second = new Peer(directory, "n2", 1);
                Peer first = new Peer(directory, "n1", second.transport.port())) {
            first.append(RECORDS);
            Text refusal = Text.of("TOPIC_EXISTS", "Topic {0} exists", "t");
            second.store.append(
                    new AuditEntry(
                            1,
                            "ada",
                            "here",
                            "ACTION",
                            "t",
                            "",
                            "",
                            refusal.toString(),
                            refusal.codes()));
            AuditRecord refused = second.store.last(second.store.own()).orElseThrow();
            await(() -> first.store.codes().of(refused).equals(refusal.codes()), first, second);
            await(() -> last(second, first) == RECORDS && last(first, second) == 1, first, second);
            assertEquals(Optional.empty(), AuditLog.firstBroken(second.store));

            boolean _ =
                    first.database.update(
                            "update audit_record set hash = 'forged' where log = ? and number = ?",
                            first.store.own(),
                            RECORDS);
            first.append(1);
            // Wait for two more exchanges. By the time n1 has copied n2's third record, n2 must
            // have received and rejected n1's forged record.
            for (int number = 2; number <= 3; number++) {
                int awaited = number;
                second.append(1);
                await(() -> last(first, second) == awaited, first, second);
            }
            assertEquals(
                    RECORDS, last(second, first), "a record that breaks the chain is rejected");
        }
    }

    @Test
    void oneOfferCopiesEveryPage(@TempDir Path directory) {
        try (Peer second = new Peer(directory, "n2", 1);
                Peer first = new Peer(directory, "n1", second.transport.port())) {
            first.append(RECORDS);
            await(() -> first.calls.isReachable("n2") && second.calls.isReachable("n1"));

            first.exchange.offer(List.of("n2"));

            await(() -> last(second, first) == RECORDS);
        }
    }

    @Test
    void aNodeCannotAddToTheLogOfAnother(@TempDir Path directory) {
        try (Peer second = new Peer(directory, "n2", 1);
                Peer first = new Peer(directory, "n1", second.transport.port())) {
            first.append(1);
            AuditRecord forged =
                    AuditRecord.chained(
                            second.store.own(),
                            1,
                            new AuditEntry(1, "eve", "here", "ACTION", "t", "", "", "done"),
                            "");
            AtomicInteger reads = new AtomicInteger();
            first.calls.serve(
                    AuditExchange.READ,
                    _ -> {
                        reads.incrementAndGet();
                        return new AuditExchange.Page(List.of(forged), List.of(""));
                    });

            // The second read shows that the first page has been handled.
            await(() -> reads.get() >= 2, first);

            assertEquals(0, last(second, second));
        }
    }

    /**
     * Returns how far peer {@code at} has copied the audit log of peer {@code of}, as the number of
     * the last copied record.
     */
    private static long last(Peer at, Peer of) {
        return at.store.last(of.store.own()).map(AuditRecord::number).orElse(0L);
    }

    private static void await(BooleanSupplier condition, Peer... peers) {
        long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - startNs < TIMEOUT_NS, "the logs are not exchanged");
            Stream.of(peers).forEach(peer -> peer.exchange.offer(peer.calls.reachablePeers()));
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
    }
}
