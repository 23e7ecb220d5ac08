package io.waystation.management.core.state;

import io.waystation.controller.schema.DatabaseDamage;
import io.waystation.controller.schema.Schema;
import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.internal.file.DurableFiles;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.spi.text.Text;

import org.h2.jdbcx.JdbcConnectionPool;
import org.h2.jdbcx.JdbcDataSource;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVStoreException;

import java.io.IOException;
import java.nio.file.DirectoryStream;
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

/** An embedded H2 database that is local to this node and stored in one file. Thread-safe. */
public final class H2Database implements AutoCloseable {

    private static final int DAMAGED_FILES_MAX = 10;
    private static final int CONNECTIONS_MAX = 4;

    private static final long LOCK_MS_MAX = TimeUnit.SECONDS.toMillis(60);

    private final Path file;
    private final DamageAlarms alarms = new DamageAlarms();
    private final JdbcDataSource source;
    private final JdbcConnectionPool pool;
    private volatile boolean isClosed;

    /**
     * Maps one row to an object.
     *
     * @param <T> the type of the result
     */
    public interface Reader<T> {
        T read(ResultSet row) throws SQLException;
    }

    /** Receives the rows of a query one at a time. */
    public interface Visitor {
        void visit(ResultSet row) throws SQLException;
    }

    /** The statements of one transaction. */
    public interface Work {
        void run(Connection connection) throws SQLException;
    }

    private H2Database(Path file, JdbcDataSource source, JdbcConnectionPool pool) {

        this.file = file;
        this.source = source;
        this.pool = pool;
    }

    /**
     * Opens or creates the database in a directory that only the node's user can access. A damaged
     * file is renamed and replaced by an empty database, so that the node can still start. A new
     * database appears complete or not at all.
     *
     * @param schema provides the name of the database file and the migrations; pending migrations
     *     are applied
     * @param writeDelayMs the maximum delay before a commit is written to the file; with 0, it is
     *     written before the commit returns
     * @throws ManagementException FAILED if the file cannot be read or another process has locked
     *     it
     */
    public static H2Database open(Path directory, Schema schema, long writeDelayMs) {
        Path file = fileOf(directory, schema);
        try {
            if (Files.notExists(file) || Files.size(file) == 0) {
                install(stage(directory, schema), directory, schema);
            }
            try {
                return openFile(directory, schema, writeDelayMs);
            } catch (SQLException e) {
                if (!DatabaseDamage.isCauseOf(e)) {
                    throw e;
                }
                // On a full disk this fails, and the file stays where it is.
                Path staging = stage(directory, schema);
                Path kept = setAside(file, e);
                install(staging, directory, schema);
                H2Database empty = openFile(directory, schema, writeDelayMs);
                empty.alarms.raise(
                        empty.file,
                        "was damaged and is replaced by an empty database: its audit records or chart history are lost. The old file is kept as %s (%s)"
                                .formatted(kept.getFileName(), e.getMessage()));
                return empty;
            }
        } catch (IOException e) {
            throw Reason.FAILED
                    .because("FILE_NOT_CREATED", "Cannot create {0}: {1}", file, e)
                    .causedBy(e);
        } catch (SQLException e) {
            throw Reason.FAILED
                    .because(
                            "DATABASE_NOT_OPENED",
                            "The database in {0} cannot be opened: {1}",
                            directory,
                            Text.of(e))
                    .causedBy(e);
        }
    }

    private static Path fileOf(Path directory, Schema schema) {
        return directory.resolve(schema.name() + ".mv.db");
    }

