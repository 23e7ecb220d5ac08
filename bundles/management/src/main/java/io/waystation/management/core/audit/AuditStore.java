package io.waystation.management.core.audit;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.state.H2Database;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntSupplier;

/**
 * Stores this node's audit log and copies of the other nodes' logs. A record has been written to
 * the database file when the method that adds it returns. Thread-safe.
 */
public final class AuditStore {

    public static final List<String> SCHEMA =
            List.of(
                    """
                    create table if not exists audit_record (
                      log varchar(100) not null, number bigint not null, at_ms bigint not null,
                      who varchar(4000) not null, origin varchar(4000) not null, action varchar(100) not null,
                      target varchar(4000) not null, before varchar(4000) not null,
                      after varchar(4000) not null, result varchar(4000) not null,
                      previous_hash varchar(64) not null, hash varchar(64) not null)\
                    """,
                    "create unique index if not exists audit_by_number on audit_record (log, number"
                            + " desc)",
                    "create index if not exists audit_by_time on audit_record (at_ms desc, log,"
                            + " number desc)",
                    """
                    create table if not exists audit_start (
                      log varchar(100) primary key, number bigint not null, previous_hash varchar(64) not null)\
                    """,
                    "create table if not exists audit_own (log varchar(100) primary key)");

    /** The migration that lets {@link #latest} find rare actions without a scan. */
    public static final List<String> ACTION_INDEX =
            List.of(
                    "create index if not exists audit_by_action on audit_record (action, at_ms"
                            + " desc)");

    /**
     * Maximum number of attempts to append a record when concurrent appends take its sequence
     * number.
     */
    private static final int APPEND_ATTEMPTS_MAX = 100;

    private final H2Database database;
    private final ResultCodes codes;
    private final String own;
    private final IntSupplier recordsMax;
    private volatile Runnable onAppend = () -> {};

    /**
     * The first retained record of a log whose older records were deleted.
     *
     * @param previousHash the hash of the deleted record that preceded it
     */
    record Start(long number, String previousHash) {}

    /**
     * A cursor for paging through the records of all audit logs, newest first. It identifies a
     * record, and the page starts after that record.
     */
    record Cursor(long atMs, String log, long number) {
        static final Cursor NEWEST = upTo(Long.MAX_VALUE);

        static Cursor upTo(long atMs) {
            return new Cursor(atMs, "", 0);
        }

        static Cursor behind(AuditRecord record) {
            return new Cursor(record.atMs(), record.log(), record.number());
        }
    }

    /**
     * Opens the store, and creates this node's log if there is none.
     *
     * @param database a database with the {@link #SCHEMA}
     * @param node the id of this node
     * @param recordsMax supplies the number of records to retain per log; older ones are deleted in
     *     batches of an eighth of this number
     */
    public AuditStore(H2Database database, String node, IntSupplier recordsMax) {
        this.database = database;
        this.recordsMax = recordsMax;
        codes = new ResultCodes(database);
        String prefix = node + "#";
        own =
                database.query("select log from audit_own", row -> row.getString(1)).stream()
                        .filter(log -> log.startsWith(prefix))
                        .findFirst()
                        .orElseGet(() -> begin(prefix));
    }

    /**
     * Creates a log with a unique name, so that a node with a new disk does not collide with the
     * copies of its old log on other nodes.
     */
    private String begin(String prefix) {
        String log = prefix + UUID.randomUUID().toString().substring(0, 8);
        try {
            boolean _ = database.update("insert into audit_own values (?)", log);
            return log;
        } catch (SQLException e) {
            throw H2Database.failed(e);
        }
    }

    /** Sets the listener that runs after each append to this node's log. It must not block. */
    public void onAppend(Runnable listener) {
        onAppend = listener;
    }

    /** Returns the name of this node's log. */
    public String own() {
        return own;
    }

