package io.waystation.management.core.audit;

import io.waystation.management.core.state.H2Database;

import java.sql.SQLException;
import java.util.List;

/**
 * The {@linkplain Text#codes codes} with which the console translates the results of audit records.
 * They have a table of their own, because the record's fields and hash are fixed. Thread-safe.
 */
public final class ResultCodes {
    public static final List<String> SCHEMA =
            List.of(
                    """
                    create table if not exists audit_codes (
                      log varchar(100), number bigint, codes varchar(2000) not null, primary key (log, number))\
                    """);

    /** Longer codes are not stored, so their result stays in English. */
    private static final int CHARS_MAX = 2_000;

    private final H2Database database;

    ResultCodes(H2Database database) {
        this.database = database;
    }

    void put(AuditRecord record, String codes) {
        if (!codes.isEmpty() && codes.length() <= CHARS_MAX) {
            update("merge into audit_codes values (?, ?, ?)", record.log(), record.number(), codes);
        }
    }

    /** Returns a record's codes, or an empty string. */
    String of(AuditRecord record) {
        return database
                .query(
                        "select codes from audit_codes where log = ? and number = ?",
                        row -> row.getString(1),
                        record.log(),
                        record.number())
                .stream()
                .findFirst()
                .orElse("");
    }

    void deleteBefore(String log, long number) {
        update("delete from audit_codes where log = ? and number < ?", log, number);
    }

    private void update(String sql, Object... values) {
        try {
            boolean _ = database.update(sql, values);
        } catch (SQLException e) {
            throw H2Database.failed(e);
        }
    }
}
