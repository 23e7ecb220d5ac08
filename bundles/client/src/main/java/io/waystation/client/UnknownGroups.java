package io.waystation.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Collects the broker groups that results omit, because they had no master or did not respond. See
 * {@link Admin#reportingTo}. Thread-safe.
 */
public final class UnknownGroups {
    private final Set<String> names = new ConcurrentSkipListSet<>();

    /** Records that a result omits a broker group. */
    public void add(String brokerGroup) {
        names.add(brokerGroup);
    }

    /** Returns the names so far, sorted. */
    public List<String> names() {
        return new ArrayList<>(names);
    }

    /** Returns whether all results so far were complete. */
    public boolean isEmpty() {
        return names.isEmpty();
    }
}
