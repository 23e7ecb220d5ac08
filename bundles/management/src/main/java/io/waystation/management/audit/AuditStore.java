package io.waystation.management.audit;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.state.H2Database;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;

/**
 * The audit log of this node, and copies of those of other nodes. Every record is in the file when
 * its method returns. Any thread.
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

    /** How often a record is chained anew because another came in between. */
    private static final int APPEND_TRIES_MAX = 100;

    private final H2Database database;
    private final String own;
    private final int recordsMax;

    /**
     * Where a log begins whose first records were let go.
     *
     * @param previousHash of the record before, which is gone
     */
    record Start(long number, String previousHash) {}

    /** Behind which record of all logs, from the newest to the oldest, a page begins. */
    record Place(long atMs, String log, long number) {
        static final Place NEWEST = upTo(Long.MAX_VALUE);

        static Place upTo(long atMs) {
            return new Place(atMs, "", 0);
        }

        static Place behind(AuditRecord record) {
            return new Place(record.atMs(), record.log(), record.number());
        }
    }

    /**
     * @param database with the {@link #SCHEMA}
     * @param node whose own log it is
     * @param recordsMax with more than these, the oldest of a log are let go, an eighth of them at
     *     once
     */
    public AuditStore(H2Database database, String node, int recordsMax) {
        this.database = database;
        this.recordsMax = recordsMax;
        String prefix = node + "#";
        own =
                database.query("select log from audit_own", row -> row.getString(1)).stream()
                        .filter(log -> log.startsWith(prefix))
                        .findFirst()
                        .orElseGet(() -> begin(prefix));
    }

    /** A node with a new disk does not go on where its old log ended, which others have. */
    private String begin(String prefix) {
        String log = prefix + UUID.randomUUID().toString().substring(0, 8);
        try {
            boolean unused = database.update("insert into audit_own values (?)", log);
            return log;
        } catch (SQLException e) {
            throw H2Database.failed(e);
        }
    }

    /** Name of the log of this node. */
    public String own() {
        return own;
    }

    /** Whoever takes the next number first has it; the other chains its record behind that one. */
    public void append(AuditEntry entry) {
        for (int i = 0; i < APPEND_TRIES_MAX; i++) {
            AuditRecord last = last(own).orElse(null);
            AuditRecord next =
                    last == null
                            ? AuditRecord.chained(own, 1, entry, "")
                            : AuditRecord.chained(own, last.number() + 1, entry, last.hash());
            if (insert(next)) {
                letGoBefore(own, next.number() - recordsMax + 1);
                return;
            }
        }
        throw new ManagementException(Reason.FAILED, "The audit log is too busy");
    }

    /**
     * Keeps what another node has written. Where it let go some before they could be copied, they
     * are missing here. What is here already stays as it is.
     *
     * @param records one behind the other, of one log
     * @throws ManagementException INVALID when they are not what was written, or contradict what
     *     was copied before
     */
    void copy(List<AuditRecord> records) {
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
                throw new ManagementException(
                        Reason.INVALID,
                        "Record " + record.number() + " of " + record.log() + " was changed");
            }
            letGoBefore(record.log(), record.number() - recordsMax + 1);
            last = record;
        }
    }

    public Optional<AuditRecord> last(String log) {
        return before(log, Long.MAX_VALUE, 1).stream().findFirst();
    }

    /** Names of all logs that are here. */
    List<String> logs() {
        // One after the other by the index: the records are a million.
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

    /** The records of a log before a number, the newest first. */
    List<AuditRecord> before(String log, long number, int max) {
        return database.query(
                "select * from audit_record where log = ? and number < ?"
                        + " order by log, number desc limit ?",
                AuditStore::record,
                log,
                number,
                max);
    }

    /** The records of the node's own log from a number on, the oldest first. */
    List<AuditRecord> ownFrom(long number, int max) {
        long first = Math.max(number, start(own).map(Start::number).orElse(1L));
        return before(own, first + max, max).reversed().stream()
                .filter(record -> record.number() >= first)
                .toList();
    }

    /**
     * The newest records of all logs behind a place.
     *
     * @param words each must occur in who, action or target, in any case; empty: all records
     * @param skip so many of them are left out first
     */
    List<AuditRecord> find(List<String> words, Place behind, int skip, int max) {
        return find(words, behind, AuditOrder.NEWEST_FIRST, skip, max);
    }

    List<AuditRecord> find(List<String> words, Place behind, AuditOrder order, int skip, int max) {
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

    /** Where a log begins; empty: with its first record. */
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
            boolean unused =
                    database.update(
                            "merge into audit_start values (?, ?, ?)",
                            first.log(),
                            first.number(),
                            first.previousHash());
        } catch (SQLException e) {
            throw H2Database.failed(e);
        }
    }

    /** Many at once, so that it is done seldom; the chain then begins behind them. */
    private void letGoBefore(String log, long number) {
        if (number <= 1 || number % Math.max(1, recordsMax / 8) != 0) {
            return;
        }
        database.transaction(
                connection -> {
                    try (PreparedStatement begin =
                                    H2Database.prepare(
                                            connection,
                                            "merge into audit_start select log, number,"
                                                    + " previous_hash from audit_record"
                                                    + " where log = ? and number = ?",
                                            log,
                                            number);
                            PreparedStatement letGo =
                                    H2Database.prepare(
                                            connection,
                                            "delete from audit_record where log = ?"
                                                    + " and number < ?",
                                            log,
                                            number)) {
                        begin.executeUpdate();
                        letGo.executeUpdate();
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
