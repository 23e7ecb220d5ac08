package io.waystation.drill;

import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The interruption of sends that one fault caused.
 *
 * @param node the affected node, or an empty string for all nodes
 * @param ms the time from the fault until every affected broker group had acknowledged a send that
 *     started after the fault; -1 if a group acknowledged none
 * @param clientsMs for each client type, the time from the fault until any group acknowledged such
 *     a send
 */
public record Outage(Fault fault, String node, long ms, Map<String, Long> clientsMs) {

    private static final long NS_PER_MS = 1_000_000;

    public Outage {
        clientsMs = Map.copyOf(clientsMs);
    }

    static long msToNextAcknowledged(
            Collection<Send> acknowledged, Set<String> groups, long faultStartNs, long injectedNs) {
        long longest = 0;
        for (String group : groups) {
            long ms =
                    msToNextAcknowledged(
                            acknowledged.stream().filter(send -> isInGroup(send, group)),
                            faultStartNs,
                            injectedNs);
            if (ms < 0) {
                return -1;
            }
            longest = Math.max(longest, ms);
        }
        return longest;
    }

    static long msToNextAcknowledged(
            Stream<Send> acknowledged, long faultStartNs, long injectedNs) {
        return acknowledged
                .filter(send -> send.startNs() - injectedNs >= 0)
                .mapToLong(send -> (send.endNs() - faultStartNs) / NS_PER_MS)
                .min()
                .orElse(-1);
    }

    private static boolean isInGroup(Send send, String group) {
        MessageLocation location = send.location();
        return location != null && location.group().equals(group);
    }

    /**
     * Returns the longest interval between two consecutive successful operations, given their
     * timestamps.
     */
    static long longestGapMs(LongStream successesNs) {
        long[] sorted = successesNs.sorted().toArray();
        long longest = 0;
        for (int i = 1; i < sorted.length; i++) {
            longest = Math.max(longest, sorted[i] - sorted[i - 1]);
        }
        return longest / NS_PER_MS;
    }
}