    /**
     * Creates an empty database in a temporary directory, which it returns. If H2 created it in
     * place, a full disk or a kill would leave a file that looks lost or damaged.
     */
    private static Path stage(Path directory, Schema schema) throws IOException, SQLException {
        Path staging =
                DurableFiles.temporary(
                        Files.exists(directory) ? directory.resolve(schema.name()) : directory);
        deleteStaging(staging);
        Files.createDirectory(
                staging,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        openFile(staging, schema, 0).close();
        DurableFiles.fsync(fileOf(staging, schema));
        DurableFiles.fsync(staging);
        return staging;
    }

    /** Moves a staged database into place. A new directory appears together with its database. */
    private static void install(Path staging, Path directory, Schema schema) throws IOException {
        if (Files.exists(directory)) {
            DurableFiles.move(fileOf(staging, schema), fileOf(directory, schema));
            deleteStaging(staging);
        } else {
            DurableFiles.move(staging, directory);
        }
    }

    private static void deleteStaging(Path staging) throws IOException {
        if (Files.exists(staging)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(staging)) {
                for (Path file : files) {
                    Files.delete(file);
                }
            }
            Files.delete(staging);
        }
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

    private static H2Database openFile(Path directory, Schema schema, long writeDelayMs)
            throws SQLException {
        // The "retry:" prefix keeps the file usable after a reader is interrupted. The long lock
        // timeout allows for a slow disk, and H2's shutdown hook is off because the node closes the
        // database.
        JdbcDataSource source = new JdbcDataSource();
        source.setUser("sa");
        source.setURL(
                "jdbc:h2:retry:"
                        + directory.resolve(schema.name()).toAbsolutePath()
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
        return new H2Database(fileOf(directory, schema), source, pool);
    }

    /** Raises the alarm about this database's file, unless an earlier finding has. */
    public void reportDamage(String what) {
        if (!alarms.isRaised(file)) {
            alarms.raise(file, what);
        }
    }

    /** Returns the alarms about damage to the database file. */
    public NodeAlarmSource alarms() {
        return alarms;
    }

    /**
     * Makes the next clean shutdown rewrite the file, which otherwise keeps the bytes of replaced
     * rows. The request survives a crash.
     */
    public void eraseOldRowsOnClose() {
        if (Files.notExists(eraseMarker())) {
            SecretFile.write(eraseMarker(), "");
        }
    }

    private Path eraseMarker() {
        return file.resolveSibling(file.getFileName() + ".compact");
    }

    /** Fsyncs all committed transactions to disk. */
    public void fsync() {
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            statement.execute("checkpoint sync");
        } catch (SQLException e) {
            throw failed(e);
        }
    }

    public <T> List<T> query(String sql, Reader<T> reader, Object... values) {
        List<T> found = new ArrayList<>();
        each(sql, row -> found.add(reader.read(row)), values);
        return found;
    }

    /** Streams a query's rows to a visitor, without collecting them in memory. */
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

    /** Executes an update, and returns whether it affected exactly one row. */
    public boolean update(String sql, Object... values) throws SQLException {
        try (Connection connection = connect();
                PreparedStatement statement = prepare(connection, sql, values)) {
            return statement.executeUpdate() == 1;
        }
    }

    /** Runs the work in one transaction, which is rolled back on failure. */
    public void transaction(Work work) {
        try (Connection connection = connect()) {
            connection.setAutoCommit(false);
            try {
                work.run(connection);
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

    /**
     * Takes a connection from the pool. The closed flag is checked afterwards, so that a caller
     * that waited for a connection does not reopen the database.
     */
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
        return Reason.FAILED
                .because("DATABASE_FAILED", "The node's database: {0}", Text.of(e))
                .causedBy(e);
    }

    /**
     * Closes the database and fails the operations in flight. It uses a separate connection,
     * because blocked operations may hold all pooled ones.
     */
    @Override
    public void close() {
        isClosed = true;
        try (Connection connection = source.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(Files.exists(eraseMarker()) ? "shutdown compact" : "shutdown");
            if (Files.exists(eraseMarker())) {
                DurableFiles.fsync(file);
                DurableFiles.delete(eraseMarker());
            }
        } catch (SQLException e) {
            throw failed(e);
        } catch (IOException e) {
            throw Reason.FAILED
                    .because("DATABASE_NOT_REWRITTEN", "Cannot rewrite {0}: {1}", file, e)
                    .causedBy(e);
        } finally {
            pool.dispose();
        }
    }
}
