package io.waystation.management.state;

import io.waystation.controller.ChangeKeyValues;
import io.waystation.controller.KeyValues;
import io.waystation.controller.Verdict;
import io.waystation.controller.admin.MetadataListener;
import io.waystation.controller.admin.MetadataSource.Subscription;
import io.waystation.controller.compat.SharedLimits;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.FeatureLevel;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * This node's cache of the key-value store that all consoles share: accounts and settings. Changes
 * go to the authoritative copy in the controller. Reads use the cache, so they work while the
 * controller has no leader. On a standalone node the cache is the only copy. Thread-safe.
 *
 * <p>A change is fsynced to a {@link KeyValueFile} before it takes effect, and is then also written
 * to the H2 database. The previous release reads and writes only H2, so either copy can be the
 * newer one. At startup, the copy with the higher revision is used.
 *
 * <p>Callers read and write plaintext. The {@link SecretEntries} are encrypted before they reach
 * the controller or a file.
 */
public final class KeyValueCache implements AutoCloseable {

    public static final List<String> SCHEMA =
            List.of(
                    "create table if not exists key_value"
                            + " (name varchar(100) primary key, text varchar(1000) not null)",
                    "create table if not exists key_value_revision (revision bigint not null)");

    private static final Logger LOG = LoggerFactory.getLogger(KeyValueCache.class);
    private static final String FILE = "key-values";
    private static final int ATTEMPTS_MAX = 50;

    private final H2Database database;
    private final KeyValueFile file;
    private final Optional<Source> source;
    private final SecureRandom random = new SecureRandom();
    private final Optional<Subscription> subscription;
    private final SecretCipher cipher;
    private final SecretCipher.Reader reader;
    private volatile SecretView view = SecretView.EMPTY;

    /** The entries as they are stored, with their secrets encrypted. */
    private volatile KeyValues current;

    private volatile ClusterFeatures features = ClusterFeatures.latest();

    /** What the database holds, or null if that is unknown. Guarded by this. */
    private @Nullable KeyValues inRows;

    private Consumer<KeyValues> follower = _ -> {};
    private volatile Consumer<Set<String>> onChange = _ -> {};

    /**
     * Whether this node is importing its cached values into the cluster, because the controller's
     * store was still empty in the latest snapshot.
     */
    private volatile boolean isImporting;

    private volatile boolean isColumnWide;

    /**
     * The authoritative key-value store, which the controller holds. Calls block, and throw a
     * {@link ManagementException} (FAILED) while the controller has no leader.
     */
    public interface Source {
        /**
         * Subscribes a listener to the controller's state, which contains the key-value store. Does
         * not block.
         */
        Subscription subscribe(MetadataListener listener);

        /**
         * Applies the changes if the store is still at {@code seenRevision}, and returns false
         * otherwise.
         */
        boolean change(long seenRevision, Map<String, String> changes);
    }

    /** Loads a cache that encrypts nothing. */
    public KeyValueCache(H2Database database, Optional<Source> source) {
        this(database, source, SecretCipher.disabled());
    }

    /**
     * Loads the cache, which then follows the cluster's store until it is closed.
     *
     * @param database a database with the {@link #SCHEMA}
     * @param source the cluster's store; empty on a standalone node
     */
    public KeyValueCache(H2Database database, Optional<Source> source, SecretCipher cipher) {
        this.cipher = cipher;
        reader = cipher.reader(this::publish);
        this.database = database;
        this.source = source;
        file = new KeyValueFile(database.directory().resolve(FILE));
        current = load();
        publish();
        subscription =
                source.map(
                        cluster ->
                                cluster.subscribe(
                                        snapshot -> apply(snapshot.keyValues(), cluster)));
    }

    /** Limits local changes to what the cluster's feature level allows. */
    public void useLimitsOf(ClusterFeatures features) {
        this.features = features;
    }

    /**
     * Adds a listener that {@link #change} calls with the changed keys before it returns. It runs
     * without a lock of this cache, and its exception fails the call but does not undo the change.
     */
    public synchronized void onChange(Consumer<Set<String>> listener) {
        onChange = onChange.andThen(listener);
    }

    /**
     * Sets the listener that receives the current values and each later version. It must not change
     * them.
     */
    public synchronized void follow(Consumer<KeyValues> listener) {
        follower = listener;
        listener.accept(current());
    }

