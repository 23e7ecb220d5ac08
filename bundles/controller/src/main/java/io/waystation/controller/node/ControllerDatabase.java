package io.waystation.controller.node;

import io.waystation.controller.Configuration;
import io.waystation.controller.ControllerState;
import io.waystation.controller.Elections;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.KeyValues;
import io.waystation.controller.VoterSet;
import io.waystation.controller.protocol.RecordCodec;
import io.waystation.controller.protocol.RecordCodec.Snapshot;
import io.waystation.controller.protocol.TopologyCodec;
import io.waystation.controller.schema.Schema;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.topology.Topology;

import org.h2.jdbcx.JdbcDataSource;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a voter has on its disk, in an H2 database of its own: what it has applied of the common
 * log, and what it alone has agreed to. The first is as new as the index says that is written in
 * the same transaction, and what a power cut takes from its end comes again from the log; the
 * second is forced to the device. So is a new set of voters, which must not be forgotten.
 *
 * <p>State and agreements have a connection each, so that one thread may write one while another
 * writes the other. Each method blocks for the disk; what fails is {@code FATAL}.
 */
final class ControllerDatabase implements AutoCloseable {
    /** Every commit is written at once: it survives the end of the process. */
    private static final String SETTINGS = ";WRITE_DELAY=0;DB_CLOSE_ON_EXIT=FALSE";

    private static final List<String> TABLES =
            List.of(
                    "CREATE TABLE IF NOT EXISTS applied (log_index BIGINT NOT NULL)",
                    "CREATE TABLE IF NOT EXISTS broker_group"
                            + " (name VARCHAR(64) PRIMARY KEY, record BLOB NOT NULL)",
                    "CREATE TABLE IF NOT EXISTS configuration (record BLOB NOT NULL)",
                    "CREATE TABLE IF NOT EXISTS key_values (record BLOB NOT NULL)",
                    "CREATE TABLE IF NOT EXISTS voter_set (record BLOB NOT NULL)",
                    "CREATE TABLE IF NOT EXISTS election (record BLOB NOT NULL)",
                    "CREATE TABLE IF NOT EXISTS agreement"
                            + " (name VARCHAR(64) PRIMARY KEY, version BIGINT NOT NULL)");

    private static final List<String> TOPOLOGY_TABLE =
            List.of("CREATE TABLE IF NOT EXISTS topology (record BLOB NOT NULL)");

    private final Connection state;
    private final Connection agreements;

    /** What is to be done in one transaction. */
    @FunctionalInterface
    private interface Work {
        void in(Connection connection) throws SQLException;
    }

    private ControllerDatabase(Connection state, Connection agreements) {
        this.state = state;
        this.agreements = agreements;
    }

    /**
     * @param folder of the database; made when it is not there
     */
    static ControllerDatabase open(Path folder) {
        JdbcDataSource source = new JdbcDataSource();
        String file = folder.resolve("controller").toAbsolutePath().toString();
        source.setURL("jdbc:h2:file:" + file.replace(";", "\\;") + SETTINGS);
        try {
            ControllerDatabase database =
                    new ControllerDatabase(source.getConnection(), source.getConnection());
            database.makeTables();
            return database;
        } catch (SQLException e) {
            throw failed("cannot be opened", e);
        }
    }

    private void makeTables() {
        transaction(state, new Schema("controller", List.of(TABLES, TOPOLOGY_TABLE))::migrate);
    }

    /** What was applied, and up to which index. */
    Snapshot applied() {
        try (Statement statement = state.createStatement()) {
            long index = 0;
            try (ResultSet rows = statement.executeQuery("SELECT log_index FROM applied")) {
                while (rows.next()) {
                    index = rows.getLong(1);
                }
            }
            List<GroupRecord> groups = new ArrayList<>();
            try (ResultSet rows = statement.executeQuery("SELECT record FROM broker_group")) {
                while (rows.next()) {
                    groups.add(RecordCodec.decode(ByteBuffer.wrap(rows.getBytes(1))));
                }
            }
            Configuration configuration = Configuration.EMPTY;
            try (ResultSet rows = statement.executeQuery("SELECT record FROM configuration")) {
                while (rows.next()) {
                    configuration =
                            RecordCodec.decodeConfiguration(ByteBuffer.wrap(rows.getBytes(1)));
                }
            }
            KeyValues keyValues = KeyValues.EMPTY;
            try (ResultSet rows = statement.executeQuery("SELECT record FROM key_values")) {
                while (rows.next()) {
                    keyValues = RecordCodec.decodeKeyValues(ByteBuffer.wrap(rows.getBytes(1)));
                }
            }
            VoterSet voters = VoterSet.NONE;
            try (ResultSet rows = statement.executeQuery("SELECT record FROM voter_set")) {
                while (rows.next()) {
                    voters = RecordCodec.decodeVoters(ByteBuffer.wrap(rows.getBytes(1)));
                }
            }
            Elections elections = Elections.NONE;
            try (ResultSet rows = statement.executeQuery("SELECT record FROM election")) {
                while (rows.next()) {
                    elections = RecordCodec.decodeElections(ByteBuffer.wrap(rows.getBytes(1)));
                }
            }
            return new Snapshot(
                    index,
                    ControllerState.of(groups, configuration, voters)
                            .with(keyValues)
                            .with(elections)
                            .with(topology(statement)));
        } catch (SQLException e) {
            throw failed("cannot be read", e);
        }
    }

    private static Topology topology(Statement statement) throws SQLException {
        try (ResultSet rows = statement.executeQuery("SELECT record FROM topology")) {
            return rows.next()
                    ? TopologyCodec.decode(ByteBuffer.wrap(rows.getBytes(1)))
                    : Topology.EMPTY;
        }
    }

