package io.waystation.management.core.operation;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.StoredDocument;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Stores the runner's operations in two shared documents, so that a step does not rewrite the
 * history. Thread-safe.
 */
final class OperationStore {
    /** The limit is per type, so that frequent backups displace nothing else. */
    static final int ENDED_PER_TYPE_MAX = 10;

    private static final StoredDocument<Entries> RUNNING =
            new StoredDocument<>(DocumentType.RUNNING_OPERATIONS, Entries.class);
    private static final StoredDocument<Entries> ENDED =
            new StoredDocument<>(DocumentType.ENDED_OPERATIONS, Entries.class);

    private final KeyValueCache shared;

    /**
     * A stored operation.
     *
     * @param cluster the id of the cluster in which it started; a restore changes the cluster's
     * @param input what its job needs to continue on another node
     */
    record Entry(Operation operation, String cluster, String input) {
        Entry with(Operation next) {
            return new Entry(next, cluster, next.hasEnded() ? "" : input);
        }
    }

    record Entries(List<Entry> entries) {}

    OperationStore(KeyValueCache shared) {
        this.shared = shared;
    }

    static boolean hasRunning(KeyValues values) {
        return RUNNING.isIn(values);
    }

    /** Returns all entries. Those of one type and subject are in the order of their start. */
    Stream<Entry> all(KeyValues values) {
        return stored(values).stream();
    }

    Stream<Entry> running(KeyValues values) {
        return read(RUNNING, values).stream();
    }

    /** Changes the entries by compare-and-set. The function may be called again. */
    void change(BiFunction<KeyValues, List<Entry>, List<Entry>> change) {
        shared.change(values -> changes(values, trimmed(change.apply(values, stored(values)))));
    }

    private static List<Entry> stored(KeyValues values) {
        return Stream.concat(read(ENDED, values).stream(), read(RUNNING, values).stream()).toList();
    }

    private static List<Entry> read(StoredDocument<Entries> document, KeyValues values) {
        return document.read(values).map(Entries::entries).orElse(List.of());
    }

    private static List<Entry> trimmed(List<Entry> entries) {
        Map<OperationType, Integer> ended = new EnumMap<>(OperationType.class);
        List<Entry> kept = new ArrayList<>();
        for (Entry entry : entries.reversed()) {
            Operation operation = entry.operation();
            if (!operation.hasEnded()
                    || ended.merge(operation.type(), 1, Integer::sum) <= ENDED_PER_TYPE_MAX) {
                kept.addFirst(entry);
            }
        }
        return kept;
    }

    /** The changes are never empty, so a write proves that the values that it saw were current. */
    private static Map<String, String> changes(KeyValues values, List<Entry> entries) {
        List<Entry> running =
                entries.stream().filter(entry -> !entry.operation().hasEnded()).toList();
        List<Entry> ended = entries.stream().filter(entry -> entry.operation().hasEnded()).toList();
        Map<String, String> changes =
                running.isEmpty() ? RUNNING.removal() : RUNNING.changes(new Entries(running));
        if (!ended.equals(read(ENDED, values))) {
            changes.putAll(history(ended));
        }
        return changes;
    }

    /** Drops the oldest entries if necessary, because a full history must not keep a lock. */
    private static Map<String, String> history(List<Entry> ended) {
        Map<String, String> changes = ENDED.changes(new Entries(ended));
        return changes.values().stream().allMatch(text -> text.length() <= ENDED.type().charsMax())
                ? changes
                : history(ended.subList(1, ended.size()));
    }
}