    /** Returns the entries. The secret ones are absent while this node lacks their key. */
    public KeyValues current() {
        return view.plain();
    }

    /** Returns the entries in both their stored and their decrypted form. */
    public SecretView view() {
        return view;
    }

    private synchronized void publish() {
        view = reader.open(current);
        follower.accept(view.plain());
    }

    /**
     * Keeps the encrypted entries of a version in a file of its own, before secrets are deleted.
     *
     * @throws ManagementException FAILED if it cannot be written
     */
    public void keepCopy(SecretView version) {
        Path copy = file.path().resolveSibling("discarded-secrets-" + version.stored().revision());
        ValueFile.write(copy, version.encrypted());
    }

    /** Returns whether the cache in a directory still holds secrets in plaintext. */
    public static boolean hasPlaintextSecrets(Path directory) {
        try {
            return new KeyValueFile(directory.resolve(FILE))
                    .read()
                    .filter(stored -> SecretCipher.countPlaintext(stored) > 0)
                    .isPresent();
        } catch (IOException e) {
            return true;
        }
    }

    /**
     * Reloads the cache from the controller.
     *
     * @throws ManagementException FAILED if the controller has no leader
     */
    public void refresh() {
        subscription.ifPresent(Subscription::refresh);
        if (isImporting) {
            subscription.ifPresent(Subscription::refresh);
        }
        if (isImporting) {
            throw new ManagementException(
                    Reason.FAILED,
                    "The cluster has not imported this node's accounts yet; try again");
        }
    }

    private void apply(KeyValues shared, Source cluster) {
        boolean wasImporting = isImporting;
        synchronized (this) {
            // Check the snapshot and store it under the same lock, so that an empty snapshot never
            // overwrites a concurrent local change.
            isImporting = shared.revision() == 0 && current.revision() > 0;
            if (!isImporting) {
                install(shared);
                return;
            }
        }
        if (!wasImporting) {
            LOG.info("Importing this node's accounts and settings into the cluster");
        }
        boolean unused = cluster.change(0, current.values());
    }

    /** Reloads the cache from the controller, and keeps the cached values if that fails. */
    public void refreshIfPossible() {
        try {
            refresh();
        } catch (ManagementException e) {
            LOG.debug("Failed to refresh the accounts; using the cached copy: {}", e.getMessage());
        }
    }

    /**
     * Changes values for all consoles, with optimistic concurrency control.
     *
     * @param work computes the changes from the current values, or returns an empty map for none;
     *     called again after a concurrent change
     * @throws ManagementException FAILED if the controller has no leader
     */
    public void change(Function<KeyValues, Map<String, String>> work) {
        change(encrypting(work, source.isPresent()), onChange);
    }

    /** Like {@link #change}, for values that are already in their stored form. */
    public void changeStored(Function<SecretView, Map<String, String>> work) {
        change(work, onChange);
    }

    private Function<SecretView, Map<String, String>> encrypting(
            Function<KeyValues, Map<String, String>> work, boolean isShared) {
        return seen -> cipher.encrypt(seen, work.apply(seen.plain()), FeatureLevel.V3, isShared);
    }

    private void change(
            Function<SecretView, Map<String, String>> work, Consumer<Set<String>> listener) {
        for (int i = 0; i < ATTEMPTS_MAX; i++) {
            refresh();
            SecretView latest = view;
            KeyValues seen = latest.stored();
            Map<String, String> changes = work.apply(latest);
            if (changes.isEmpty()) {
                return;
            }
            if (source.isEmpty()) {
                if (changeLocally(seen.revision(), changes)) {
                    listener.accept(changes.keySet());
                    return;
                }
            } else if (source.get().change(seen.revision(), changes)) {
                refresh();
                listener.accept(changes.keySet());
                return;
            }
        }
        throw new ManagementException(Reason.FAILED, "Too many concurrent changes; try again");
    }

    /**
     * Changes values for all consoles. If the controller has no leader, the change is applied only
     * to this node's cache, and lasts until a leader is available again.
     */
    public void changeWithLocalFallback(Function<KeyValues, Map<String, String>> work) {
        try {
            change(encrypting(work, source.isPresent()), _ -> {});
        } catch (ManagementException e) {
            if (e.reason() != Reason.FAILED) {
                throw e;
            }
            overlay(work);
        }
    }

