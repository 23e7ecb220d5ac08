package io.waystation.management.state;

import io.waystation.controller.schema.DatabaseDamage;
import io.waystation.controller.schema.Schema;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.spi.alarm.NodeAlarmSource;
import io.waystation.spi.file.DurableFiles;

import org.h2.jdbcx.JdbcConnectionPool;
import org.h2.jdbcx.JdbcDataSource;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVStoreException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** A database of this node alone, in one file. Any thread. */
public final class H2Database implements AutoCloseable {

    private static final int DAMAGED_FILES_MAX = 10;
    private static final int CONNECTIONS_MAX = 4;

    private static final long LOCK_MS_MAX = TimeUnit.SECONDS.toMillis(60);

    private final Path folder;
    private final Path file;
    private final DamageAlarms alarms = new DamageAlarms();
    private final JdbcDataSource source;
    private final JdbcConnectionPool pool;
    private volatile boolean isClosed;

    /**
     * Reads one row.
     *
     * @param <T> what it is read as
     */
    public interface Reader<T> {
        T read(ResultSet row) throws SQLException;
    }

    /** Sees one row after the other. */
    public interface Visitor {
        void visit(ResultSet row) throws SQLException;
    }

    /** Several statements that belong together. */
    public interface Work {
        void in(Connection connection) throws SQLException;
    }

    private H2Database(Path folder, Path file, JdbcDataSource source, JdbcConnectionPool pool) {
        this.folder = folder;
        this.file = file;
        this.source = source;
        this.pool = pool;
    }

    /**
     * Opens the database, or makes it, in a folder that only the node's user can enter. A damaged
     * file is renamed and replaced by an empty database, so that it does not stop the node.
     *
     * @param writeDelayMs how long a commit may be in memory alone; 0: it is in the file when it
     *     returns
     * @param schema names the database file; its missing migrations are applied
     * @throws ManagementException FAILED when it cannot be read or another process has it
     */
    public static H2Database open(Path folder, Schema schema, long writeDelayMs) {
        makeFolder(folder);
        try {
            try {
                return openFile(folder, schema, writeDelayMs);
            } catch (SQLException e) {
                if (!DatabaseDamage.isCauseOf(e)) {
                    throw e;
                }
                Path kept = setAside(fileOf(folder, schema), e);
                H2Database empty = openFile(folder, schema, writeDelayMs);
                empty.alarms.raise(
                        empty.file,
                        "was damaged and is replaced by an empty database: its audit records or chart history are lost. The old file is kept as %s (%s)"
                                .formatted(kept.getFileName(), e.getMessage()));
                return empty;
            }
        } catch (SQLException e) {
            throw new ManagementException(
                    Reason.FAILED,
                    "The database in " + folder + " cannot be opened: " + e.getMessage(),
                    e);
        }
    }

    private static Path fileOf(Path folder, Schema schema) {
        return folder.resolve(schema.name() + ".mv.db");
    }

    private static Path setAside(Path file, SQLException damage) throws SQLException {
        Path kept =
                IntStream.rangeClosed(1, DAMAGED_FILES_MAX)
                        .mapToObj(n -> file.resolveSibling(file.getFileName() + ".damaged-" + n))
                        .filter(Files::notExists)
                        .findFirst()
                        .orElseThrow(() -> damage);
        try {
            DurableFiles.move(file, kept);
        } catch (IOException e) {
            damage.addSuppressed(e);
            throw damage;
        }
        return kept;
    }

    private static H2Database openFile(Path folder, Schema schema, long writeDelayMs)
            throws SQLException {
        // It outlives readers that are interrupted; another may have to wait for a slow disk; the
        // node closes it itself.
        JdbcDataSource source = new JdbcDataSource();
        source.setUser("sa");
        source.setURL(
                "jdbc:h2:retry:"
                        + folder.resolve(schema.name()).toAbsolutePath()
                        + ";WRITE_DELAY="
                        + writeDelayMs
                        + ";LOCK_TIMEOUT="
                        + LOCK_MS_MAX
                        + ";DB_CLOSE_ON_EXIT=FALSE;CACHE_SIZE=4096");
        JdbcConnectionPool pool = JdbcConnectionPool.create(source);
        pool.setMaxConnections(CONNECTIONS_MAX);
        try (Connection connection = pool.getConnection()) {
            schema.migrate(connection);
        } catch (SQLException e) {
            pool.dispose();
            throw e;
        }
        return new H2Database(folder, fileOf(folder, schema), source, pool);
    }

