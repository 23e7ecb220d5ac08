package io.waystation.broker.jms.store;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.jms.JmsLog;
import io.waystation.broker.jms.store.PendingChanges.Change;
import io.waystation.internal.store.StateChanges;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.function.Consumer;

/**
 * The JMS rows as the master sees them: the committed state table overlaid with its own uncommitted
 * changes. Changes between two flushes become one log entry and take effect atomically.
 *
 * <p>If any entry fails to commit, this object is closed and writes nothing more. Its owner then
 * discards everything derived from it and reloads the committed state; nothing is ever undone.
 */
public final class Rows implements RowSource {
    private static final int CHECKPOINT_BYTES = 256 << 10;
    private static final int PAGE_ROWS = 4096;
    private static final int UNCOMMITTED_ROWS_MAX = 50_000;
    private static final int ID_BLOCK = 1024;
    private static final int IDS_PER_MS = 4096;
    private static final long ID_SKIP_MAX = 1L << 44;

    private final JmsLog log;
    private final CommittedRows committed;
    private final Consumer<Refusal> onFailure;
    private final PendingChanges pending = new PendingChanges();
    private final List<Runnable> flushActions = new ArrayList<>();
    private final List<Runnable> commitActions = new ArrayList<>();
    private int unflushedBytes;
    private final long plausibleIdMax;
    private long lastId;
    private long idLimit;
    private boolean isOpen = true;

    /**
     * Creates a view of the stored JMS rows. All earlier JMS log entries must have been committed
     * or discarded.
     *
     * @param onFailure called at most once, when a log entry is refused or its outcome is unknown
     */
    public Rows(JmsLog log, long nowMs, Consumer<Refusal> onFailure) {
        this.log = log;
        this.committed = new CommittedRows(log);
        this.onFailure = onFailure;
        Row limit = get(Table.ID_LIMIT.key());
        // Clients may hold ids that were issued in a lost part of the log, and new ids must be
        // higher than those. Adding the log position ensures this after an unclean election. Adding
        // the wall-clock time ensures it after a restore.
        lastId =
                Math.max(
                        log.appliedPosition() + nowMs * IDS_PER_MS,
                        limit == null ? 0 : limit.number());
        plausibleIdMax = lastId + ID_SKIP_MAX;
    }

    /** Returns a new id that is greater than every id that any master has issued. */
    public long nextId() {
        if (lastId >= idLimit) {
            idLimit = lastId + ID_BLOCK;
            put(Table.ID_LIMIT.key(), new RowWriter().number(idLimit));
        }
        return ++lastId;
    }

    /**
     * Ensures that future ids exceed an id that a client holds. Ignores implausibly high ids, which
     * no master could have issued.
     */
    public void skipIdsTo(long id) {
        if (id > lastId && id <= plausibleIdMax) {
            lastId = id;
        }
    }

    CommittedRows committed() {
        return committed;
    }

    public @Nullable Row get(byte[] key) {
        Change change = pending.get(key);
        byte[] value = change == null ? log.state().get(key) : change.value;
        return value == null ? null : new Row(key, value);
    }

    /** Returns the first {@code limit} rows whose key starts with the prefix, in key order. */
    public List<Row> first(byte[] prefix, int limit) {
        return scan(prefix, prefix, limit);
    }

    @Override
    public List<Row> scan(byte[] prefix, byte[] from, int limit) {
        NavigableMap<byte[], Change> changes = pending.ofTable(prefix);
        List<Row> found = new ArrayList<>();
        // Ask for more rows until enough of them are not hidden by an uncommitted change.
        byte[] start = from;
        for (int count = limit;
                found.size() < limit;
                count = Math.max(count, Math.min(8 * count, PAGE_ROWS))) {
            List<Row> page = committed.scan(prefix, start, count);
            page.stream().filter(row -> !changes.containsKey(row.key())).forEach(found::add);
            if (page.size() < count) {
                break;
            }
            start = successor(page.getLast().key());
        }
        collect(changes.tailMap(from).values(), prefix, limit, found);
        found.sort((left, right) -> Arrays.compareUnsigned(left.key(), right.key()));
        return found.size() > limit ? found.subList(0, limit) : found;
    }

