package io.waystation.management.core.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.management.ManagementException;
import io.waystation.management.core.audit.AuditEntry;
import io.waystation.management.core.audit.AuditRecord;
import io.waystation.management.core.audit.AuditStore;
import io.waystation.management.core.metadata.NodeMetadata;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

final class H2DatabaseTest {

    private static final String FILE = "management.mv.db";

    /** Simulates a process kill by copying the file of a database that is still open. */
    @Test
    void committedRecordsSurviveProcessKill(@TempDir Path directory) throws Exception {
        Path live = directory.resolve("live");
        try (H2Database database = NodeMetadata.openDatabase(live)) {
            AuditStore store = new AuditStore(database, "n1", () -> 100);
            reuseSpaceImmediately(live);
            for (int i = 1; i <= 10; i++) {
                store.append(new AuditEntry(i, "vera", "here", "ACTION", "", "", "", "done"));
                Path killed = Files.createDirectory(directory.resolve("killed" + i));
                Files.copy(live.resolve(FILE), killed.resolve(FILE));
                assertEquals(i, newestIn(killed));
            }
        }
    }

    /**
     * Closing the database must not wait for appends that an open transaction blocks, which could
     * take a minute. If such an append still succeeds when the transaction ends, its record must be
     * stored.
     */
    @Test
    void closesWhileAppendsAreBlocked(@TempDir Path directory) throws Exception {
        H2Database database = NodeMetadata.openDatabase(directory.resolve("live"));
        AuditStore store = new AuditStore(database, "n1", () -> 100);
        AuditEntry entry = new AuditEntry(1, "vera", "here", "ACTION", "", "", "", "done");
        store.append(entry);
        CountDownLatch isTaken = new CountDownLatch(1);
        CountDownLatch isClosed = new CountDownLatch(1);
        List<Future<?>> blocked = new ArrayList<>();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            blocked.add(
                    threads.submit(() ->
                            database.transaction(
                                    connection -> takeNumber(connection, isTaken, isClosed))));
            isTaken.await();
            for (int i = 0; i < 4; i++) {
                blocked.add(threads.submit(() -> store.append(entry)));
            }
            assertThrows(
                    TimeoutException.class, () -> blocked.get(1).get(500, TimeUnit.MILLISECONDS));
            assertTimeoutPreemptively(Duration.ofSeconds(30), database::close);
            isClosed.countDown();
            assertThrows(ExecutionException.class, blocked.getFirst()::get);
        }
        long written = blocked.stream().filter(it -> it.state() == Future.State.SUCCESS).count();
        assertTrue(newestIn(directory.resolve("live")) > written);
    }

    @Test
    void damageThatAQueryFindsRaisesAnAlarm(@TempDir Path directory) throws Exception {
        try (H2Database database = NodeMetadata.openDatabase(directory)) {
            boolean _ =
                    database.update(
                            "insert into key_value select x, space(900) from system_range(1, 500)");
        }
        try (H2Database database = NodeMetadata.openDatabase(directory)) {
            byte[] intact = Files.readAllBytes(directory.resolve(FILE));
            Files.write(directory.resolve(FILE), new byte[intact.length]);
            assertThrows(
                    ManagementException.class,
                    () -> database.query("select text from key_value", row -> row.getString(1)));
            assertEquals(FILE, database.alarms().alarms().getFirst().subject());
            Files.write(directory.resolve(FILE), intact);
        }
    }

    private static void takeNumber(
            Connection connection, CountDownLatch isTaken, CountDownLatch isClosed)
            throws SQLException {
        try (Statement statement = connection.createStatement()) {
            boolean _ = statement.execute("update audit_record set number = 2");
            isTaken.countDown();
            isClosed.await();
        } catch (InterruptedException e) {
            throw new SQLException(e);
        }
    }

    /** Makes H2 reuse freed space immediately, as it otherwise does after 45 seconds. */
    private static void reuseSpaceImmediately(Path directory) throws SQLException {
        try (Connection connection =
                        DriverManager.getConnection(
                                "jdbc:h2:retry:" + directory.resolve("management"), "sa", "");
                Statement statement = connection.createStatement()) {
            boolean _ = statement.execute("set retention_time 0");
        }
    }

    private static long newestIn(Path directory) {
        try (H2Database database = NodeMetadata.openDatabase(directory)) {
            AuditStore store = new AuditStore(database, "n1", () -> 100);
            return store.last(store.own()).map(AuditRecord::number).orElse(0L);
        }
    }
}
