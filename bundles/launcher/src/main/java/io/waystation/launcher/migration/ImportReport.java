package io.waystation.launcher.migration;

import io.waystation.launcher.cli.Table;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Set;

/** The outcome of each item of an import. It never contains a secret. Not thread-safe. */
final class ImportReport {

    enum Kind {
        SETTING,
        TOPIC,
        GROUP,
        USER
    }

    enum Result {
        /** Valid; reported by a dry run. */
        READY,
        IMPORTED,
        /** Already present, and left unchanged. */
        KEPT,
        /** Internal to RocketMQ. */
        SKIPPED,
        /** Left to the operator. */
        MANUAL,
        /** Has no counterpart. */
        UNSUPPORTED,
        FAILED
    }

    private record Row(Kind kind, String name, Result result, String detail) {}

    /** A set, because the files of several brokers repeat each other. */
    private final Set<Row> rows = new LinkedHashSet<>();

    void add(Kind kind, String name, Result result, String detail) {
        rows.add(new Row(kind, name, result, detail));
    }

    long failures() {
        return rows.stream().filter(row -> row.result == Result.FAILED).count();
    }

    /** Returns the rows, those that need attention last. */
    Table table() {
        Table table = new Table("result", "kind", "name", "detail");
        rows.stream()
                .sorted(
                        Comparator.comparing(Row::result)
                                .thenComparing(Row::kind)
                                .thenComparing(Row::name))
                .forEach(row -> table.row(word(row.result), word(row.kind), row.name, row.detail));
        return table;
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