    /**
     * Visits all rows whose key starts with the prefix, in key order. The visitor may change rows.
     */
    public void forEach(byte[] prefix, Consumer<Row> visitor) {
        List<Row> page = first(prefix, PAGE_ROWS);
        page.forEach(visitor);
        while (page.size() == PAGE_ROWS) {
            page = scan(prefix, successor(page.getLast().key()), PAGE_ROWS);
            page.forEach(visitor);
        }
    }

    public void put(byte[] key, RowWriter value) {
        change(key, value.toBytes(), false);
    }

    /**
     * Adds a row. The caller must ensure that the key does not exist yet. If the row is deleted
     * soon afterwards, the two changes cancel out and nothing is written to LMDB.
     */
    public void insert(byte[] key, RowWriter value) {
        change(key, value.toBytes(), true);
    }

    public void delete(byte[] key) {
        change(key, null, false);
    }

    /**
     * Runs an action at the start of the next flush. A total that changes with every message can
     * thus be written once, and still in the same log entry as those messages.
     */
    public void beforeFlush(Runnable action) {
        flushActions.add(action);
    }

    /**
     * Runs an action once all row changes made so far are committed. Actions run in the order of
     * registration, and are dropped if the commit fails.
     */
    public void afterCommit(Runnable action) {
        commitActions.add(action);
    }

    /**
     * Appends the accumulated row changes to the log if they exceed a size threshold. Call only
     * when the rows are consistent.
     */
    public void checkpoint() {
        if (unflushedBytes >= CHECKPOINT_BYTES) {
            flush();
        }
    }

    /** Appends the accumulated changes to the log. */
    public void flush() {
        if (pending.hasUnflushed() || !flushActions.isEmpty() || !commitActions.isEmpty()) {
            flush(null);
        }
    }

    /**
     * Appends the accumulated row changes to the log, atomically with the given messages that are
     * exported to a RocketMQ topic.
     */
    public void flush(JmsLog.@Nullable Export export) {
        if (!isOpen) {
            return;
        }
        flushActions.forEach(Runnable::run);
        flushActions.clear();
        List<Change> changes = pending.flush();
        List<Runnable> actions = List.copyOf(commitActions);

        unflushedBytes = 0;
        commitActions.clear();
        Completion completion =
                completion(() -> {
                    pending.committed(changes);
                    actions.forEach(Runnable::run);
                });
        if (changes.isEmpty() && export == null) {
            log.awaitCommit(completion);
        } else {
            log.appendChanges(toStateChanges(changes), export, this::isOpen, completion);
        }
    }

    /** Returns whether so many row changes are uncommitted that new work must wait for a commit. */
    public boolean isCongested() {
        return pending.size() >= UNCOMMITTED_ROWS_MAX;
    }

    public boolean isOpen() {
        return isOpen;
    }

    /** Stops writing to the log, and cancels the actions registered with {@link #afterCommit}. */
    public void close() {
        isOpen = false;
    }

    /**
     * Returns a completion that runs the action when a log entry commits. If the entry is refused,
     * the completion closes this object and calls the failure callback.
     */
    Completion completion(Runnable action) {
        return new Completion() {
            @Override
            public void committed() {
                if (isOpen) {
                    action.run();
                }
            }

            @Override
            public void refused(Refusal refusal) {
                if (isOpen) {
                    close();
                    onFailure.accept(refusal);
                }
            }
        };
    }

    private void change(byte[] key, byte @Nullable [] value, boolean isAbsent) {
        unflushedBytes += key.length + (value == null ? 0 : value.length);
        pending.add(key, value, isAbsent);
    }

    private static byte[] successor(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    private static void collect(
            Collection<Change> changes, byte[] prefix, int limit, List<Row> found) {
        int sizeMax = found.size() + limit;
        for (Change change : changes) {
            int mismatch = Arrays.mismatch(prefix, change.key());
            if (found.size() == sizeMax || (mismatch >= 0 && mismatch < prefix.length)) {
                return;
            }
            if (change.value != null) {
                found.add(new Row(change.key(), change.value));
            }
        }
    }

    private static StateChanges toStateChanges(List<Change> changes) {
        StateChanges result = new StateChanges();
        for (Change change : changes) {
            if (change.value == null) {
                result.delete(change.key());
            } else if (change.isNew) {
                result.putNew(change.key(), change.value);
            } else {
                result.put(change.key(), change.value);
            }
        }
        return result;
    }
}