    /**
     * Appends an entry to this node's log. If a concurrent append takes the next sequence number
     * first, this one retries with the following number.
     */
    public void append(AuditEntry entry) {
        for (int i = 0; i < APPEND_ATTEMPTS_MAX; i++) {
            AuditRecord last = last(own).orElse(null);
            AuditRecord next =
                    last == null
                            ? AuditRecord.chained(own, 1, entry, "")
                            : AuditRecord.chained(own, last.number() + 1, entry, last.hash());
            if (insert(next)) {
                codes.put(next, entry.resultCodes());
                trimBefore(own, next.number() - recordsMax.getAsInt() + 1);
                onAppend.run();
                return;
            }
        }
        throw Reason.FAILED.because("AUDIT_BUSY", "The audit log is too busy");
    }

    /**
     * Stores records of another node's log. Records that are already stored are skipped. Records
     * that the other node deleted before they were copied leave a gap.
     *
     * @param records consecutive records of one log
     * @throws ManagementException INVALID if a record was altered or does not chain to the records
     *     copied earlier
     */
    synchronized void copy(List<AuditRecord> records) {
        AuditRecord last = last(records.getFirst().log()).orElse(null);
        if (last == null && records.getFirst().number() > 1) {
            begin(records.getFirst());
        }
        for (AuditRecord record : records) {
            if (last != null && record.number() <= last.number()) {
                continue;
            }
            boolean isNext =
                    last == null || record.number() > last.number() + 1 || record.follows(last);
            if (!isNext || !record.isGenuine() || !insert(record)) {
                throw Reason.INVALID.because(
                        "AUDIT_RECORD_CHANGED",
                        "Record {0} of {1} was changed",
                        record.number(),
                        record.log());
            }
            trimBefore(record.log(), record.number() - recordsMax.getAsInt() + 1);
            last = record;
        }
    }

    ResultCodes codes() {
        return codes;
    }

    public Optional<AuditRecord> last(String log) {
        return before(log, Long.MAX_VALUE, 1).stream().findFirst();
    }

    /** Returns the records of all logs that have an action and a result, newest first. */
    public List<AuditRecord> latest(String action, String result, int max) {
        return database.query(
                "select * from audit_record where action = ? and result = ? order by action, at_ms"
                        + " desc limit ?",
                AuditStore::record,
                action,
                result,
                max);
    }

    /** Returns the names of all stored logs. */
    public List<String> logs() {
        // Jump from one log name to the next through the index, to avoid scanning up to a million
        // records.
        List<String> logs = new ArrayList<>();
        Optional<String> next = logAfter("");
        while (next.isPresent()) {
            logs.add(next.get());
            next = logAfter(next.get());
        }
        return logs;
    }

    private Optional<String> logAfter(String log) {
        return database
                .query(
                        "select log from audit_record where log > ? order by log limit 1",
                        row -> row.getString(1),
                        log)
                .stream()
                .findFirst();
    }

    /** Returns the records of a log that precede the given number, newest first. */
    List<AuditRecord> before(String log, long number, int max) {
        return database.query(
                "select * from audit_record where log = ? and number < ?"
                        + " order by log, number desc limit ?",
                AuditStore::record,
                log,
                number,
                max);
    }

    /** Returns the records of this node's log from the given number on, oldest first. */
    List<AuditRecord> ownFrom(long number, int max) {
        return from(own, number, max);
    }

    /**
     * Returns records of a log from the given number on, oldest first. If those have been deleted,
     * the result starts with the next retained record.
     */
    public List<AuditRecord> from(String log, long number, int max) {
        long first = Math.max(number, deleted(log) + 1);
        List<AuditRecord> page = range(log, first, max);
        if (!page.isEmpty() || last(log).filter(last -> last.number() > first).isEmpty()) {
            return page;
        }
        // A copy has a gap where the log's writer deleted records before they were copied.
        List<Long> next =
                database.query(
                        "select min(number) from audit_record where log = ? and number > ?",
                        row -> row.getLong(1),
                        log,
                        first);
        return range(log, next.getFirst(), max);
    }

    private List<AuditRecord> range(String log, long first, int count) {
        return before(log, first + count, count).reversed().stream()
                .filter(record -> record.number() >= first)
                .toList();
    }

