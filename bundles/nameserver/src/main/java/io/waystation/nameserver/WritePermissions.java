package io.waystation.nameserver;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The broker groups whose write permission an operator has removed in order to drain them. The set
 * is not persisted, so a restarted name server offers every group again. Thread-safe.
 */
final class WritePermissions {
    private final Set<String> wiped = ConcurrentHashMap.newKeySet();

    void wipe(String group) {
        wiped.add(group);
    }

    void add(String group) {
        wiped.remove(group);
    }

    boolean isWiped(String group) {
        return wiped.contains(group);
    }
}
