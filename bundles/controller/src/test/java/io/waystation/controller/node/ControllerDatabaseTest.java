package io.waystation.controller.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.controller.Configuration;
import io.waystation.controller.ControllerState;
import io.waystation.controller.Election;
import io.waystation.controller.Elections;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.GroupRecord.Phase;
import io.waystation.controller.KeyValues;
import io.waystation.controller.Revision;
import io.waystation.controller.Revision.Change;
import io.waystation.controller.VoterSet;
import io.waystation.controller.protocol.RecordCodec;
import io.waystation.controller.protocol.RecordCodec.Snapshot;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.Era;
import io.waystation.spi.mastership.Reach;

import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** Tests the durability, atomicity and checksums of a voter's database. */
@SuppressWarnings("NullAway.Init") // JUnit injects the directory.
class ControllerDatabaseTest {
    private static final GroupName GROUP = new GroupName("g");
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final int COMMANDS = 400;

    /**
     * H2's snapshot isolation level: every statement sees the data that was committed when the
     * transaction began.
     */
    private static final int TRANSACTION_SNAPSHOT = 6;

    private static final Configuration CONFIGURATION =
            new Configuration(
                    Map.of("group.g.minInSync", "3"),
                    List.of(
                            new Revision(
                                    4,
                                    -1,
                                    "né",
                                    5,
                                    2,
                                    Map.of("group.g.minInSync", new Change(null, "3")))));

    private static final KeyValues KEY_VALUES =
            new KeyValues(3, Map.of("account.né", "x"), List.of(1L, 2L));

    private static final Election ELECTION =
            Election.causedBy(Term.of(0, 0, 2), Election.Cause.LOST);

    @TempDir Path directory;

    @Test
    void writesSurviveProcessKill() throws IOException {
        GroupRecord group = group(3);
        Path copy = directory.resolve("copy");
        try (ControllerDatabase database = ControllerDatabase.open(directory)) {
            database.apply(5, ControllerState.EMPTY, stateOf(group));
            database.apply(7, stateOf(group), stateOf(group));
            database.storeAgreements(Map.of(GROUP, 3L));
            Files.createDirectories(copy);
            Files.copy(directory.resolve("controller.mv.db"), copy.resolve("controller.mv.db"));
        }
        try (ControllerDatabase database = ControllerDatabase.open(copy)) {
            assertEquals(new Snapshot(7, stateOf(group)), database.applied());
            assertEquals(Map.of(GROUP, 3L), database.agreed());
        }
    }

    @Test
    void snapshotReplacesStateAndKeepsAgreements() {
        GroupRecord other = group(new GroupName("other"), 9);
        try (ControllerDatabase database = ControllerDatabase.open(directory)) {
            database.apply(5, ControllerState.EMPTY, stateOf(group(3)));
            database.storeAgreements(Map.of(GROUP, 3L));
            database.replace(new Snapshot(40, stateOf(other)));
            assertEquals(new Snapshot(40, stateOf(other)), database.applied());
            assertEquals(Map.of(GROUP, 3L), database.agreed());
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "UPDATE applied SET log_index = 7 WHERE log_index = 5",
                "DELETE FROM applied",
                "DELETE FROM broker_group",
                "UPDATE broker_group SET name = 'h'",
                "DELETE FROM key_values",
                "UPDATE configuration SET record = (SELECT record FROM voter_set)",
                "UPDATE agreement SET version = 2",
                "DELETE FROM agreement"
            })
    void detectsAChangedRow(String damage) throws SQLException {
        try (ControllerDatabase database = ControllerDatabase.open(directory)) {
            database.apply(5, ControllerState.EMPTY, stateOf(group(3)));
            database.storeAgreements(Map.of(GROUP, 3L));
        }

        execute(directory, damage);

        assertThrows(VoterDamagedException.class, () -> ControllerDatabase.open(directory));
    }

    @Test
    void acceptsRowsWrittenByPreviousReleaseAfterDowngrade() throws SQLException {
        try (ControllerDatabase database = ControllerDatabase.open(directory)) {
            database.apply(5, ControllerState.EMPTY, stateOf(group(3)));
            database.storeAgreements(Map.of(GROUP, 3L));
        }
        try (Connection connection = connect(directory);
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT log_index FROM applied")) {
            long lastRow = 0;
            while (rows.next()) {
                lastRow = rows.getLong(1);
            }
            assertEquals(5, lastRow, "the index as the previous release reads it");
        }

        execute(
                directory,
                "DELETE FROM key_values; UPDATE agreement SET version = 4; DELETE FROM applied;"
                        + " INSERT INTO applied VALUES (6)");

        try (ControllerDatabase database = ControllerDatabase.open(directory)) {
            assertEquals(
                    new Snapshot(6, stateOf(group(3)).with(KeyValues.EMPTY)), database.applied());
            assertEquals(Map.of(GROUP, 4L), database.agreed());
        }
        execute(directory, "DELETE FROM election");
        assertThrows(VoterDamagedException.class, () -> ControllerDatabase.open(directory));
    }

    static void execute(Path directory, String sql) throws SQLException {
        try (Connection connection = connect(directory);
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static Connection connect(Path directory) throws SQLException {
        return DriverManager.getConnection("jdbc:h2:file:" + directory.resolve("controller"));
    }

    @Test
    void writesIndexAndStateAtomically() throws Exception {
        AtomicBoolean isDone = new AtomicBoolean();
        try (ControllerDatabase database = ControllerDatabase.open(directory)) {
            database.apply(1, ControllerState.EMPTY, stateOf(group(1)));
            CompletableFuture<Integer> reader =
                    CompletableFuture.supplyAsync(() -> readUntil(isDone));
            try {
                for (int index = 2; index <= COMMANDS; index++) {
                    database.apply(index, ControllerState.EMPTY, stateOf(group(index)));
                }
            } finally {
                isDone.set(true);
            }
            assertEquals(0, reader.get(), "reads in which index and state did not match");
        }
    }

    private int readUntil(AtomicBoolean isDone) {
        JdbcDataSource source = new JdbcDataSource();
        source.setURL("jdbc:h2:file:" + directory.resolve("controller").toAbsolutePath());
        int mismatches = 0;
        try (Connection connection = source.getConnection();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            connection.setTransactionIsolation(TRANSACTION_SNAPSHOT);
            while (!isDone.get()) {
                try (ResultSet row =
                        statement.executeQuery(
                                "SELECT log_index, record FROM applied, broker_group WHERE"
                                        + " log_index >= 0")) {
                    row.next();
                    ByteBuffer record = ByteBuffer.wrap(row.getBytes(2));
                    mismatches += RecordCodec.decode(record).version() == row.getLong(1) ? 0 : 1;
                }
                connection.commit();
            }
            return mismatches;
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static ControllerState stateOf(GroupRecord group) {
        return ControllerState.of(
                        List.of(group),
                        CONFIGURATION,
                        new VoterSet(group.version(), Map.of(A, 0, B, 7)))
                .with(KEY_VALUES)
                .with(new Elections(Map.of(GROUP, List.of(ELECTION))));
    }

    private static GroupRecord group(long version) {
        return group(GROUP, version);
    }

    private static GroupRecord group(GroupName name, long version) {
        return new GroupRecord(
                name,
                List.of(A, B),
                version,
                Term.of(0, 0, 2),
                A,
                Phase.SETTLED,
                Set.of(A),
                Set.of(),
                Map.of(),
                null,
                CONFIGURATION.groupOptions(name),
                Era.FIRST,
                Reach.ANY);
    }
}