    /** Returns the number of records at the start of a log that this node does not retain. */
    public long deleted(String log) {
        return start(log).map(start -> start.number() - 1).orElse(0L);
    }

    /**
     * Returns the matching records of all logs that follow the cursor, newest first.
     *
     * @param words search words, each of which must occur in the user, action or target, ignoring
     *     case; empty matches all records
     * @param skip the number of matching records to skip
     */
    List<AuditRecord> find(List<String> words, Cursor behind, int skip, int max) {
        return find(words, behind, AuditOrder.NEWEST_FIRST, skip, max);
    }

    List<AuditRecord> find(List<String> words, Cursor behind, AuditOrder order, int skip, int max) {
        StringBuilder sql =
                new StringBuilder(
                        "select * from audit_record where at_ms <= ? and (at_ms < ? or log > ? or"
                                + " (log = ? and number < ?))");
        List<Object> values =
                new ArrayList<>(
                        List.of(
                                behind.atMs(),
                                behind.atMs(),
                                behind.log(),
                                behind.log(),
                                behind.number()));
        for (String word : words) {
            sql.append(" and locate(?, lower(who || ' ' || action || ' ' || target)) > 0");
            values.add(word.toLowerCase(Locale.ROOT));
        }
        sql.append(" order by ").append(order.sql()).append(" limit ? offset ?");
        values.add(max);
        values.add(skip);
        return database.query(sql.toString(), AuditStore::record, values.toArray());
    }

    /**
     * Returns the number and the previous hash of a log's oldest retained record, or empty if the
     * log starts at record 1.
     */
    Optional<Start> start(String log) {
        return database
                .query(
                        "select * from audit_start where log = ?",
                        row -> new Start(row.getLong("number"), row.getString("previous_hash")),
                        log)
                .stream()
                .findFirst();
    }

    private void begin(AuditRecord first) {
        try {
            boolean _ =
                    database.update(
                            "merge into audit_start values (?, ?, ?)",
                            first.log(),
                            first.number(),
                            first.previousHash());
        } catch (SQLException e) {
            throw H2Database.failed(e);
        }
    }

    /**
     * Deletes the records before the given number and stores the new start of the hash chain.
     * Deletion is batched: the call has no effect unless the number is a multiple of {@code
     * recordsMax / 8}.
     */
    private void trimBefore(String log, long number) {
        if (number <= 1 || number % Math.max(1, recordsMax.getAsInt() / 8) != 0) {
            return;
        }
        codes.deleteBefore(log, number);
        database.transaction(connection -> {
            try (PreparedStatement begin =
                            H2Database.prepare(
                                    connection,
                                    "merge into audit_start select log, number,"
                                            + " previous_hash from audit_record"
                                            + " where log = ? and number = ?",
                                    log,
                                    number);
                    PreparedStatement delete =
                            H2Database.prepare(
                                    connection,
                                    "delete from audit_record where log = ?" + " and number < ?",
                                    log,
                                    number)) {
                begin.executeUpdate();
                delete.executeUpdate();
            }
        });
    }

    private boolean insert(AuditRecord record) {
        try {
            return database.update(
                    "insert into audit_record values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
                    record.log(),
                    record.number(),
                    record.atMs(),
                    record.who(),
                    record.from(),
                    record.action(),
                    record.target(),
                    record.before(),
                    record.after(),
                    record.result(),
                    record.previousHash(),
                    record.hash());
        } catch (SQLIntegrityConstraintViolationException e) {
            return false;
        } catch (SQLException e) {
            throw H2Database.failed(e);
        }
    }

    private static AuditRecord record(ResultSet row) throws SQLException {
        return new AuditRecord(
                row.getString("log"),
                row.getLong("number"),
                row.getLong("at_ms"),
                row.getString("who"),
                row.getString("origin"),
                row.getString("action"),
                row.getString("target"),
                row.getString("before"),
                row.getString("after"),
                row.getString("result"),
                row.getString("previous_hash"),
                row.getString("hash"));
    }
}
