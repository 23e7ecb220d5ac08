package io.waystation.controller;

import io.waystation.spi.Check;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.spi.replication.ZonePolicy;
import io.waystation.spi.route.ZoneNetworks;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Which keys the configuration document may have, and which values. */
public final class ConfigurationCatalogue {
    private static final String RAFT = "raft";
    private static final Choice STRATEGIES = new Choice(List.of("sync", "async", RAFT));

    /** Of each broker group: {@code group.NAME.OPTION}. */
    public static final List<Option> GROUP_OPTIONS =
            List.of(
                    new Option(
                            "minInSync",
                            new Whole(1, 99),
                            "The smallest number of replicas in sync, the master among them, with"
                                    + " which strategy sync takes writes."),
                    new Option(
                            "belowMinimum",
                            new Choice(List.of("refuse", "degrade")),
                            "What strategy sync does with fewer: refuse writes, or go on with"
                                    + " those that there are."),
                    new Option(
                            "inSyncLagMs",
                            new Whole(1, 3_600_000),
                            "A replica that holds a commit back for longer, in milliseconds, is"
                                    + " no longer in sync until it has caught up."),
                    new Option(
                            GroupOptions.STRATEGY,
                            STRATEGIES,
                            "When a send is answered: sync, when every replica in sync has the"
                                    + " message; async, when the master has it; raft, when more"
                                    + " than half of the replicas have it, which then elect their"
                                    + " master themselves."),
                    new Option(
                            GroupOptions.RETENTION_HOURS,
                            new Whole(0, 500_000),
                            "Messages older than this are deleted, read or not. 0: none is, for its"
                                    + " age."),
                    new Option(
                            GroupOptions.RETENTION_BYTES,
                            new Whole(0, 1_000_000_000_000_000L),
                            "Size of the group's log beyond which its oldest messages are deleted."
                                    + " 0: no bound."),
                    new Option(
                            Configuration.MEMBERS,
                            new Nodes(),
                            "Nodes that have a replica, the preferred master first. To change it,"
                                    + " broker-group add-replica and remove-replica look first"
                                    + " whether it can be."),
                    new Option(
                            ZonePolicy.MIN_ZONES,
                            new Whole(1, 9),
                            "The number of zones that must store a message before strategy sync or"
                                    + " raft acknowledges it. Default: 1."),
                    new Option(
                            ZonePolicy.BELOW_MIN_ZONES,
                            new Choice(List.of("refuse", "degrade")),
                            "What the group does while fewer zones are in sync: refuse writes (the"
                                    + " default), or continue in the surviving zones."));

    /** Of each node: {@code node.NAME.OPTION}. */
    public static final Option DRAINED =
            new Option(
                    Configuration.DRAINED,
                    new Choice(List.of("true")),
                    "The node is not to be master of anything while another replica can be.");

    /** Of the cluster. */
    public static final Option VOTERS =
            new Option(
                    Configuration.VOTERS,
                    new Nodes(),
                    "Nodes that together decide who is master. To change it, voter add and voter"
                            + " remove say first what that means.");

    /** Of each zone: {@code zone.NAME.OPTION}. */
    public static final Option NETWORKS =
            new Option(
                    "networks",
                    new Networks(),
                    "Where clients are that belong to the zone unless they declare another.");

    /** More make decisions slower, and none safer. */
    public static final int VOTERS_MAX = 5;

    /** Group options that nodes at feature level 1 would ignore. */
    private static final Set<String> LEVEL_2_OPTIONS =
            Set.of(ZonePolicy.MIN_ZONES, ZonePolicy.BELOW_MIN_ZONES);

    private static final Pattern NODE_KEY =
            Pattern.compile("node\\.([A-Za-z0-9._-]{1,64})\\." + Configuration.DRAINED);

    private static final Pattern ZONE_KEY =
            Pattern.compile("zone\\.[a-z0-9][a-z0-9._-]{0,62}\\." + NETWORKS.name());

    private static final Pattern KEY = Pattern.compile("group\\.([A-Za-z0-9_-]{1,64})\\.(\\w+)");

    private ConfigurationCatalogue() {}

    /**
     * An option of a broker group.
     *
     * @param description a sentence for people
     */
    public record Option(String name, Values values, String description) {}

    /** Which values there are; says so to people. */
    public sealed interface Values {
        boolean allow(String value);
    }

    private record Whole(long min, long max) implements Values {
        @Override
        public boolean allow(String value) {
            // As it is written out again, so that one number has one text.
            return value.matches("0|[1-9][0-9]{0,17}")
                    && Long.parseLong(value) >= min
                    && Long.parseLong(value) <= max;
        }