    /** A command was carried out; what it has not changed is not written. */
    void apply(long index, ControllerState before, ControllerState after) {
        transaction(
                state,
                connection -> {
                    for (GroupRecord group : after.groups().values()) {
                        if (!group.equals(before.group(group.group()))) {
                            put(connection, group);
                        }
                    }
                    if (!after.configuration().equals(before.configuration())) {
                        put(connection, after.configuration());
                    }
                    if (after.keyValues().revision() != before.keyValues().revision()) {
                        put(connection, after.keyValues());
                    }
                    if (!after.voters().equals(before.voters())) {
                        put(connection, after.voters());
                    }
                    if (!after.elections().equals(before.elections())) {
                        put(connection, after.elections());
                    }
                    if (after.topology().revision() != before.topology().revision()) {
                        put(connection, after.topology());
                    }
                    setIndex(connection, index);
                });
        if (!after.voters().equals(before.voters())) {
            force(state);
        }
    }

    /** Another voter's state takes the place of this one's; agreements stay: they are its own. */
    void replace(Snapshot snapshot) {
        transaction(
                state,
                connection -> {
                    try (Statement statement = connection.createStatement()) {
                        statement.execute("DELETE FROM broker_group");
                    }
                    for (GroupRecord group : snapshot.state().groups().values()) {
                        put(connection, group);
                    }
                    put(connection, snapshot.state().configuration());
                    put(connection, snapshot.state().keyValues());
                    put(connection, snapshot.state().voters());
                    put(connection, snapshot.state().elections());
                    put(connection, snapshot.state().topology());
                    setIndex(connection, snapshot.index());
                });
        force(state);
    }

    private static void put(Connection connection, GroupRecord group) throws SQLException {
        try (PreparedStatement statement =
                connection.prepareStatement(
                        "MERGE INTO broker_group (name, record) KEY (name) VALUES (?, ?)")) {
            statement.setString(1, group.group().value());
            statement.setBytes(2, bytes(RecordCodec.encode(group)));
            statement.execute();
        }
    }

    private static void put(Connection connection, Configuration configuration)
            throws SQLException {
        put(connection, "configuration", RecordCodec.encode(configuration));
    }

    private static void put(Connection connection, KeyValues keyValues) throws SQLException {
        put(connection, "key_values", RecordCodec.encode(keyValues));
    }

    private static void put(Connection connection, VoterSet voters) throws SQLException {
        put(connection, "voter_set", RecordCodec.encode(voters));
    }

    private static void put(Connection connection, Elections elections) throws SQLException {
        put(connection, "election", RecordCodec.encode(elections));
    }

    private static void put(Connection connection, Topology topology) throws SQLException {
        put(connection, "topology", TopologyCodec.encode(topology));
        try (PreparedStatement statement =
                connection.prepareStatement("DELETE FROM broker_group WHERE name = ?")) {
            for (GroupName deleted : topology.deletedGroups()) {
                statement.setString(1, deleted.value());
                statement.execute();
            }
        }
    }

    /** As the only row of a table. */
    private static void put(Connection connection, String table, ByteBuffer record)
            throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("DELETE FROM " + table);
        }
        try (PreparedStatement statement =
                connection.prepareStatement("INSERT INTO " + table + " VALUES (?)")) {
            statement.setBytes(1, bytes(record));
            statement.execute();
        }
    }

    private static byte[] bytes(ByteBuffer record) {
        byte[] bytes = new byte[record.remaining()];
        record.get(bytes);
        return bytes;
    }

    private static void setIndex(Connection connection, long index) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("DELETE FROM applied");
            statement.execute("INSERT INTO applied VALUES (" + index + ")");
        }
    }

    /** The version of each group's decision that this voter has last agreed to end. */
    Map<GroupName, Long> agreed() {
        Map<GroupName, Long> agreed = new TreeMap<>();
        try (Statement statement = agreements.createStatement();
                ResultSet rows = statement.executeQuery("SELECT name, version FROM agreement")) {
            while (rows.next()) {
                agreed.put(new GroupName(rows.getString(1)), rows.getLong(2));
            }
            return agreed;
        } catch (SQLException e) {
            throw failed("cannot be read", e);
        }
    }

    /** Keeps what this voter has agreed to; on the device on return. */
    void agree(Map<GroupName, Long> agreed) {
        transaction(
                agreements,
                connection -> {
                    try (PreparedStatement statement =
                            connection.prepareStatement(
                                    "MERGE INTO agreement (name, version) KEY (name)"
                                            + " VALUES (?, ?)")) {
                        for (Map.Entry<GroupName, Long> entry : agreed.entrySet()) {
                            statement.setString(1, entry.getKey().value());
                            statement.setLong(2, entry.getValue());
                            statement.execute();
                        }
                    }
                });
        force(agreements);
    }

    private static void force(Connection connection) {
        try (Statement statement = connection.createStatement()) {
            statement.execute("CHECKPOINT SYNC");
        } catch (SQLException e) {
            throw failed("cannot be fsynced", e);
        }
    }

    private static void transaction(Connection connection, Work work) {
        try {
            connection.setAutoCommit(false);
            try {
                work.in(connection);
                connection.commit();
            } finally {
                // Of what was not committed, nothing stays; otherwise there is nothing to undo.
                connection.rollback();
            }
        } catch (SQLException e) {
            throw failed("cannot be written", e);
        }
    }

    private static WaystationException failed(String what, SQLException cause) {
        return new WaystationException(
                Category.FATAL,
                "The controller's database " + what + ": " + cause.getMessage(),
                cause);
    }

    @Override
    public void close() {
        try (state) {
            agreements.close();
        } catch (SQLException e) {
            throw failed("cannot be closed", e);
        }
    }
}
