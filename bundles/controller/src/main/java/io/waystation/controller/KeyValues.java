package io.waystation.controller;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The content of the key-value store that the cluster's consoles share. The values are short
 * strings that the controller does not interpret. Immutable.
 *
 * @param revision increases by one with each change
 * @param values the entries; no value is empty
 * @param recentRequestIds the request ids of the latest changes, newest last
 */
public record KeyValues(long revision, Map<String, String> values, List<Long> recentRequestIds) {
    /** The content before the first change. */
    public static final KeyValues EMPTY = new KeyValues(0, Map.of(), List.of());

    /**
     * The maximum number of entries. It is small because all entries are sent in every response to
     * a request for the controller's state.
     */
    public static final int VALUES_MAX = 500;

    public static final int VALUE_CHARS_MAX = 1_000;

    /** The error message for a change that is {@link Verdict#INVALID}. */
    public static final String LIMIT_EXCEEDED_MESSAGE =
            "There are too many accounts and settings, or a text is too long";

    static final int KEY_CHARS_MAX = 100;
    static final int RECENT_MAX = 100;

    public KeyValues {
        values = Collections.unmodifiableMap(new TreeMap<>(values));
        recentRequestIds = List.copyOf(recentRequestIds);
    }

    /**
     * The result of applying a command. The entries are unchanged unless {@code verdict} is {@link
     * Verdict#CONFIRMED}.
     */
    public record Result(Verdict verdict, KeyValues keyValues) {}

    public Result apply(ChangeKeyValues command) {
        if (recentRequestIds.contains(command.requestId())) {
            return new Result(Verdict.ALREADY_APPLIED, this);
        }
        if (command.expectedRevision() != revision) {
            return new Result(Verdict.STALE_VERSION, this);
        }
        Map<String, String> changed = new TreeMap<>(values);
        command.changes()
                .forEach((key, text) -> changed.compute(key, (sameKey, old) -> emptyToNull(text)));
        if (changed.size() > VALUES_MAX || !isWithinLimits(command)) {
            return new Result(Verdict.INVALID, this);
        }
        List<Long> requests = new ArrayList<>(recentRequestIds);
        requests.add(command.requestId());
        int first = Math.max(0, requests.size() - RECENT_MAX);
        return new Result(
                Verdict.CONFIRMED,
                new KeyValues(revision + 1, changed, requests.subList(first, requests.size())));
    }

    private static @Nullable String emptyToNull(String text) {
        return text.isEmpty() ? null : text;
    }

    private static boolean isWithinLimits(ChangeKeyValues command) {
        return command.changes().entrySet().stream()
                .allMatch(
                        change ->
                                change.getKey().length() <= KEY_CHARS_MAX
                                        && change.getValue().length() <= VALUE_CHARS_MAX);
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
        return "KeyValues[revision=%d, keys=%s]".formatted(revision, values.keySet());
    }
}
