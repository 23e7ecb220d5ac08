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
import io.waystation.internal.topology.Topology;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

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
import java.util.function.Function;

/**
 * A voter's durable state in its own H2 database: the applied controller state, and this voter's
 * agreements to elections. The state is written in one transaction with its log index and is
 * normally not fsynced, because commands that are lost in a power failure are replayed from the
 * Raft log. Agreements and new voter sets must not be lost, so they are fsynced.
 *
 * <p>H2 does not checksum values, so each transaction stores a checksum of all rows, which is
 * verified when the database is opened. The checksum is stored as a negative number in the table
 * {@code applied}, in the row before the log index. An old database may have none.
 *
 * <p>State and agreements use separate connections, so that two threads can write them
 * concurrently. Every method blocks on disk I/O, and failures are {@code FATAL}.
 */
final class ControllerDatabase implements AutoCloseable {
    /** H2 settings that write every commit immediately, so that it survives a process crash. */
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

    private static final List<String> CHECKSUM_TABLE =
            List.of("CREATE TABLE IF NOT EXISTS agreement_checksum (checksum BIGINT NOT NULL)");

    private static final String CONFIGURATION = "configuration";
    private static final String KEY_VALUES = "key_values";
    private static final String VOTER_SET = "voter_set";
    private static final String ELECTION = "election";
    private static final String TOPOLOGY = "topology";
    private static final String GROUP_PREFIX = "broker_group/";

    // The checksums of the rows that hold the controller state. Confined to the thread that uses
    // the state connection.
    private final RowChecksums checksums = new RowChecksums();

    // An in-memory copy of this voter's stored agreements to elections. Their checksum is computed
    // from this copy, not from the table, so that a row that is corrupted on disk never gets a
    // valid checksum.
    private final Map<GroupName, Long> agreed = new TreeMap<>();

    private final Connection state;
    private final Connection agreements;

    /** The statements of one transaction. */
    @FunctionalInterface
    private interface Work {
        void run(Connection connection) throws SQLException;
    }

    private ControllerDatabase(Connection state, Connection agreements) {
        this.state = state;
        this.agreements = agreements;
    }

    /**
     * Opens and verifies the database.
     *
     * @param directory the database directory, which is created if it is absent
     * @throws VoterDamagedException if a checksum does not match
     */
    static ControllerDatabase open(Path directory) {
        JdbcDataSource source = new JdbcDataSource();
        String file = directory.resolve("controller").toAbsolutePath().toString();
        source.setURL("jdbc:h2:file:" + file.replace(";", "\\;") + SETTINGS);
        ControllerDatabase database;
        try {
            database = new ControllerDatabase(source.getConnection(), source.getConnection());
        } catch (SQLException e) {
            throw failed("cannot be opened", e);
        }
        try {
            database.prepare();
            return database;
        } catch (RuntimeException e) {
            try (database) {
                throw e;
            }
        }
    }

    private void prepare() {
        Schema schema = new Schema("controller", List.of(TABLES, TOPOLOGY_TABLE, CHECKSUM_TABLE));
        transaction(state, schema::migrate);
        try {
            Rows rows = read();
            rows.records.forEach(checksums::put);
            readAgreements();
            if (!rows.hasChecksum) {
                transaction(agreements, this::putAgreementChecksum);
                transaction(state, connection -> setIndex(connection, rows.index));
                fsync(state);
            } else if (!numbers(agreements, "SELECT checksum FROM agreement_checksum")
                    .equals(List.of(RowChecksums.checksum(0, agreed)))) {
                throw new VoterDamagedException(
                        "the checksum of the election agreements in its database does not match");
            }
        } catch (SQLException e) {
            throw failed("cannot be read", e);
        }
    }

    /** The encoded state, keyed by table or by group. */
    private record Rows(long index, Map<String, byte[]> records, boolean hasChecksum) {
        <T> T decode(String row, Function<ByteBuffer, T> decoder, T ifAbsent) {
            byte[] record = records.get(row);
            return record == null ? ifAbsent : decoder.apply(ByteBuffer.wrap(record));
        }
    }

    private Rows read() throws SQLException {
        Map<String, byte[]> records = new TreeMap<>();
        try (Statement statement = state.createStatement()) {
            try (ResultSet rows = statement.executeQuery("SELECT name, record FROM broker_group")) {
                while (rows.next()) {
                    records.put(GROUP_PREFIX + rows.getString(1), rows.getBytes(2));
                }
            }
            for (String table : List.of(CONFIGURATION, KEY_VALUES, VOTER_SET, ELECTION, TOPOLOGY)) {
                try (ResultSet rows = statement.executeQuery("SELECT record FROM " + table)) {
                    while (rows.next()) {
                        records.put(table, rows.getBytes(1));
                    }
                }
            }
        }
        List<Long> applied = numbers(state, "SELECT log_index FROM applied");
        long index = applied.isEmpty() ? 0 : applied.getLast();
        RowChecksums found = new RowChecksums();
        records.forEach(found::put);
        boolean hasChecksum = applied.size() > 1;
        boolean isIntact =
                hasChecksum
                        ? applied.equals(List.of(~found.total(index), index))
                        : index > 0 || (index == 0 && records.isEmpty());
        if (!isIntact) {
            throw new VoterDamagedException("the checksum of its database does not match");
        }
        return new Rows(index, records, hasChecksum);
    }

