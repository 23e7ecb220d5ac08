package io.waystation.controller.options;

import io.waystation.controller.ControllerState;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.ReplaceConfiguration;
import io.waystation.controller.Revision;
import io.waystation.internal.replication.ZonePolicy;
import io.waystation.internal.route.FloatingAddress;
import io.waystation.internal.route.PublishedAddress;
import io.waystation.internal.topology.NodeInfo;
import io.waystation.spi.Check;
import io.waystation.spi.text.Text;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Validates group options against each other and against the topology. */
public final class GroupOptionRules {
    private GroupOptionRules() {}

    /**
     * Checks that a change of the configuration document leaves every group able to accept writes.
     *
     * @param values the whole document after the change; each value has already been validated
     *     individually
     * @throws io.waystation.spi.WaystationException ({@code ERROR}) if the options conflict with
     *     each other or with the topology
     */
    public static void check(ControllerState state, Map<String, String> values) {
        long revision = state.configuration().revision();
        ControllerState next =
                state.apply(
                                new ReplaceConfiguration(
                                        Long.MIN_VALUE, "", 0, revision, Revision.NONE, values))
                        .state();
        for (GroupRecord group : next.groups().values()) {
            GroupRecord before = state.groups().getOrDefault(group.group(), group);
            ZonePolicy policy = ZonePolicy.of(group.options());
            Check.input(
                    !lacksZones(group) || lacksZones(before),
                    Text.of(
                                    "MIN_ZONES_UNREACHABLE",
                                    "Group {0} would refuse all writes: minZones is {1}, but its"
                                            + " replicas {2} are in the zones {3}. Add a replica in"
                                            + " another zone, or lower minZones.",
                                    group.group(),
                                    policy.minZones(),
                                    group.desiredMembers(),
                                    policy.zonesOf(group.desiredMembers()))
                            .at("value"));
            Optional<FloatingAddress> address = FloatingAddress.of(group.options());
            if (!address.equals(FloatingAddress.of(before.options()))
                    || !before.desiredMembers().containsAll(group.desiredMembers())) {
                address.ifPresent(floating -> checkFloating(next, group, floating.host()));
            }
            PublishedAddress published = PublishedAddress.of(group.options());
            Check.input(
                    address.isEmpty() || published.internal().isEmpty(),
                    Text.of(
                                    "PUBLISHED_ADDRESS_AND_FLOATING",
                                    "Group {0} can have a floatingAddress or a publishedAddress,"
                                            + " but not both",
                                    group.group())
                            .at("value"));
            if (!published.equals(PublishedAddress.of(before.options()))) {
                checkPublished(next, group, published);
            }
        }
    }

    private static void checkPublished(
            ControllerState state, GroupRecord group, PublishedAddress published) {
        for (GroupRecord other : state.groups().values()) {
            PublishedAddress taken = PublishedAddress.of(other.options());
            Check.input(
                    other.group().equals(group.group())
                            || !(isSame(published.internal(), taken.internal())
                                    || isSame(published.external(), taken.external())),
                    Text.of(
                                    "PUBLISHED_ADDRESS_IN_USE",
                                    "Groups {0} and {1} cannot publish the same address; give each"
                                            + " a port of its own",
                                    group.group(),
                                    other.group())
                            .at("value"));
        }
        // Such an address would pass its probe for as long as that node is the master.
        for (NodeInfo node : state.topology().nodes().values()) {
            String own =
                    node.endpoints().host() + ":" + state.topology().port(node.id(), group.group());
            Check.input(
                    !isSame(published.forNodes().replaceAll("[\\[\\]]", ""), own),
                    Text.of(
                                    "PUBLISHED_ADDRESS_OF_NODE",
                                    "{0} is the address of node {1}; enter that of the load"
                                            + " balancer",
                                    published.forNodes(),
                                    node.id())
                            .at("value"));
        }
    }

    private static boolean isSame(String address, String other) {
        return !address.isEmpty() && address.equalsIgnoreCase(other);
    }

    private static void checkFloating(ControllerState state, GroupRecord group, String host) {
        Check.input(
                state.groups().values().stream()
                                .filter(each ->
                                        host.equals(each.options().get(FloatingAddress.OPTION)))
                                .count()
                        == 1,
                Text.of(
                                "FLOATING_ADDRESS_IN_USE",
                                "{0} is the floating address of another group",
                                host)
                        .at("value"));
        Check.input(
                state.topology().nodes().values().stream()
                        .noneMatch(node -> node.endpoints().host().equals(host)),
                Text.of(
                                "FLOATING_ADDRESS_OF_NODE",
                                "{0} is the address of a node; a floating address must be unused",
                                host)
                        .at("value"));
        List<Integer> ports =
                group.desiredMembers().stream()
                        .map(node -> state.topology().port(node, group.group()))
                        .distinct()
                        .toList();
        Check.input(
                ports.size() == 1 && ports.getFirst() != 0,
                Text.of(
                                "FLOATING_ADDRESS_PORTS",
                                "A floating address needs the same fixed port on all replicas, but"
                                        + " group {0} has {1}",
                                group.group(),
                                ports)
                        .at("value"));
    }

    private static boolean lacksZones(GroupRecord group) {
        return ZonePolicy.of(group.options()).refuses(group.desiredMembers());
    }
}