    /**
     * Restores lost values, in their stored form, to this node's cache. In a cluster, this has a
     * lasting effect only if the controller's store is empty.
     */
    public synchronized void restoreLocally(Map<String, String> values) {
        if (source.isEmpty() || current.revision() == 0) {
            boolean unused = changeLocally(current.revision(), values);
        }
    }

    /** Changes only this node's cache. In a cluster, it lasts until the controller has values. */
    public synchronized void overlay(Function<KeyValues, Map<String, String>> work) {
        Map<String, String> changes = encrypting(work, false).apply(view);
        boolean unused = changes.isEmpty() || changeLocally(current.revision(), changes);
    }

    private synchronized boolean changeLocally(long seenRevision, Map<String, String> changes) {
        if (seenRevision != current.revision()) {
            return false;
        }
        ChangeKeyValues command = current.command(random.nextLong(), changes, features);
        String exceeded = current.exceededLimit(command);
        if (!exceeded.isEmpty()) {
            throw new ManagementException(Reason.INVALID, exceeded);
        }
        KeyValues.Result result = current.apply(command);
        install(result.keyValues());
        return result.verdict() == Verdict.CONFIRMED;
    }

    /** Persists a new version of the key-value store, and then makes it visible to readers. */
    private synchronized void install(KeyValues next) {
        if (next.equals(current)) {
            return;
        }
        if (next.values().containsKey(SecretEntries.KEY_ID)
                && SecretCipher.countPlaintext(current) > 0) {
            database.eraseOldRowsOnClose();
        }
        writeFile(next);
        current = next;
        view = reader.open(next);
        writeRows(next);
        follower.accept(view.plain());
    }

    private void writeFile(KeyValues next) {
        try {
            file.write(next);
        } catch (IOException e) {
            throw new ManagementException(
                    Reason.FAILED, "Cannot write " + file.path() + ": " + e, e);
        }
    }

    /**
     * Writes the key-value entries to the H2 database as a second copy. They are already durable in
     * the key-value file, so a failure is only logged.
     */
    private void writeRows(KeyValues next) {
        KeyValues before = inRows;
        inRows = null;
        try {
            widenColumn(next);
            database.transaction(connection -> write(connection, before, next));
            database.fsync();
            inRows = next;
        } catch (ManagementException e) {
            LOG.error("Failed to update the second copy of users and settings: {}", e.getMessage());
        }
    }

    /** Writes the rows that have changed, or all rows if {@code before} is null. */
    private static void write(Connection connection, @Nullable KeyValues before, KeyValues next)
            throws SQLException {
        try (PreparedStatement forget =
                        H2Database.prepare(connection, "delete from key_value_revision");
                PreparedStatement clear = H2Database.prepare(connection, "delete from key_value");
                PreparedStatement count =
                        H2Database.prepare(
                                connection,
                                "insert into key_value_revision values (?)",
                                next.revision());
                PreparedStatement remove =
                        H2Database.prepare(connection, "delete from key_value where name = ?");
                PreparedStatement add =
                        H2Database.prepare(connection, "insert into key_value values (?, ?)")) {
            forget.executeUpdate();
            count.executeUpdate();
            if (before == null) {
                clear.executeUpdate();
            }
            Map<String, String> changes =
                    before == null ? next.values() : next.changesSince(before);
            for (Map.Entry<String, String> value : changes.entrySet()) {
                remove.setString(1, value.getKey());
                remove.executeUpdate();
                if (!value.getValue().isEmpty()) {
                    add.setString(1, value.getKey());
                    add.setString(2, value.getValue());
                    add.executeUpdate();
                }
            }
        }
    }

    /** Makes room for long encrypted values. The schema stays as it is until there is one. */
    private void widenColumn(KeyValues next) {
        if (isColumnWide
                || next.values().values().stream()
                        .allMatch(value -> value.length() <= SharedLimits.VALUE_CHARS_MAX)) {
            return;
        }
        try {
            boolean unused =
                    database.update(
                            "alter table key_value alter column text set data type varchar("
                                    + SharedLimits.ENCRYPTED_CHARS_MAX
                                    + ")");
            isColumnWide = true;
        } catch (SQLException e) {
            throw H2Database.failed(e);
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
                // Raise an alarm only if the H2 copy is missing or damaged. An older revision in H2
                // is normal after a crash between writing the file and writing H2.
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
            // Only log the failure, because a full disk must not prevent the node from starting.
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

    @Override
    public void close() {
        subscription.ifPresent(Subscription::close);
        reader.close();
    }
}
