package io.waystation.management.core.metadata;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.waystation.management.ManagementException;
import io.waystation.management.core.audit.AuditEntry;
import io.waystation.management.core.audit.AuditStore;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Tests the audit log's database on a full disk. Mounting the small disk requires root. */
@SuppressWarnings("NullAway.Init") // JUnit sets the directory
final class DatabaseDiskFullTest {
    private static final String FILE = "management/management.mv.db";
    private static final AuditEntry ENTRY =
            new AuditEntry(1, "vera", "here", "ACTION", "", "", "", "done");

    @TempDir Path disk;
    private boolean isMounted;

    @BeforeEach
    void mount() throws InterruptedException {
        isMounted = run("mount", "-t", "tmpfs", "-o", "size=4m", "tmpfs", disk.toString());
        assumeTrue(isMounted, "no right to mount a small file system");
    }

    @AfterEach
    void unmount() throws InterruptedException {
        if (isMounted) {
            assertTrue(run("umount", "-l", disk.toString()));
        }
    }

    /** The space suffices for nothing, for half of H2's header, and for some of the tables. */
    @ParameterizedTest
    @ValueSource(ints = {0, 4 << 10, 48 << 10})
    void aDatabaseThatCouldNotBeCreatedIsNotReportedAsLost(int freeBytes) throws IOException {
        failToOpenWith(freeBytes);

        try (NodeMetadata node = NodeMetadata.standalone(disk)) {
            auditOf(node).append(ENTRY);
            assertEquals(List.of(), node.alarms());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 48 << 10})
    void aDamagedDatabaseIsReportedOnceItCanBeReplaced(int freeBytes) throws IOException {
        Files.createDirectory(disk.resolve("management"));
        Files.writeString(disk.resolve(FILE), "damaged".repeat(2_000));
        failToOpenWith(freeBytes);

        assertAlarm("is kept as management.mv.db.damaged-1");
    }

    @Test
    void aLostDatabaseIsReportedOnceItCanBeReplaced() throws IOException {
        Files.createDirectory(disk.resolve("management"));
        failToOpenWith(48 << 10);

        assertAlarm("was missing or empty");
    }

    /** Simulates the kill by restoring the bytes that the file had while it was open. */
    @Test
    void recordsSurviveAFullDiskAndAKill() throws IOException {
        byte[] killed;
        AtomicInteger stored = new AtomicInteger();
        try (NodeMetadata node = NodeMetadata.standalone(disk)) {
            AuditStore audit = auditOf(node);
            fill(100 << 10);
            assertThrows(
                    ManagementException.class,
                    () -> {
                        for (; stored.get() < 100; stored.incrementAndGet()) {
                            audit.append(ENTRY);
                        }
                    });
            killed = Files.readAllBytes(disk.resolve(FILE));
            free();
        }
        Files.write(disk.resolve(FILE), killed);
        fill(0);

        try (NodeMetadata node = NodeMetadata.standalone(disk)) {
            AuditStore audit = auditOf(node);
            assertEquals(stored.get(), audit.last(audit.own()).orElseThrow().number());
            assertEquals(List.of(), node.alarms());
            free();
        }
    }

    private void failToOpenWith(int freeBytes) throws IOException {
        fill(freeBytes);
        try (NodeMetadata node = NodeMetadata.standalone(disk)) {
            assertThrows(ManagementException.class, node::database);
            free();
        }
    }

    private void assertAlarm(String text) {
        try (NodeMetadata node = NodeMetadata.standalone(disk)) {
            auditOf(node).append(ENTRY);
            assertTrue(node.alarms().toString().contains(text), node.alarms().toString());
        }
    }

    private static AuditStore auditOf(NodeMetadata node) {
        return new AuditStore(node.database(), "n1", () -> 100);
    }

    private void fill(int freeBytes) throws IOException {
        long usable = Files.getFileStore(disk).getUsableSpace();
        Files.write(disk.resolve("others"), new byte[(int) usable - freeBytes]);
    }

    private void free() throws IOException {
        Files.delete(disk.resolve("others"));
    }

    private static boolean run(String... command) throws InterruptedException {
        try {
            return new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException noSuchProgram) {
            return false;
        }
    }
}
