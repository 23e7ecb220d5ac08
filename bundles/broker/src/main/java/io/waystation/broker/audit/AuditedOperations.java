package io.waystation.broker.audit;

import io.waystation.internal.access.ClientChange;

import java.util.LinkedHashSet;

/**
 * Remembers the JMS operations of many steps that have an audit record, so that each has only one.
 * A step of an operation that is not remembered, as after a failover, is audited again. A client
 * therefore cannot avoid the record by skipping the first step. Thread-safe.
 */
final class AuditedOperations {

    private static final int REMEMBERED_MAX = 256;

    private final LinkedHashSet<Key> recent = new LinkedHashSet<>();

    private record Key(ClientChange entry, long operation) {}

    /** Remembers an operation, and returns whether it still needs its audit record. */
    synchronized boolean add(ClientChange entry, long operation) {
        Key key = new Key(entry, operation);
        boolean isNew = !recent.remove(key);
        recent.add(key);
        if (recent.size() > REMEMBERED_MAX) {
            recent.removeFirst();
        }
        return isNew;
    }
}
