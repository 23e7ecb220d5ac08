package io.waystation.management.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.management.ManagementException;
import io.waystation.management.audit.AuditEntry;
import io.waystation.management.audit.AuditRecord;
import io.waystation.management.audit.AuditStore;
import io.waystation.management.service.ConsoleSynchronizer;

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

    /** Copied while it is open, a database is as a process leaves it that is killed. */
    @Test
    void keepsWhatWasWrittenWhenTheProcessIsKilled(@TempDir Path folder) throws Exception {
        Path live = folder.resolve("live");
        try (H2Database database = ConsoleSynchronizer.openDatabase(live)) {
            AuditStore store = new AuditStore(database, "n1", 100);
            useSpaceAgainAtOnce(live);
            for (int i = 1; i <= 10; i++) {
                store.append(new AuditEntry(i, "vera", "here", "ACTION", "", "", "", "done"));
                Path killed = Files.createDirectory(folder.resolve("killed" + i));
                Files.copy(live.resolve(FILE), killed.resolve(FILE));
                assertEquals(i, newestIn(killed));
            }
        }
    }

    /**
     * Records hang that wait for a transaction; they would for a minute. One may slip in when that
     * ends: then it is there.
     */
    @Test
    void isClosedWhileRecordsHang(@TempDir Path folder) throws Exception {
        H2Database database = ConsoleSynchronizer.openDatabase(folder.resolve("live"));
        AuditStore store = new AuditStore(database, "n1", 100);
        AuditEntry entry = new AuditEntry(1, "vera", "here", "ACTION", "", "", "", "done");
        store.append(entry);
        CountDownLatch isTaken = new CountDownLatch(1);
        CountDownLatch isClosed = new CountDownLatch(1);
        List<Future<?>> hanging = new ArrayList<>();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            hanging.add(
                    threads.submit(
                            () ->
                                    database.transaction(
                                            connection ->
                                                    takeNumber(connection, isTaken, isClosed))));
            isTaken.await();
            for (int i = 0; i < 4; i++) {
                hanging.add(threads.submit(() -> store.append(entry)));
            }
            assertThrows(
                    TimeoutException.class, () -> hanging.get(1).get(500, TimeUnit.MILLISECONDS));
            assertTimeoutPreemptively(Duration.ofSeconds(30), database::close);
            isClosed.countDown();
            assertThrows(ExecutionException.class, hanging.getFirst()::get);
        }
        long written = hanging.stream().filter(it -> it.state() == Future.State.SUCCESS).count();
        assertTrue(newestIn(folder.resolve("live")) > written);
    }

    @Test
    void damageThatAQueryFindsRaisesAnAlarm(@TempDir Path folder) throws Exception {
        try (H2Database database = ConsoleSynchronizer.openDatabase(folder)) {
            boolean unused =
                    database.update(
                            "insert into key_value select x, space(900) from system_range(1, 500)");
        }
        try (H2Database database = ConsoleSynchronizer.openDatabase(folder)) {
            byte[] intact = Files.readAllBytes(folder.resolve(FILE));
            Files.write(folder.resolve(FILE), new byte[intact.length]);
            assertThrows(
                    ManagementException.class,
                    () -> database.query("select text from key_value", row -> row.getString(1)));
            assertEquals(FILE, database.alarms().alarms().getFirst().subject());
            Files.write(folder.resolve(FILE), intact);
        }
    }

    private static void takeNumber(
            Connection connection, CountDownLatch isTaken, CountDownLatch isClosed)
            throws SQLException {
        try (Statement statement = connection.createStatement()) {
            boolean unused = statement.execute("update audit_record set number = 2");
            isTaken.countDown();
            isClosed.await();
        } catch (InterruptedException e) {
            throw new SQLException(e);
        }
    }

    /** As after 45 s. */
    private static void useSpaceAgainAtOnce(Path folder) throws SQLException {
        try (Connection connection =
                        DriverManager.getConnection(
                                "jdbc:h2:retry:" + folder.resolve("management"), "sa", "");
                Statement statement = connection.createStatement()) {
            boolean unused = statement.execute("set retention_time 0");
        }
    }

    private static long newestIn(Path folder) {
        try (H2Database database = ConsoleSynchronizer.openDatabase(folder)) {
            AuditStore store = new AuditStore(database, "n1", 100);
            return store.last(store.own()).map(AuditRecord::number).orElse(0L);
        }
    }
}