        @Override
        public String toString() {
            return "a number from " + min + " to " + max;
        }
    }

    private record Nodes() implements Values {
        private static final String NODE = "[A-Za-z0-9._-]{1,64}";

        @Override
        public boolean allow(String value) {
            List<String> names = List.of(value.split("\\+", -1));
            return names.stream().allMatch(name -> name.matches(NODE))
                    && names.stream().distinct().count() == names.size();
        }

        @Override
        public String toString() {
            return "names of nodes, between +";
        }
    }

    private record Networks() implements Values {
        @Override
        public boolean allow(String value) {
            if (value.equals(Configuration.NO_NETWORKS)) {
                return true;
            }
            try {
                ZoneNetworks unused =
                        ZoneNetworks.of(
                                Stream.of(value.split("\\+", -1))
                                        .map(network -> "zone@" + network)
                                        .toList());
                return true;
            } catch (WaystationException e) {
                return false;
            }
        }

        @Override
        public String toString() {
            return "networks such as 10.1.0.0/16, between +, or " + Configuration.NO_NETWORKS;
        }
    }

    private record Choice(List<String> choices) implements Values {
        @Override
        public boolean allow(String value) {
            return choices.contains(value);
        }

        @Override
        public String toString() {
            return String.join(" or ", choices);
        }
    }

    /**
     * Checks one value of the document, and that it is of something that there is.
     *
     * @param state of the controller now
     * @throws WaystationException ({@code ERROR}) that says what may be there instead
     */
    public static void check(String key, String value, ControllerState state) {
        if (key.equals(VOTERS.name())) {
            checkValue(key, value, VOTERS);
            if (value.split("\\+").length > VOTERS_MAX) {
                throw refused(key + " names more than " + VOTERS_MAX + " nodes");
            }
            return;
        }
        if (ZONE_KEY.matcher(key).matches()) {
            checkValue(key, value, NETWORKS);
            return;
        }
        Matcher node = NODE_KEY.matcher(key);
        if (node.matches()) {
            checkNode(key, node.group(1), state);
            checkValue(key, value, DRAINED);
            return;
        }
        Matcher matcher = KEY.matcher(key);
        Option option = matcher.matches() ? option(matcher.group(2)) : null;
        if (option == null) {
            throw refused("There is no key " + key + ": keys are " + keys());
        }
        GroupRecord group = state.group(new GroupName(matcher.group(1)));
        if (group == null) {
            throw refused("There is no group " + matcher.group(1) + ", which " + key + " is of");
        }
        checkValue(key, value, option);
        if (option.name().equals(GroupOptions.STRATEGY) && value.equals(RAFT)) {
            checkForced(group);
        }
    }

    /**
     * Checks that all nodes understand a group option.
     *
     * @throws WaystationException ({@code ERROR}) if it needs a higher feature level
     */
    public static void checkLevel(String key, ClusterFeatures features) {
        Matcher matcher = KEY.matcher(key);
        if (matcher.matches() && LEVEL_2_OPTIONS.contains(matcher.group(2))) {
            features.require(FeatureLevel.V2, "The option " + key);
        }
    }

    /** A majority that has forgotten what it called durable elects somebody who never had it. */
    private static void checkForced(GroupRecord group) {
        group.registrations()
                .forEach(
                        (node, registration) ->
                                Check.input(
                                        registration.report().identity().forcesToDevice(),
                                        "Group %s cannot change to strategy raft: that wants"
                                                + " store.flush=sync, and node %s has another",
                                        group.group(),
                                        node));
    }

    private static void checkNode(String key, String node, ControllerState state) {
        boolean isKnown =
                state.groups().values().stream()
                        .flatMap(group -> group.members().stream())
                        .anyMatch(member -> member.value().equals(node));
        if (!isKnown) {
            throw refused("There is no replica on a node " + node + ", which " + key + " is of");
        }
    }

    private static void checkValue(String key, String value, Option option) {
        if (!option.values().allow(value)) {
            throw refused(key + " is '" + value + "': it has to be " + option.values());
        }
    }

    private static @Nullable Option option(String name) {
        return GROUP_OPTIONS.stream()
                .filter(option -> option.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    private static String keys() {
        return GROUP_OPTIONS.stream()
                .map(option -> "group.NAME." + option.name())
                .collect(
                        Collectors.joining(
                                ", ",
                                "",
                                ", node.NAME.%s, zone.NAME.%s (in small letters), %s"
                                        .formatted(
                                                DRAINED.name(), NETWORKS.name(), VOTERS.name())));
    }

    private static WaystationException refused(String message) {
        return new WaystationException(Category.ERROR, message);
    }
}
