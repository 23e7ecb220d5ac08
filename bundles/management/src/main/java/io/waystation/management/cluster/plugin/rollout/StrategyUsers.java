package io.waystation.management.cluster.plugin.rollout;

import io.waystation.controller.admin.ControllerView;
import io.waystation.internal.settings.catalog.StrategyName;
import io.waystation.internal.topology.GroupDefinition;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.Polling;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.connect.GroupReader;
import io.waystation.management.core.connect.Replica;
import io.waystation.spi.GroupName;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/**
 * Finds the broker groups that depend on a plugin's replication strategies. Thread-safe; its
 * methods block, and throw a {@link ManagementException} (FAILED) if the groups cannot be read.
 */
record StrategyUsers(GroupReader reader) {

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(60);

    /** Returns the names of the groups that use any of the strategies. */
    List<String> groups(Collection<String> strategies) {
        return using(strategies).stream().map(BrokerGroup::name).toList();
    }

    /** Returns the groups whose strategy is neither shipped nor among the given ones. */
    List<String> groupsWithout(Collection<String> strategies) {
        return matching(name ->
                        !name.isEmpty()
                                && !StrategyName.SHIPPED.contains(name)
                                && !strategies.contains(name))
                .stream()
                .map(BrokerGroup::name)
                .toList();
    }

    /**
     * Returns those of the {@link #groups} that have a master, but a replica that is not in sync.
     */
    List<String> degraded(Collection<String> strategies) {
        return using(strategies).stream()
                .filter(group -> BrokerGroup.allHaveMasters(List.of(group)))
                .filter(group -> !group.members().stream().allMatch(node -> isInSync(group, node)))
                .map(BrokerGroup::name)
                .toList();
    }

    /** Returns those of the {@link #groups} whose replica on a node is in sync. */
    List<String> inSyncOn(String node, Collection<String> strategies) {
        return using(strategies).stream()
                .filter(group -> isInSync(group, node))
                .map(BrokerGroup::name)
                .toList();
    }

    /** Waits until a node's replicas of the groups are in sync again. */
    void awaitInSync(String node, List<String> groups) {
        if (groups.isEmpty()) {
            return;
        }
        List<String> late =
                Polling.until(
                        () -> {
                            GroupReader.Reading reading = reader.read();
                            return groups.stream()
                                    .filter(group -> !hasRecovered(reading, group, node))
                                    .toList();
                        },
                        List::isEmpty,
                        RECOVERY_TIMEOUT.toNanos());
        if (!late.isEmpty()) {
            throw Reason.FAILED.because(
                    "PLUGIN_SYNC_TIMEOUT",
                    "The replicas of {0} were not in sync again within 60 s",
                    String.join(", ", late));
        }
    }

    private List<BrokerGroup> using(Collection<String> strategies) {
        return strategies.isEmpty() ? List.of() : matching(strategies::contains);
    }

    private List<BrokerGroup> matching(Predicate<String> isStrategy) {
        GroupReader.Reading reading =
                Polling.until(reader::read, _ -> true, READ_TIMEOUT.toNanos());
        return reading.groups().stream()
                .filter(group -> isStrategy.test(strategy(reading, group)))
                .toList();
    }

    /** A group whose replicas do not respond reports no strategy, but the topology has it. */
    private static String strategy(GroupReader.Reading reading, BrokerGroup group) {
        ControllerView view = reading.view();
        GroupDefinition definition =
                view == null
                        ? null
                        : view.state().topology().groups().get(new GroupName(group.name()));
        return group.strategy().isEmpty() && definition != null
                ? definition.initialStrategy()
                : group.strategy();
    }

    private static boolean hasRecovered(GroupReader.Reading reading, String name, String node) {
        // The controller lists every group, so one that it omits has been deleted.
        return reading.groups().stream()
                .filter(group -> group.name().equals(name))
                .findFirst()
                .map(group ->
                        isInSync(group, node)
                                || (reading.view() != null && !group.members().contains(node)))
                .orElse(reading.view() != null);
    }

    private static boolean isInSync(BrokerGroup group, String node) {
        return BrokerGroup.allHaveMasters(List.of(group))
                && group.replicas().stream()
                        .filter(replica -> replica.node().equals(node))
                        .anyMatch(replica ->
                                replica.state() == Replica.State.MASTER
                                        || (replica.state() == Replica.State.SLAVE
                                                && replica.inSync()));
    }
}
