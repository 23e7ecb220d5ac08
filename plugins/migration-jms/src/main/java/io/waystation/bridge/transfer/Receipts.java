package io.waystation.bridge.transfer;

import io.waystation.bridge.home.StateQueue;
import io.waystation.bridge.home.StateRecord;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Makes inbound transfers exactly once. A <em>receipt</em> lists the source's ids of a batch. It is
 * stored atomically with the messages, and deleted once the source has committed their consumption.
 * The receipts that a transfer inherits thus name all stored messages that can arrive again.
 * Thread-safe.
 */
final class Receipts {
    private static final String TYPE = "receipt";

    /** If only the response to a commit was lost, nothing shows that its receipt is obsolete. */
    private static final int INHERITED_MAX = 64;

    private final Set<String> inDoubt = new HashSet<>();

    Receipts(StateQueue state) {
        List<StateRecord> newestFirst = state.inherited(TYPE).reversed();
        newestFirst.forEach(each -> inDoubt.addAll(each.values()));
        newestFirst.stream().skip(INHERITED_MAX).forEach(each -> state.delete(each.id()));
    }

    static StateRecord of(Collection<String> ids) {
        return StateRecord.of(TYPE, ids);
    }

    boolean isStored(String id) {
        return inDoubt.contains(id);
    }
}
