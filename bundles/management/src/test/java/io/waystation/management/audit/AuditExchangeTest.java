package io.waystation.management.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.management.service.ConsoleSynchronizer;
import io.waystation.management.state.H2Database;
import io.waystation.spi.NodeId;
import io.waystation.transport.TcpTransport;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** The audit logs of two nodes, over a real connection. */
final class AuditExchangeTest {
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(60);
    private static final int RECORDS = 250;

    /** A node's part in it. */
    private static final class Peer implements AutoCloseable {
        private final ExecutorService executor = Executors.newSingleThreadExecutor();
        private final TcpTransport transport;
        private final H2Database database;
        private final AuditStore store;
        private final AuditExchange exchange;

        /**
         * @param greater port of the node with the greater name, which this one calls
         */
        Peer(Path folder, String name, int greater) {
            String[] nodes = {"n1@127.0.0.1:1", "n2@127.0.0.1:" + greater};
            transport =
                    TcpTransport.start(
                            new NodeId(name),
                            nodes,
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                            "known to both");
            database = ConsoleSynchronizer.openDatabase(folder.resolve(name));
            store = new AuditStore(database, name, 1_000);
            exchange = new AuditExchange(transport, store, executor);
        }

        void append(int records) {
            for (int i = 0; i < records; i++) {
                store.append(new AuditEntry(i, "ada", "here", "ACTION", "t" + i, "", "", "done"));
            }
        }

        @Override
        public void close() {
            exchange.close();
            executor.close();
            transport.close();
            database.close();
        }
    }

    @Test
    void eachNodeHasTheOthersLogAndNoticesWhenThatIsChanged(@TempDir Path folder) throws Exception {
        try (Peer second = new Peer(folder, "n2", 1);
                Peer first = new Peer(folder, "n1", second.transport.port())) {
            first.append(RECORDS);
            second.append(1);
            await(() -> last(second, first) == RECORDS && last(first, second) == 1, first, second);
            assertEquals(Optional.empty(), AuditLog.firstBroken(second.store));
            assertEquals(List.of(new NodeId("n2")), first.exchange.peers());

            boolean unused =
                    first.database.update(
                            "update audit_record set hash = 'forged' where log = ? and number = ?",
                            first.store.own(),
                            RECORDS);
            first.append(1);
            // What the one was offered first has been refused when the other has the third.
            for (int number = 2; number <= 3; number++) {
                int awaited = number;
                second.append(1);
                await(() -> last(first, second) == awaited, first, second);
            }
            assertEquals(RECORDS, last(second, first), "what does not follow is not taken");
        }
    }

    /** Up to which number the one has the log of the other. */
    private static long last(Peer at, Peer of) {
        return at.store.last(of.store.own()).map(AuditRecord::number).orElse(0L);
    }

    private static void await(BooleanSupplier condition, Peer... peers) {
        long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - startNs < PATIENCE_NS, "the logs are not exchanged");
            Stream.of(peers).forEach(peer -> peer.exchange.offer());
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
    }
}
