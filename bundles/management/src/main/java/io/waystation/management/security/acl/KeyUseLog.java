package io.waystation.management.security.acl;

import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * The addresses from which this node has most recently seen one previous secret key. It is kept in
 * memory only. Thread-safe.
 */
final class KeyUseLog {
    static final int CLIENTS_MAX = 20;

    private final long sinceMs;

    /** The time of the last use by address, least recent first. */
    private final LinkedHashMap<InetAddress, Long> lastUseMs = new LinkedHashMap<>();

    /**
     * One node's observations.
     *
     * @param sinceMs when the node started, or learned of the rotation if that was later
     * @param clients most recent first
     */
    record Report(long sinceMs, List<KeyRotation.Client> clients) {}

    KeyUseLog(long sinceMs) {
        this.sinceMs = sinceMs;
    }

    synchronized void add(InetAddress client, long nowMs) {
        lastUseMs.putLast(client, nowMs);
        if (lastUseMs.size() > CLIENTS_MAX) {
            lastUseMs.pollFirstEntry();
        }
    }

    synchronized Report report(int clientsMax) {
        return new Report(
                sinceMs,
                lastUseMs.reversed().entrySet().stream()
                        .limit(clientsMax)
                        .map(use ->
                                new KeyRotation.Client(
                                        use.getKey().getHostAddress(), use.getValue()))
                        .toList());
    }
}
