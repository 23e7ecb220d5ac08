package io.waystation.management.core.conversion;

import io.waystation.controller.KeyValues;
import io.waystation.internal.file.DurableFiles;
import io.waystation.management.ManagementException;
import io.waystation.management.core.state.ChecksummedFile;
import io.waystation.management.core.state.DamageAlarms;
import io.waystation.management.core.state.H2Database;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Reads the two copies of the key-value store in {@code data/management} below feature level 4: a
 * file, and rows in H2. The oldest releases change only the rows, so either can be newer. Not
 * thread-safe.
 */
final class KeyValueCopies {

    private static final Logger LOG = LoggerFactory.getLogger(KeyValueCopies.class);

    private final Path directory;
    private final Path file;
    private final Supplier<H2Database> database;
    private final DamageAlarms alarms;

    /** Whether unreadable rows must stay as they are, because a later start may read them. */
    private boolean areRowsTheOnlyCopy;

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
            if (rows.revision() == verified.revision() && !rows.equals(verified)) {
                database.get().reportDamage("held damaged users or settings, which are repaired");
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

    boolean areRowsTheOnlyCopy() {
        return areRowsTheOnlyCopy;
    }

    /** Deletes both copies, once the image has their entries. */
    void delete() throws IOException {
        if (Files.exists(directory)) {
            deleteRows();
        }
        DurableFiles.delete(file);
    }

    /** Only logs a failure, because a damaged database must not prevent changes of the image. */
    private void deleteRows() {
        try {
            H2Database rows = database.get();
            // The rows can hold secrets in plaintext.
            rows.eraseOldRowsOnClose();
            boolean _ = rows.update("delete from key_value_revision");
            boolean _ = rows.update("delete from key_value");
            rows.fsync();
        } catch (ManagementException | SQLException e) {
            LOG.error("Failed to delete the converted users and settings: {}", e.getMessage());
        }
    }
}
