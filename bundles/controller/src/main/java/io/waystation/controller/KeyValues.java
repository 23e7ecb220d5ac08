package io.waystation.controller;

import io.waystation.controller.conversion.SharedLimits;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The content of the key-value store that the cluster's consoles share. Each value is a document of
 * a {@link DocumentType}, whose text the controller does not interpret. Immutable.
 *
 * @param revision increases by one with each change
 * @param values the entries; no value is empty
 * @param recentRequestIds the request ids of the latest changes, newest last
 */
public record KeyValues(long revision, Map<String, String> values, List<Long> recentRequestIds) {
    /** The content before the first change. */
    public static final KeyValues EMPTY = new KeyValues(0, Map.of(), List.of());

    static final int RECENT_MAX = 100;

    public KeyValues {
        values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
        recentRequestIds = List.copyOf(recentRequestIds);
    }

    /**
     * The result of applying a command. The entries are unchanged unless {@code verdict} is {@link
     * Verdict#CONFIRMED}.
     */
    public record Result(Verdict verdict, KeyValues keyValues) {}

    /**
     * Identifies the content of a store. The revision alone does not, because revisions repeat
     * after a recovery or a restore.
     *
     * @param requestId the random id of the last change; 0 if there is none
     */
    public record Version(long revision, long requestId) {}

    public Version version() {
        return new Version(revision, recentRequestIds.isEmpty() ? 0 : recentRequestIds.getLast());
    }

    /** Returns a sorted view of the entries whose key has a prefix, without reading the others. */
    public Map<String, String> withPrefix(String prefix) {
        return ((SortedMap<String, String>) values).subMap(prefix, prefix + Character.MAX_VALUE);
    }

    /** Returns how much of a type's {@linkplain DocumentType#capacityBytes capacity} is in use. */
    public long usedBytes(DocumentType type) {
        return DocumentLimits.usedBytes(this, type);
    }

    /** Returns the changes that lead from other entries to these. An empty value is a deletion. */
    public Map<String, String> changesSince(KeyValues before) {
        Map<String, String> changes = new TreeMap<>();
        // Both are sorted, so one pass without lookups finds the differences.
        Iterator<Map.Entry<String, String>> older = before.values.entrySet().iterator();
        Map.Entry<String, String> old = nextOf(older);
        for (Map.Entry<String, String> entry : values.entrySet()) {
            while (old != null && old.getKey().compareTo(entry.getKey()) < 0) {
                changes.put(old.getKey(), "");
                old = nextOf(older);
            }
            if (!entry.equals(old)) {
                changes.put(entry.getKey(), entry.getValue());
            }
            if (old != null && old.getKey().equals(entry.getKey())) {
                old = nextOf(older);
            }
        }
        for (; old != null; old = nextOf(older)) {
            changes.put(old.getKey(), "");
        }
        return changes;
    }

    private static <T> @Nullable T nextOf(Iterator<T> entries) {
        return entries.hasNext() ? entries.next() : null;
    }

    /** Returns a copy of the entries with changes applied. No limit is checked. */
    public SortedMap<String, String> valuesAfter(Map<String, String> changes) {
        SortedMap<String, String> changed = new TreeMap<>(values);
        changes.forEach((key, text) -> changed.compute(key, (sameKey, old) -> emptyToNull(text)));
        return changed;
    }

    public Result apply(ChangeKeyValues command) {
        if (recentRequestIds.contains(command.requestId())) {
            return new Result(Verdict.ALREADY_APPLIED, this);
        }
        if (command.expectedRevision() != revision) {
            return new Result(Verdict.STALE_VERSION, this);
        }
        // Only the sender checks the limits, at this same revision. Voters of different releases
        // then agree, even if they know different types.
        SharedLimits former = command.formerLimits();
        if (former != null && !former.permit(command.changes(), valuesAfter(command.changes()))) {
            return new Result(Verdict.INVALID, this);
        }
        List<Long> requests = new ArrayList<>(recentRequestIds);
        requests.add(command.requestId());
        int first = Math.max(0, requests.size() - RECENT_MAX);
        return new Result(
                Verdict.CONFIRMED,
                new KeyValues(
                        revision + 1,
                        valuesAfter(command.changes()),
                        requests.subList(first, requests.size())));
    }

    /**
     * Returns why a command must not be submitted, or an empty string if it is within the limits.
     */
    public Text exceededLimit(ChangeKeyValues command) {
        return DocumentLimits.exceeded(this, command.changes());
    }

    /** Creates a command that is based on this revision. */
    public ChangeKeyValues command(long requestId, Map<String, String> changes) {
        return new ChangeKeyValues(requestId, revision, changes);
    }

    private static @Nullable String emptyToNull(String text) {
        return text.isEmpty() ? null : text;
    }

    /**
     * Returns whether a command was applied, or empty if that is not known yet. If the command is
     * so old that its request id would no longer be retained, it is reported as not applied.
     */
    public Optional<Boolean> outcome(ChangeKeyValues command) {
        long revisionsSince = revision - command.expectedRevision();
        if (revisionsSince == 0) {
            return Optional.empty();
        }
        return Optional.of(
                revisionsSince > 0
                        && revisionsSince <= recentRequestIds.size()
                        && recentRequestIds.get(recentRequestIds.size() - (int) revisionsSince)
                                == command.requestId());
    }

    /** Omits the values, which may be secrets and must not be logged. */
    @Override
    public String toString() {
        return "KeyValues[revision=%d, entries=%d]".formatted(revision, values.size());
    }
}
