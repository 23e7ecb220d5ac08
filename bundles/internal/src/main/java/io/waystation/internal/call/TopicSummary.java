package io.waystation.internal.call;

import io.waystation.spi.text.Text;

import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The state of a topic in one broker group, or in all of them. Immutable.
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
    public record Limit(String name, String value, String policy, List<String> brokerGroups) {
        private static final List<String> ORDER =
                List.of("age", "size", "groupSize", "consumedAge", "untilConsumed", "quota");

        private Limit plus(Limit equal) {
            return new Limit(
                    name,
                    value,
                    policy,
                    Stream.concat(brokerGroups.stream(), equal.brokerGroups.stream()).toList());
        }
    }

    /** A producer group on one machine, and the time of its last send in epoch milliseconds. */
    public record Sender(String group, String address, long lastAtMs) {}

    /** Combines the summaries of the broker groups that have responded. */
    public static TopicSummary combine(List<TopicSummary> parts, List<Text> problems) {
        return new TopicSummary(
                parts.stream().mapToLong(TopicSummary::bytes).sum(),
                parts.stream().mapToLong(TopicSummary::scheduled).sum(),
                parts.stream().mapToLong(TopicSummary::half).sum(),
                problems.isEmpty() && parts.stream().allMatch(TopicSummary::isComplete),
                parts.stream().flatMap(part -> part.refusals.stream()).toList(),
                limits(parts),
                senders(parts),
                problems,
                parts.stream().mapToLong(TopicSummary::repeats).sum(),
                parts.stream()
                        .map(TopicSummary::refusedSends)
                        .reduce(new RefusedSends(0, 0, ""), RefusedSends::plus));
    }

    private static List<Limit> limits(List<TopicSummary> parts) {
        Map<List<String>, Limit> limits = new LinkedHashMap<>();
        parts.stream()
                .flatMap(part -> part.limits.stream())
                .sorted(Comparator.comparingInt(limit -> Limit.ORDER.indexOf(limit.name)))
                .forEach(limit ->
                        limits.merge(
                                List.of(limit.name, limit.value, limit.policy),
                                limit,
                                Limit::plus));
        return List.copyOf(limits.values());
    }

    private static List<Sender> senders(List<TopicSummary> parts) {
        Set<List<String>> listed = new HashSet<>();
        return parts.stream()
                .flatMap(part -> part.senders.stream())
                .sorted(Comparator.comparingLong(Sender::lastAtMs).reversed())
                .filter(sender -> listed.add(List.of(sender.group, sender.address)))
                .toList();
    }
}