    private static List<Long> numbers(Connection connection, String query) throws SQLException {
        List<Long> numbers = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            while (rows.next()) {
                numbers.add(rows.getLong(1));
            }
        }
        return numbers;
    }

    /** Reads the applied state and the index of its last command. */
    Snapshot applied() {
        Rows rows;
        try {
            rows = read();
        } catch (SQLException e) {
            throw failed("cannot be read", e);
        }
        List<GroupRecord> groups =
                rows.records.entrySet().stream()
                        .filter(row -> row.getKey().startsWith(GROUP_PREFIX))
                        .map(row -> RecordCodec.decode(ByteBuffer.wrap(row.getValue())))
                        .toList();
        return new Snapshot(
                rows.index,
                ControllerState.of(
                                groups,
                                rows.decode(
                                        CONFIGURATION,
                                        RecordCodec::decodeConfiguration,
                                        Configuration.EMPTY),
                                rows.decode(VOTER_SET, RecordCodec::decodeVoters, VoterSet.NONE))
                        .with(
                                rows.decode(
                                        KEY_VALUES, RecordCodec::decodeKeyValues, KeyValues.EMPTY))
                        .with(rows.decode(ELECTION, RecordCodec::decodeElections, Elections.NONE))
                        .with(rows.decode(TOPOLOGY, TopologyCodec::decode, Topology.EMPTY)));
    }

    /** Stores the result of a command with its log index. Only the changed records are written. */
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
            fsync(state);
        }
    }

    /**
     * Replaces the state with a snapshot. Agreements are kept, because they belong to this voter
     * alone.
     */
    void replace(Snapshot snapshot) {
        transaction(
                state,
                connection -> {
                    try (Statement statement = connection.createStatement()) {
                        statement.execute("DELETE FROM broker_group");
                    }
                    checksums.clear();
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
        fsync(state);
    }

    private void put(Connection connection, GroupRecord group) throws SQLException {
        try (PreparedStatement statement =
                connection.prepareStatement(
                        "MERGE INTO broker_group (name, record) KEY (name) VALUES (?, ?)")) {
            statement.setString(1, group.group().value());
            statement.setBytes(
                    2,
                    checksummed(GROUP_PREFIX + group.group().value(), RecordCodec.encode(group)));
            statement.execute();
        }
    }

    private void put(Connection connection, Configuration configuration) throws SQLException {
        put(connection, CONFIGURATION, RecordCodec.encode(configuration));
    }

    private void put(Connection connection, KeyValues keyValues) throws SQLException {
        put(connection, KEY_VALUES, RecordCodec.encode(keyValues));
    }

    private void put(Connection connection, VoterSet voters) throws SQLException {
        put(connection, VOTER_SET, RecordCodec.encode(voters));
    }

    private void put(Connection connection, Elections elections) throws SQLException {
        put(connection, ELECTION, RecordCodec.encode(elections));
    }

    private void put(Connection connection, Topology topology) throws SQLException {
        put(connection, TOPOLOGY, TopologyCodec.encode(topology));
        try (PreparedStatement statement =
                connection.prepareStatement("DELETE FROM broker_group WHERE name = ?")) {
            for (GroupName deleted : topology.deletedGroups()) {
                statement.setString(1, deleted.value());
                checksums.remove(GROUP_PREFIX + deleted.value());
                statement.execute();
            }
        }
    }

    /** Stores a record as the only row of a table. */
    private void put(Connection connection, String table, ByteBuffer record) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("DELETE FROM " + table);
        }
        try (PreparedStatement statement =
                connection.prepareStatement("INSERT INTO " + table + " VALUES (?)")) {
            statement.setBytes(1, checksummed(table, record));
            statement.execute();
        }
    }

    private byte[] checksummed(String row, ByteBuffer record) {
        byte[] bytes = new byte[record.remaining()];
        record.get(bytes);
        checksums.put(row, bytes);
        return bytes;
    }

    private void setIndex(Connection connection, long index) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("DELETE FROM applied");
            statement.execute(
                    "INSERT INTO applied VALUES ("
                            + ~checksums.total(index)
                            + "), ("
                            + index
                            + ")");
        }
    }

    /** Returns, for each group, the last version at which this voter agreed to an election. */
    Map<GroupName, Long> agreed() {
        return new TreeMap<>(agreed);
    }

    private void readAgreements() throws SQLException {
        try (Statement statement = agreements.createStatement();
                ResultSet rows = statement.executeQuery("SELECT name, version FROM agreement")) {
            while (rows.next()) {
                agreed.put(new GroupName(rows.getString(1)), rows.getLong(2));
            }
        }
    }

    private void putAgreementChecksum(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("DELETE FROM agreement_checksum");
            statement.execute(
                    "INSERT INTO agreement_checksum VALUES ("
                            + RowChecksums.checksum(0, agreed)
                            + ")");
        }
    }

    /** Stores this voter's agreements to elections, and fsyncs them before returning. */
    void storeAgreements(Map<GroupName, Long> newlyAgreed) {
        transaction(
                agreements,
                connection -> {
                    try (PreparedStatement statement =
                            connection.prepareStatement(
                                    "MERGE INTO agreement (name, version) KEY (name)"
                                            + " VALUES (?, ?)")) {
                        for (Map.Entry<GroupName, Long> entry : newlyAgreed.entrySet()) {
                            statement.setString(1, entry.getKey().value());
                            statement.setLong(2, entry.getValue());
                            statement.execute();
                        }
                    }
                    agreed.putAll(newlyAgreed);
                    putAgreementChecksum(connection);
                });
        fsync(agreements);
    }

    private static void fsync(Connection connection) {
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
                work.run(connection);
                connection.commit();
            } finally {
                // This discards uncommitted changes after a failure, and has no effect after a
                // commit.
                connection.rollback();
            }
        } catch (SQLException e) {
            throw failed("cannot be written", e);
        }
    }

    private static WaystationException failed(String problem, SQLException cause) {
        return new WaystationException(
                Category.FATAL,
                "The controller's database " + problem + ": " + cause.getMessage(),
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
