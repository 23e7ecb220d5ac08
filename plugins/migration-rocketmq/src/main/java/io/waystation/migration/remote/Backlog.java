package io.waystation.migration.remote;

import java.util.Map;
import java.util.Set;

/**
 * The unconsumed messages of a topic on one side.
 *
 * @param byGroup only the groups that lag; for a broadcasting group, its slowest member counts
 * @param unknown the broadcasting groups with a member that does not report its offsets
 * @param end the sum of the queues' next offsets, which grows with every message
 */
public record Backlog(Map<String, Long> byGroup, Set<String> unknown, long end) {
    public long total() {
        return byGroup.values().stream().mapToLong(Long::longValue).sum();
    }
}
