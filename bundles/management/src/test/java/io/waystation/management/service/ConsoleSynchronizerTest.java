package io.waystation.management.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.management.core.audit.AuditEntry;
import io.waystation.management.core.audit.AuditStore;
import io.waystation.management.core.metadata.NodeMetadata;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.spi.NodeId;
import io.waystation.transport.TcpTransport;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.stream.IntStream;

final class ConsoleSynchronizerTest {
    private static final AuditEntry ENTRY =
            new AuditEntry(1, "admin", "here", "ACTION", "target", "", "", "done");

    /** A log of 500,000 records is trimmed when it reaches this number. */
    private static final long TRIMMING_NUMBER = 562_499;

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 562498"})
    void theNodesOfTheTopologyShareTheLimitOfTheAuditLog(
            int nodes, long firstKept, @TempDir Path data) throws Exception {
        try (TcpTransport transport = start(nodes);
                NodeMetadata metadata = NodeMetadata.standalone(data);
                NodeCalls calls = new NodeCalls(transport, true, () -> {});
                ConsoleSynchronizer consoles =
                        new ConsoleSynchronizer(
                                metadata, transport, calls, new DutyElection(transport, true))) {
            AuditStore audit = consoles.audit();
            audit.append(ENTRY);
            audit.append(ENTRY);
            metadata.database()
                    .update(
                            "update audit_record set number = ? where number = 2",
                            TRIMMING_NUMBER - 1);
            audit.append(ENTRY);

            assertEquals(
                    firstKept,
                    metadata.database()
                            .query("select min(number) from audit_record", row -> row.getLong(1))
                            .getFirst());
        }
    }

    private static TcpTransport start(int nodes) {
        return TcpTransport.start(
                new NodeId("n1"),
                IntStream.rangeClosed(1, nodes)
                        .mapToObj(n -> "n" + n + "@127.0.0.1:" + n)
                        .toArray(String[]::new),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                "known to all");
    }
}
