package io.waystation.controller.schema;

import io.waystation.internal.cluster.FormatVersion;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/**
 * The schema of an H2 database as a sequence of migrations. Immutable.
 *
 * <p>The table {@code schema_version} has one row per applied migration. H2 commits each DDL
 * statement separately, and an interrupted migration is repeated, so statements must be idempotent
 * ({@code IF NOT EXISTS}). Databases of the first release have no such table, so all migrations are
 * simply run on them again.
 *
 * <p>Migrations run before an upgrade is finalized, so the previous release must still work on
 * their result. A release that makes an incompatible change after finalization records a higher
 * {@code min_reader}, and older releases then refuse the database.
 *
 * @param name the database name, for error messages
 * @param migrations the statements of versions 1, 2 and so on; never change a released migration
 */
public record Schema(String name, List<List<String>> migrations) {

    public Schema {
        migrations = migrations.stream().<List<String>>map(List::copyOf).toList();
    }

    /** Returns a schema at version 1. */
    public static Schema of(String name, List<String> statements) {
        return new Schema(name, List.of(statements));
    }

    /**
     * Applies the migrations that the database lacks.
     *
     * @throws SQLException if a statement fails, or the database requires a newer release
     */
    public void migrate(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(
                    "CREATE TABLE IF NOT EXISTS schema_version (version INT PRIMARY KEY, min_reader"
                            + " INT NOT NULL)");
            for (int next = storedVersion(statement) + 1; next <= migrations.size(); next++) {
                for (String sql : migrations.get(next - 1)) {
                    statement.execute(sql);
                }
                statement.execute("INSERT INTO schema_version VALUES (" + next + ", 1)");
            }
        }
    }

    private int storedVersion(Statement statement) throws SQLException {
        try (ResultSet row =
                statement.executeQuery(
                        "SELECT MAX(version), MAX(min_reader) FROM schema_version")) {
            row.next();
            FormatVersion.rejectNewer(
                    Category.FATAL,
                    "The database '" + name + "'",
                    row.getInt(2),
                    migrations.size());
            return row.getInt(1);
        } catch (WaystationException e) {
            throw new SQLException(e.getMessage(), e);
        }
    }
}
