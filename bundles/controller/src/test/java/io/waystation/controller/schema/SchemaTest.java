package io.waystation.controller.schema;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

final class SchemaTest {

    private static final List<String> FIRST = List.of("CREATE TABLE IF NOT EXISTS item (id INT)");
    private static final String ADD_SIZE = "ALTER TABLE item ADD IF NOT EXISTS size INT DEFAULT 7";
    private static final Schema V1 = Schema.of("test", FIRST);
    private static final Schema V2 =
            new Schema("test", List.of(FIRST, List.of(ADD_SIZE, "UPDATE item SET size = 8")));

    @AutoClose private final Connection connection;

    SchemaTest() throws SQLException {
        JdbcDataSource source = new JdbcDataSource();
        source.setURL("jdbc:h2:mem:");
        connection = source.getConnection();
        execute("CREATE TABLE item (id INT); INSERT INTO item VALUES (1)");
    }

    @Test
    void migratesAnUnversionedDatabaseOnceEvenAcrossADowngrade() throws SQLException {
        V2.migrate(connection);
        assertEquals(8, size());
        execute("UPDATE item SET size = 9");
        V1.migrate(connection);
        V2.migrate(connection);
        assertEquals(9, size());
    }

    @Test
    void repeatsAnInterruptedMigration() throws SQLException {
        Schema failing = new Schema("test", List.of(FIRST, List.of(ADD_SIZE, "FAIL")));
        assertThrows(SQLException.class, () -> failing.migrate(connection));
        V2.migrate(connection);
        assertEquals(8, size());
    }

    @Test
    void reportsAnIncompatibleDatabaseAsNewer() throws SQLException {
        V2.migrate(connection);
        execute("INSERT INTO schema_version VALUES (3, 3)");
        String message = assertThrows(SQLException.class, () -> V2.migrate(connection)).toString();
        assertTrue(message.contains("newer release"), message);
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private int size() throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT size FROM item")) {
            row.next();
            return row.getInt(1);
        }
    }
}
