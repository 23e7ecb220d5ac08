package io.waystation.broker.remoting.session;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Who is expected back after an election. Clients tell each replica that they are there, but only
 * twice a minute: until everybody has, what a new master would answer for the members of a consumer
 * group makes some of them take the queues of others. Clients keep what they have when they are not
 * told. Thread-safe.
 */
final class ReturningMembers {
    /** In this time every client that lives has sent a heartbeat. */
    private static final long WAIT_NS = TimeUnit.SECONDS.toNanos(35);

    private volatile boolean isWaiting;
    private volatile long untilNs;

    /** Consumer group to clients that were known before and have not been heard of since. */
    private final Map<String, Set<String>> expected = new ConcurrentHashMap<>();

    /**
     * This node has been elected.
     *
     * @param known the consumer groups that there were, each with the clients that this replica
     *     knows, perhaps none
     */
    void elected(long nowNs, Map<String, Set<String>> known) {
        expected.clear();
        known.forEach((group, clients) -> expected.put(group, new HashSet<>(clients)));
        untilNs = nowNs + WAIT_NS;
        isWaiting = true;
    }

    /** A client was heard of, or has left. */
    void settled(String group, String clientId) {
        if (isWaiting) {
            // A group of which nobody was known stays: it may have had members all the same.
            expected.computeIfPresent(
                    group,
                    (name, clients) ->
                            clients.remove(clientId) && clients.isEmpty() ? null : clients);
        }
    }

    /** Whether the members that are known of a group may not be all. */
    boolean isWaitingFor(String group, long nowNs) {
        if (isWaiting && nowNs - untilNs >= 0) {
            isWaiting = false;
            expected.clear();
        }
        return isWaiting && expected.containsKey(group);
    }
}
