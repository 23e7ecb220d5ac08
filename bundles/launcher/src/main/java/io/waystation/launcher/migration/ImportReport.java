package io.waystation.launcher.migration;

import io.waystation.launcher.cli.Table;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Set;

/**
 * The outcome for each setting, topic, consumer group and user of an import. The report never
 * contains a secret. Not thread-safe.
 */
final class ImportReport {

    enum Kind {
        SETTING,
        TOPIC,
        GROUP,
        USER
    }

    enum Result {
        /** The item is valid and would be imported. Only a dry run reports this result. */
        READY,
        IMPORTED,
        /** The item already exists and was left unchanged. */
        KEPT,
        /** The item is internal to RocketMQ. */
        SKIPPED,
        /** The item requires manual action by the operator. */
        MANUAL,
        /** The item has no counterpart in Waystation. */
        UNSUPPORTED,
        FAILED
    }

    private record Row(Kind kind, String name, Result result, String detail) {}

    /**
     * The report's rows. A set removes the duplicates that come from the files of several brokers.
     */
    private final Set<Row> rows = new LinkedHashSet<>();

    void add(Kind kind, String name, Result result, String detail) {
        rows.add(new Row(kind, name, result, detail));
    }

    long failures() {
        return rows.stream().filter(row -> row.result == Result.FAILED).count();
    }

    /** Returns the report as a table, with the rows that need attention last. */
    Table table() {
        Table table = new Table("result", "kind", "name", "detail");
        rows.stream()
                .sorted(
                        Comparator.comparing(Row::result)
                                .thenComparing(Row::kind)
                                .thenComparing(Row::name))
                .forEach(
                        row -> table.row(label(row.result), label(row.kind), row.name, row.detail));
        return table;
    }

    private static String label(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
