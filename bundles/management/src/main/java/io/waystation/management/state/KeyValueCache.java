package io.waystation.management.state;

import io.waystation.controller.ChangeKeyValues;
import io.waystation.controller.KeyValues;
import io.waystation.controller.Verdict;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * This node's copy of what the consoles of its cluster share: accounts and settings. The controller
 * has the original, which alone is changed; the copy is what a node goes by, also while no voter
 * leads. A node that is alone has nothing but its copy. Any thread.
 *
 * <p>A change is fsynced before it takes effect, to a {@link KeyValueFile} and then to H2. The
 * previous release reads and writes only H2, so the higher revision applies at startup.
 */
public final class KeyValueCache {

    public static final List<String> SCHEMA =
            List.of(
                    "create table if not exists key_value"
                            + " (name varchar(100) primary key, text varchar(1000) not null)",
                    "create table if not exists key_value_revision (revision bigint not null)");

    private static final Logger LOG = LoggerFactory.getLogger(KeyValueCache.class);
    private static final int TRIES_MAX = 50;

    private final H2Database database;
    private final KeyValueFile file;
    private final Optional<Original> original;
    private final SecureRandom random = new SecureRandom();
    private final AtomicLong readings = new AtomicLong();
    private volatile KeyValues now;
    private volatile Consumer<Set<String>> onClusterChange = _ -> {};
    private long kept;

    /** What the controller has. Waits for its answers, which are FAILED while no voter leads. */
    public interface Original {
        KeyValues read();

        /** False when others came first. */
        boolean change(long seenRevision, Map<String, String> changes);
    }

    /**
     * @param database with the {@link #SCHEMA}
     * @param original of the cluster; empty on a node that is alone
     */
    public KeyValueCache(H2Database database, Optional<Original> original) {
        this.database = database;
        this.original = original;
        file = new KeyValueFile(database.folder().resolve("key-values"));
        now = load();
    }

    /** Sets what {@link #change} calls with the changed keys before it returns, in a cluster. */
    public void onClusterChange(Consumer<Set<String>> listener) {
        onClusterChange = listener;
    }

    public KeyValues now() {
        return now;
    }

    /**
     * Takes over what was changed elsewhere.
     *
     * @throws ManagementException FAILED while no voter leads
     */
    public void refresh() {
        original.ifPresent(
                cluster -> {
                    long reading = readings.incrementAndGet();
                    KeyValues read = cluster.read();
                    if (read.revision() == 0 && now.revision() > 0) {
                        LOG.info("Importing this node's accounts and settings into the cluster");
                        boolean unused = cluster.change(0, now.values());
                        read = cluster.read();
                    }
                    keep(reading, read);
                });
    }

    /** The same, where nothing is lost if it cannot be done. */
    public void refreshIfPossible() {
        try {
            refresh();
        } catch (ManagementException e) {
            LOG.debug("Failed to refresh the accounts; using the cached copy: {}", e.getMessage());
        }
    }

    /**
     * Changes something for all consoles.
     *
     * @param work says what is to be changed in what it is given, nothing if it is empty; called
     *     again when others came first
     * @throws ManagementException FAILED while no voter leads
     */
    public void change(Function<KeyValues, Map<String, String>> work) {
        change(work, onClusterChange);
    }

    private void change(
            Function<KeyValues, Map<String, String>> work, Consumer<Set<String>> listener) {
        for (int i = 0; i < TRIES_MAX; i++) {
            refresh();
            KeyValues seen = now;
            Map<String, String> changes = work.apply(seen);
            if (changes.isEmpty()) {
                return;
            }
            if (original.isEmpty()) {
                if (changeHere(seen.revision(), changes)) {
                    return;
                }
            } else if (original.get().change(seen.revision(), changes)) {
                refresh();
                listener.accept(changes.keySet());
                return;
            }
        }
        throw new ManagementException(Reason.FAILED, "Too many concurrent changes; try again");
    }

    /** The same; while no voter leads it is so on this node alone, until one does again. */
    public void changeAtLeastHere(Function<KeyValues, Map<String, String>> work) {
        try {
            change(work, _ -> {});
        } catch (ManagementException e) {
            if (e.reason() != Reason.FAILED) {
                throw e;
            }
            KeyValues seen = now;
            while (!changeHere(seen.revision(), work.apply(seen))) {
                seen = now;
            }
        }
    }

