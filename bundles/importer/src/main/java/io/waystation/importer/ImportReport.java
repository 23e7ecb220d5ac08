package io.waystation.importer;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The outcome for each setting, topic, consumer group and user of an import. The report never
 * contains a secret. Not thread-safe.
 */
public final class ImportReport {

    public enum Kind {
        SETTING,
        TOPIC,
        GROUP,
        USER
    }

    public enum Result {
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

    public record Row(Kind kind, String name, Result result, String detail) {}

    /**
     * The report's rows. A set removes the duplicates that come from the files of several brokers.
     */
    private final Set<Row> rows = new LinkedHashSet<>();

    public void add(Kind kind, String name, Result result, String detail) {
        rows.add(new Row(kind, name, result, detail));
    }

    public long failures() {
        return rows.stream().filter(row -> row.result == Result.FAILED).count();
    }

    /** Returns the rows, with those that need attention last. */
    public List<Row> rows() {
        return rows.stream()
                .sorted(
                        Comparator.comparing(Row::result)
                                .thenComparing(Row::kind)
                                .thenComparing(Row::name))
                .toList();
    }
}