    Path folder() {
        return folder;
    }

    Path file() {
        return file;
    }

    DamageAlarms damage() {
        return alarms;
    }

    /** Returns the alarms about damage to this database and to the copies of its content. */
    public NodeAlarmSource alarms() {
        return alarms;
    }

    /** Writes all committed transactions to the device. */
    void fsync() {
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            statement.execute("checkpoint sync");
        } catch (SQLException e) {
            throw failed(e);
        }
    }

    private static void makeFolder(Path folder) {
        try {
            if (!Files.isDirectory(folder)) {
                Files.createDirectory(
                        folder,
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rwx------")));
                DurableFiles.fsync(folder.resolve(".."));
            }
        } catch (IOException e) {
            throw new ManagementException(Reason.FAILED, "Cannot create " + folder + ": " + e, e);
        }
    }

    public <T> List<T> query(String sql, Reader<T> reader, Object... values) {
        List<T> found = new ArrayList<>();
        each(sql, row -> found.add(reader.read(row)), values);
        return found;
    }

    /** For many rows, of which none is to be kept. */
    public void each(String sql, Visitor visitor, Object... values) {
        try (Connection connection = connect();
                PreparedStatement statement = prepare(connection, sql, values);
                ResultSet rows = statement.executeQuery()) {
            while (rows.next()) {
                visitor.visit(rows);
            }
        } catch (SQLException e) {
            throw failed(inspect(e));
        }
    }

    /**
     * @return whether it was exactly one row
     */
    public boolean update(String sql, Object... values) throws SQLException {
        try (Connection connection = connect();
                PreparedStatement statement = prepare(connection, sql, values)) {
            return statement.executeUpdate() == 1;
        }
    }

    /** All of it is done, or nothing. */
    public void transaction(Work work) {
        try (Connection connection = connect()) {
            connection.setAutoCommit(false);
            try {
                work.in(connection);
                connection.commit();
            } finally {
                connection.rollback();
                connection.setAutoCommit(true);
            }
        } catch (SQLException e) {
            throw failed(inspect(e));
        }
    }

    /** Raises an alarm if the failure shows that the file is damaged. */
    private SQLException inspect(SQLException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof MVStoreException store
                    && (store.getErrorCode() == DataUtils.ERROR_FILE_CORRUPT
                            || store.getErrorCode() == DataUtils.ERROR_CHUNK_NOT_FOUND)) {
                alarms.raise(file, "is damaged, and parts of it are unreadable");
            }
        }
        return failure;
    }

    /** Who has waited for a connection must not open the database again. */
    private Connection connect() throws SQLException {
        Connection connection = pool.getConnection();
        if (isClosed) {
            connection.close();
            throw new SQLException("it is closed");
        }
        return connection;
    }

    public static PreparedStatement prepare(Connection connection, String sql, Object... values)
            throws SQLException {
        PreparedStatement statement = connection.prepareStatement(sql);
        for (int i = 0; i < values.length; i++) {
            statement.setObject(i + 1, values[i]);
        }
        return statement;
    }

    public static ManagementException failed(SQLException e) {
        return new ManagementException(Reason.FAILED, "The node's database: " + e.getMessage(), e);
    }

    /**
     * What is under way ends with a failure. That may have all connections of the pool, and wait.
     */
    @Override
    public void close() {
        isClosed = true;
        try (Connection connection = source.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("shutdown");
        } catch (SQLException e) {
            throw failed(e);
        } finally {
            pool.dispose();
        }
    }
}
