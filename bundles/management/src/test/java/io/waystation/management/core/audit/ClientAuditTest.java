package io.waystation.management.core.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.access.ClientChange;
import io.waystation.management.core.metadata.NodeMetadata;
import io.waystation.management.core.state.H2Database;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;

final class ClientAuditTest {
    private static final InstantSource CLOCK = InstantSource.fixed(Instant.ofEpochMilli(5));

    @Test
    void importsASpooledEntryWithoutResultCodes(@TempDir Path data) throws IOException {
        Files.writeString(
                data.resolve("client-audit.jsonl"),
                """
                {"atMs":1,"who":"root","from":"","action":"RESTORE","target":"g1","before":"","after":"","result":"done"}
                """);
        try (H2Database database = NodeMetadata.openDatabase(data.resolve("db"))) {
            AuditStore store = new AuditStore(database, "n1", () -> 1_000);
            try (ClientAudit audit = new ClientAudit(data, CLOCK, () -> {})) {
                audit.attach(store);
            }
            assertEquals(1, store.ownFrom(1, 1_000).size());
            assertTrue(Files.notExists(data.resolve("client-audit.jsonl")));
        }
    }

    @Test
    void spoolsAcrossRestartsAndLimitsErrors(@TempDir Path data) throws IOException {
        try (ClientAudit audit = new ClientAudit(data, CLOCK, () -> {})) {
            for (int i = 0; i < FailureBudget.SOURCE_BURST + 7; i++) {
                audit.add(
                        new ClientChange("", "10.0.0.1", "PUT_TOPIC", "denied", "", "NOT_ALLOWED"));
            }
        }
        Files.writeString(
                data.resolve("client-audit.jsonl"), "\n{\"atMs\":", StandardOpenOption.APPEND);
        try (ClientAudit audit = new ClientAudit(data, CLOCK, () -> {})) {
            audit.add(new ClientChange("shop", "10.0.0.1", "PUT_TOPIC", "two\nlines", "", ""));
        }
        try (H2Database database = NodeMetadata.openDatabase(data.resolve("db"))) {
            AuditStore store = new AuditStore(database, "n1", () -> 1_000);
            for (int start = 0; start < 2; start++) {
                try (ClientAudit audit = new ClientAudit(data, CLOCK, () -> {})) {
                    audit.attach(store);
                }
            }
            List<AuditRecord> records = store.ownFrom(1, 1_000).reversed();
            assertEquals(FailureBudget.SOURCE_BURST + 2, records.size());
            assertEquals("client:shop", records.getFirst().who());
            assertEquals("two\nlines", records.getFirst().target());
            assertEquals("requests=7", records.get(1).after());
        }
    }
}
