package io.waystation.management.lifecycle.resilience;

import io.waystation.internal.route.FloatingAddress;
import io.waystation.management.core.connect.GroupReader;
import io.waystation.management.core.connect.Replica;
import io.waystation.management.core.connect.ReplicaFacts;
import io.waystation.management.core.connect.Topic;
import io.waystation.management.lifecycle.resilience.Finding.Kind;
import io.waystation.wire.body.QueueData;
import io.waystation.wire.body.TopicConfig;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * States what RocketMQ's clients with default settings see while a master's node stays down. {@code
 * ClientFailoverTest} measures each statement. Immutable.
 *
 * @param masters the master of each broker group, as the routes name it
 * @param placements each set of groups to which the producers of some topic write
 * @param balanced the groups whose routes have the address of a load balancer
 */
record ClientCheck(
        ClusterLayout layout,
        Map<String, Master> masters,
        Set<Set<String>> placements,
        Set<String> balanced) {
    static final List<Finding> UNKNOWN = List.of(Kind.CLIENTS_UNKNOWN.of("", List.of()));

    /** A producer tries this many groups in turn. */
    private static final int SEND_ATTEMPTS = 3;

    record Master(String node, String address) {}

    /** Returns the masters that have responded, by group. */
    static Map<String, Master> masters(Map<String, List<ReplicaFacts>> replicas) {
        Map<String, Master> masters = new TreeMap<>();
        replicas.forEach((group, reports) -> {
            ReplicaFacts newest = GroupReader.newest(reports);
            if (newest.state() == Replica.State.MASTER && !newest.isRelayed()) {
                masters.put(group, new Master(newest.node(), newest.address()));
            }
        });
        return masters;
    }

    /**
     * Returns the placements of the writable user topics or, without any, that of a topic on all
     * groups.
     */
    static Set<Set<String>> placements(
            Map<String, Master> masters, Function<String, Map<String, TopicConfig>> topicsAt) {
        Map<String, Set<String>> groups = new HashMap<>();
        masters.forEach((group, master) -> {
            for (TopicConfig topic : topicsAt.apply(master.address()).values()) {
                if (Topic.isUserTopic(topic.topicName())
                        && topic.writeQueueNums() > 0
                        && (topic.perm() & QueueData.PERM_WRITE) != 0) {
                    groups.computeIfAbsent(topic.topicName(), _ -> new TreeSet<>()).add(group);
                }
            }
        });
        return groups.isEmpty() ? Set.of(masters.keySet()) : Set.copyOf(groups.values());
    }

    /**
     * Returns the advice. It omits groups that cannot fail over, for which the check reports an
     * error.
     */
    List<Finding> findings(long failureDetectionMs) {
        Map<Kind, Set<String>> outcomes = new EnumMap<>(Kind.class);
        ResilienceCheck check = new ResilienceCheck(layout);
        for (GroupLayout group : layout.groups()) {
            if (check.groupsAffectedBy(group.master()).contains(group.name())) {
                continue;
            }
            for (Set<String> placement : placements) {
                if (placement.contains(group.name())) {
                    outcomes.computeIfAbsent(outcome(group, placement), _ -> new TreeSet<>())
                            .add(group.name());
                }
            }
        }
        List<Finding> findings = new ArrayList<>();
        if (!outcomes.isEmpty()) {
            // The voters wait a tenth longer than the lease.
            long seconds = Math.ceilDiv(failureDetectionMs + failureDetectionMs / 10, 1_000);
            findings.add(Kind.CLIENTS_AWAIT_ELECTION.of("", List.of(Long.toString(seconds))));
        }
        outcomes.forEach((kind, groups) -> findings.add(kind.of("", List.copyOf(groups))));
        return findings;
    }

    private Kind outcome(GroupLayout group, Set<String> placement) {
        Master master = master(group.name());
        // A master that cannot hold the floating address publishes its own.
        if (balanced.contains(group.name())
                || master.address()
                        .startsWith(
                                group.options().getOrDefault(FloatingAddress.OPTION, "") + ":")) {
            return Kind.CLIENTS_FOLLOW_ADDRESS;
        }
        long lost =
                placement.stream()
                        .filter(each -> master(each).node().equals(master.node()))
                        .count();
        return lost < Math.min(placement.size(), SEND_ATTEMPTS)
                ? Kind.CLIENTS_RETRY
                : Kind.CLIENTS_AWAIT_ROUTES;
    }

    private Master master(String group) {
        return Objects.requireNonNull(masters.get(group));
    }
}
