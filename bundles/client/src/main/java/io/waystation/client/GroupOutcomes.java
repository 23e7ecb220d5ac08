package io.waystation.client;

import io.waystation.wire.CodedMessage;

import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;

/**
 * The outcome of one request in each of several broker groups. A group has either a response or a
 * failure. After a failure its state is unknown, so it must not be counted as empty. Immutable.
 */
public final class GroupOutcomes<R> {
    private final SortedMap<String, R> responses;
    private final SortedMap<String, WaystationException> failures;
    private final Set<String> withoutMaster;

    GroupOutcomes(
            SortedMap<String, R> responses,
            SortedMap<String, WaystationException> failures,
            Set<String> withoutMaster) {
        this.withoutMaster = withoutMaster;
        this.responses = Collections.unmodifiableSortedMap(responses);
        this.failures = Collections.unmodifiableSortedMap(failures);
    }

    /** Returns the responses by broker group, without the groups that are unknown. */
    public SortedMap<String, R> responses() {
        return responses;
    }

    /** Returns why each unknown broker group has not responded. */
    public SortedMap<String, WaystationException> failures() {
        return failures;
    }

    /**
     * Returns the responses of all broker groups.
     *
     * @throws WaystationException ({@code UNAVAILABLE}) if one is unknown; it names the group and
     *     the remedy
     */
    public SortedMap<String, R> complete() {
        if (failures.isEmpty()) {
            return responses;
        }
        String group = failures.firstKey();
        WaystationException cause = Objects.requireNonNull(failures.get(group));
        if (withoutMaster.contains(group)) {
            throw cause;
        }
        throw new WaystationException(
                Failure.UNAVAILABLE,
                cause.responseCode(),
                CodedMessage.of(
                        "BROKER_GROUP_SILENT",
                        "The master of broker group {0} does not respond: {1}. 'waystation cluster"
                                + " check' shows the cause; then try again",
                        group,
                        cause.codedMessage()),
                cause);
    }

    /** Throws the first failure of a master that the name server lists. */
    void requireListedMasters() {
        for (Map.Entry<String, WaystationException> unknown : failures.entrySet()) {
            if (!withoutMaster.contains(unknown.getKey())) {
                throw unknown.getValue();
            }
        }
    }
}