    /**
     * Puts back values that this copy has lost. In a cluster they last only if the controller has
     * no values at all.
     */
    public synchronized void restoreLocally(Map<String, String> values) {
        boolean unused = changeHere(now.revision(), values);
    }

    private synchronized boolean changeHere(long seenRevision, Map<String, String> changes) {
        KeyValues.Result result =
                now.apply(new ChangeKeyValues(random.nextLong(), seenRevision, changes));
        if (result.verdict() == Verdict.INVALID) {
            throw new ManagementException(Reason.INVALID, KeyValues.TOO_MUCH);
        }
        keep(readings.incrementAndGet(), result.keyValues());
        return result.verdict() == Verdict.CONFIRMED;
    }

    /** What was asked for earlier than what is here already is older than that. */
    private synchronized void keep(long reading, KeyValues next) {
        if (reading < kept || next.equals(now)) {
            return;
        }
        writeFile(next);
        kept = reading;
        now = next;
        writeRows(next);
    }

    private void writeFile(KeyValues next) {
        try {
            file.write(next);
        } catch (IOException e) {
            throw new ManagementException(
                    Reason.FAILED, "Cannot write " + file.path() + ": " + e, e);
        }
    }

    /** The change is already durable in the file, so a failure here does not undo it. */
    private void writeRows(KeyValues next) {
        try {
            database.transaction(connection -> write(connection, next));
            database.fsync();
        } catch (ManagementException e) {
            LOG.error("Failed to update the second copy of users and settings: {}", e.getMessage());
        }
    }

    private static void write(Connection connection, KeyValues next) throws SQLException {
        try (PreparedStatement forget =
                        H2Database.prepare(connection, "delete from key_value_revision");
                PreparedStatement clear = H2Database.prepare(connection, "delete from key_value");
                PreparedStatement count =
                        H2Database.prepare(
                                connection,
                                "insert into key_value_revision values (?)",
                                next.revision());
                PreparedStatement add =
                        H2Database.prepare(connection, "insert into key_value values (?, ?)")) {
            forget.executeUpdate();
            clear.executeUpdate();
            count.executeUpdate();
            for (Map.Entry<String, String> value : next.values().entrySet()) {
                add.setString(1, value.getKey());
                add.setString(2, value.getValue());
                add.executeUpdate();
            }
        }
    }

    private KeyValues load() {
        Optional<KeyValues> verified = readFile();
        KeyValues rows;
        try {
            rows = readRows();
        } catch (ManagementException e) {
            reportRows("cannot be read (" + e.getMessage() + ")");
            return verified.orElseThrow(() -> e);
        }
        if (verified.isPresent() && verified.get().revision() >= rows.revision()) {
            if (!verified.get().equals(rows)) {
                LOG.warn("Users and settings in H2 are damaged or old; using {}", file.path());
                // Older rows are normal after a crash between the two writes.
                if (rows.revision() == 0) {
                    reportRows("was missing or empty: this node's audit records are lost");
                } else if (rows.revision() == verified.get().revision()
                        && !rows.values().equals(verified.get().values())) {
                    reportRows("held damaged users or settings, which are repaired");
                }
                writeRows(verified.get());
            }
            return verified.get();
        }
        try {
            if (rows.revision() > 0) {
                writeFile(rows);
            }
        } catch (ManagementException e) {
            // A full disk must not prevent the start.
            LOG.warn("{}", e.getMessage());
        }
        return rows;
    }

    private void reportRows(String what) {
        if (!database.damage().isRaised(database.file())) {
            database.damage().raise(database.file(), what);
        }
    }

    private Optional<KeyValues> readFile() {
        try {
            return file.read();
        } catch (IOException e) {
            database.damage()
                    .raise(
                            file.path(),
                            "cannot be read (%s), so users and settings come from the database or the controller. If accounts are missing, run 'waystation setup' or restore a backup with --settings"
                                    .formatted(e.getMessage()));
            return Optional.empty();
        }
    }

    private KeyValues readRows() {
        Map<String, String> values = new TreeMap<>();
        database.each(
                "select * from key_value",
                row -> {
                    String unused = values.put(row.getString("name"), row.getString("text"));
                });
        long revision =
                database
                        .query("select revision from key_value_revision", row -> row.getLong(1))
                        .stream()
                        .findFirst()
                        .orElse(0L);
        return new KeyValues(revision, values, List.of());
    }
}
