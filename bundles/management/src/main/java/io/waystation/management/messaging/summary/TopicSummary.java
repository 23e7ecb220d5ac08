package io.waystation.management.messaging.summary;

import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/**
 * The state of a topic in all broker groups. Immutable.
 *
 * @param bytes the retained size, which counts against the quota
 * @param scheduled the messages that wait for their delivery time
 * @param half the messages that wait for the end of their transaction
 * @param isComplete false if the numbers are lower bounds, because a broker group has not responded
 *     or is still counting
 * @param senders the producers of the last hour, the latest first; up to 50 of each broker group
 * @param problems a sentence for each broker group that has not responded
 * @param repeats the sends that were not stored because they repeated a message. Each master counts
 *     them since its node started
 */
public record TopicSummary(
        long bytes,
        long scheduled,
        long half,
        boolean isComplete,
        List<Refusal> refusals,
        List<Limit> limits,
        List<Sender> senders,
        List<Text> problems,
        long repeats,
        RefusedSends refusedSends) {
    /**
     * The requests that the current masters have refused since their nodes started, for any reason.
     *
     * @param lastAtMs the time of the latest, in epoch milliseconds; 0 if there is none
     * @param lastReason the broker's text in English
     */
    public record RefusedSends(long count, long lastAtMs, String lastReason) {
        private RefusedSends plus(RefusedSends other) {
            RefusedSends latest = lastAtMs > other.lastAtMs ? this : other;
            return new RefusedSends(count + other.count, latest.lastAtMs, latest.lastReason);
        }
    }

    /** Why a broker group refuses sends. */
    public enum Cause {
        QUOTA,
        DISK
    }

    /** A broker group that refuses the topic's producers now. */
    public record Refusal(String brokerGroup, Cause cause, long bytes, long quotaBytes) {}

    /**
     * A limit that is in force in each of some broker groups.
     *
     * @param name {@code age}, {@code size}, {@code groupSize}, {@code consumedAge}, {@code
     *     untilConsumed} or {@code quota}
     * @param value a text such as {@code 30d} or {@code unlimited}
     * @param policy the pattern of the policy that sets it; empty for a limit of the broker group
     */
    public record Limit(String name, String value, String policy, List<String> brokerGroups) {}

    /** A producer group on one machine, and the time of its last send in epoch milliseconds. */
    public record Sender(String group, String address, long lastAtMs) {}

    /**
     * Combines the responses of the masters.
     *
     * @param tables the responses by broker group
     */
    static TopicSummary of(SortedMap<String, Map<String, String>> tables, List<Text> problems) {
        return new TopicSummary(
                sum(tables, "bytes"),
                sum(tables, "scheduled"),
                sum(tables, "half"),
                problems.isEmpty()
                        && tables.values().stream().allMatch(table -> is(table, "isCounted")),
                tables.entrySet().stream()
                        .filter(each -> is(each.getValue(), "isRefused"))
                        .map(each -> refusal(each.getKey(), each.getValue()))
                        .toList(),
                limits(tables),
                senders(tables),
                problems,
                sum(tables, "repeats"),
                refusedSends(tables));
    }

    private static RefusedSends refusedSends(SortedMap<String, Map<String, String>> tables) {
        return tables.values().stream()
                .map(table -> table.getOrDefault("refused", "0 0 ").split(" ", 3))
                .map(row ->
                        new RefusedSends(Long.parseLong(row[0]), Long.parseLong(row[1]), row[2]))
                .reduce(new RefusedSends(0, 0, ""), RefusedSends::plus);
    }

    private static Refusal refusal(String group, Map<String, String> table) {
        long bytes = number(table, "bytes");
        long quota = number(table, "quotaBytes");
        return new Refusal(
                group, quota > 0 && bytes >= quota ? Cause.QUOTA : Cause.DISK, bytes, quota);
    }

    private static List<Limit> limits(SortedMap<String, Map<String, String>> tables) {
        Map<Limit, List<String>> groups = new LinkedHashMap<>();
        for (String name :
                List.of("age", "size", "groupSize", "consumedAge", "untilConsumed", "quota")) {
            tables.forEach((group, table) -> {
                String row = table.get("limit." + name);
                if (row != null) {
                    String[] parts = row.split(" ", 2);
                    Limit limit =
                            new Limit(name, parts[0], parts.length < 2 ? "" : parts[1], List.of());
                    groups.computeIfAbsent(limit, _ -> new ArrayList<>()).add(group);
                }
            });
        }
        return groups.entrySet().stream()
                .map(each ->
                        new Limit(
                                each.getKey().name,
                                each.getKey().value,
                                each.getKey().policy,
                                each.getValue()))
                .toList();
    }

    private static List<Sender> senders(SortedMap<String, Map<String, String>> tables) {
        Set<List<String>> listed = new HashSet<>();
        return tables.values().stream()
                .flatMap(table -> table.entrySet().stream())
                .filter(row -> row.getKey().startsWith("sender."))
                .map(row -> row.getValue().split(" ", 3))
                .map(row ->
                        new Sender(row.length < 3 ? "" : row[2], row[1], Long.parseLong(row[0])))
                .sorted(Comparator.comparingLong(Sender::lastAtMs).reversed())
                .filter(sender -> listed.add(List.of(sender.group, sender.address)))
                .toList();
    }

    private static long sum(SortedMap<String, Map<String, String>> tables, String field) {
        return tables.values().stream().mapToLong(table -> number(table, field)).sum();
    }

    private static long number(Map<String, String> table, String field) {
        return Long.parseLong(table.getOrDefault(field, "0"));
    }

    private static boolean is(Map<String, String> table, String field) {
        return Boolean.parseBoolean(table.get(field));
    }
}
