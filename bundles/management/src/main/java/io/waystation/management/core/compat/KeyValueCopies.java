package io.waystation.management.core.compat;

import io.waystation.controller.KeyValues;
import io.waystation.controller.compat.SharedLimits;
import io.waystation.internal.file.DurableFiles;
import io.waystation.management.ManagementException;
import io.waystation.management.core.state.ChecksummedFile;
import io.waystation.management.core.state.DamageAlarms;
import io.waystation.management.core.state.H2Database;
import io.waystation.management.core.state.SecretCipher;
import io.waystation.management.core.state.SecretEntries;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The two copies of the key-value store in {@code data/management} below feature level 4: a file,
 * and rows in H2. The oldest releases change only the rows, so either can be newer. Not
 * thread-safe.
 */
final class KeyValueCopies {

    private static final Logger LOG = LoggerFactory.getLogger(KeyValueCopies.class);

    private final Path directory;
    private final Path file;
    private final Supplier<H2Database> database;
    private final DamageAlarms alarms;

    /** What the database holds, or null if that is unknown. */
    private @Nullable KeyValues inRows;

    /** Whether unreadable rows must stay as they are, because a later start may read them. */
    private boolean areRowsTheOnlyCopy;

    private boolean isColumnWide;

    KeyValueCopies(Path data, Supplier<H2Database> database, DamageAlarms alarms) {
        directory = data.resolve("management");
        file = directory.resolve("key-values");
        this.database = database;
        this.alarms = alarms;
    }

    boolean hasFile() {
        return Files.exists(file);
    }

    /** Returns the newer of the readable copies. */
    KeyValues read() {
        if (Files.notExists(directory)) {
            return KeyValues.EMPTY;
        }
        KeyValues verified = readFile();
        try {
            KeyValues rows = readRows();
            inRows = rows;
            if (rows.revision() == verified.revision() && !rows.equals(verified)) {
                database.get().reportDamage("held damaged users or settings, which are repaired");
                inRows = null;
            }
            return rows.revision() > verified.revision() ? rows : verified;
        } catch (ManagementException e) {
            alarms.raise(
                    directory.resolve("management.mv.db"),
                    "cannot be read (" + e.getMessage() + ")");
            areRowsTheOnlyCopy = verified.revision() == 0;
            return verified;
        }
    }

    private KeyValues readFile() {
        if (Files.notExists(file)) {
            return KeyValues.EMPTY;
        }
        try {
            DataInputStream in = ChecksummedFile.read(file);
            long revision = in.readLong();
            Map<String, String> values = new TreeMap<>();
            for (int left = in.readInt(); left > 0; left--) {
                values.put(in.readUTF(), in.readUTF());
            }
            return new KeyValues(revision, values, List.of());
        } catch (IOException e) {
            alarms.raise(
                    file,
                    "cannot be read (%s), so users and settings come from the database or the controller. If accounts are missing, run 'waystation setup' or restore a backup with --settings"
                            .formatted(e.getMessage()));
            return KeyValues.EMPTY;
        }
    }

    private KeyValues readRows() {
        Map<String, String> values = new TreeMap<>();
        database.get()
                .each(
                        "select * from key_value",
                        row -> {
                            String _ = values.put(row.getString("name"), row.getString("text"));
                        });
        List<Long> revision =
                database.get()
                        .query("select revision from key_value_revision", row -> row.getLong(1));
        return new KeyValues(revision.isEmpty() ? 0 : revision.getFirst(), values, List.of());
    }

    void write(KeyValues next) throws IOException {
        if (Files.notExists(directory)) {
            // Opening the database creates its private directory.
            inRows = readRows();
        }
        ChecksummedFile.write(
                file,
                out -> {
                    out.writeLong(next.revision());
                    out.writeInt(next.values().size());
                    for (Map.Entry<String, String> value : next.values().entrySet()) {
                        out.writeUTF(value.getKey());
                        out.writeUTF(value.getValue());
                    }
                });
        writeRows(next);
    }

    void delete() throws IOException {
        if (hasFile() || inRows != null) {
            writeRows(KeyValues.EMPTY);
        }
        DurableFiles.delete(file);
    }

    /** Only logs a failure, because a file already has the entries. */
    private void writeRows(KeyValues next) {
        KeyValues before = inRows;
        if (next.equals(before) || areRowsTheOnlyCopy) {
            return;
        }
        inRows = null;
        try {
            H2Database rows = database.get();
            boolean endsPlaintext =
                    next.revision() == 0 || next.values().containsKey(SecretEntries.KEY_ID);
            if (endsPlaintext && (before == null || SecretCipher.countPlaintext(before) > 0)) {
                rows.eraseOldRowsOnClose();
            }
            widenColumn(rows, next);
            rows.transaction(connection -> writeChanges(connection, before, next));
            rows.fsync();
            inRows = next;
        } catch (ManagementException | SQLException e) {
            LOG.error("Failed to update the second copy of users and settings: {}", e.getMessage());
        }
    }

    /** Writes the rows that have changed, or all rows if {@code before} is null. */
    private static void writeChanges(
            Connection connection, @Nullable KeyValues before, KeyValues next) throws SQLException {
        execute(connection, "delete from key_value_revision");
        execute(connection, "insert into key_value_revision values (?)", next.revision());
        if (before == null) {
            execute(connection, "delete from key_value");
        }
        Map<String, String> changes = before == null ? next.values() : next.changesSince(before);
        for (Map.Entry<String, String> change : changes.entrySet()) {
            execute(connection, "delete from key_value where name = ?", change.getKey());
            if (!change.getValue().isEmpty()) {
                execute(
                        connection,
                        "insert into key_value values (?, ?)",
                        change.getKey(),
                        change.getValue());
            }
        }
    }

    private static void execute(Connection connection, String sql, Object... values)
            throws SQLException {
        try (PreparedStatement statement = H2Database.prepare(connection, sql, values)) {
            statement.executeUpdate();
        }
    }

    /** Makes room for long encrypted values. The schema stays as it is until there is one. */
    private void widenColumn(H2Database rows, KeyValues next) throws SQLException {
        if (!isColumnWide
                && next.values().values().stream()
                        .anyMatch(value -> value.length() > SharedLimits.VALUE_CHARS_MAX)) {
            boolean _ =
                    rows.update(
                            "alter table key_value alter column text set data type varchar("
                                    + SharedLimits.ENCRYPTED_CHARS_MAX
                                    + ")");
            isColumnWide = true;
        }
    }
}
