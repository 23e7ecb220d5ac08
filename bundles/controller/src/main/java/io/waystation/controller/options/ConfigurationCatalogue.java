package io.waystation.controller.options;

import io.waystation.controller.Configuration;
import io.waystation.controller.ControllerState;
import io.waystation.controller.GroupRecord;
import io.waystation.internal.route.ZoneNetworks;
import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.internal.settings.catalog.StrategyName;
import io.waystation.internal.topology.GroupDefinition;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.spi.Check;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.spi.settings.Scope;
import io.waystation.spi.settings.Setting;
import io.waystation.spi.settings.ValueType;
import io.waystation.spi.text.Coded;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The keys of the configuration document and their valid values. Immutable. */
public final class ConfigurationCatalogue {
    private static final String RAFT = "raft";

    private static final Setting MEMBERS =
            Setting.group(
                    Configuration.MEMBERS,
                    new NodeList(),
                    "Nodes that host a replica, preferred master first. Change it with"
                            + " 'broker-group add-replica' and 'remove-replica', which check the"
                            + " preconditions.");

    /** The options of each broker group: {@code group.NAME.OPTION}. */
    public static final List<Setting> GROUP_OPTIONS =
            Stream.concat(SettingsCatalog.of(Scope.GROUP).stream(), Stream.of(MEMBERS)).toList();

    private static final Setting DRAINED =
            cluster(
                    "node.NAME." + Configuration.DRAINED,
                    new ValueType.Choice(List.of("true")),
                    "The node does not become master of any group while another replica is"
                            + " eligible.");

    private static final Setting VOTERS =
            cluster(
                    Configuration.VOTERS,
                    new NodeList(),
                    "Voters of the controller. Change them with 'voter add' and 'voter remove',"
                            + " which preview the effect.");

    private static final Setting NETWORKS =
            cluster(
                    "zone.NAME.networks",
                    new NetworkList(),
                    "Networks whose clients belong to the zone unless they declare another. Write"
                            + " the zone's name in lower case.");

    /** The setting from which the lease and the related timeouts derive. */
    public static final Setting FAILURE_DETECTION =
            new Setting(
                    Scope.CLUSTER,
                    Configuration.FAILURE_DETECTION,
                    new ValueType.Whole(
                            NodeTransport.DEFAULT_FAILURE_DETECTION_MS,
                            Configuration.FAILURE_DETECTION_MS_MAX),
                    Integer.toString(NodeTransport.DEFAULT_FAILURE_DETECTION_MS),
                    "How long a master may be silent before it is replaced, in all broker groups."
                            + " A longer time tolerates pauses, such as VM snapshots, but delays"
                            + " failovers. Planned hand-overs do not wait for it.");

    /** The keys that do not belong to a broker group. */
    public static final List<Setting> CLUSTER_OPTIONS =
            List.of(FAILURE_DETECTION, DRAINED, NETWORKS, VOTERS);

    /** The maximum number of voters. More would make decisions slower but no safer. */
    public static final int VOTERS_MAX = 5;

    private static final Pattern NODE_KEY =
            Pattern.compile("node\\.([A-Za-z0-9._-]{1,64})\\." + Configuration.DRAINED);

    private static final Pattern ZONE_KEY =
            Pattern.compile("zone\\.[a-z0-9][a-z0-9._-]{0,62}\\.networks");

    private static final Pattern KEY = Pattern.compile("group\\.([A-Za-z0-9_-]{1,64})\\.(\\w+)");

    private ConfigurationCatalogue() {}

    private static Setting cluster(String key, ValueType type, String description) {
        return new Setting(Scope.CLUSTER, key, type, "", description);
    }

    private record NodeList() implements ValueType, Coded {
        private static final String NODE = "[A-Za-z0-9._-]{1,64}";

        @Override
        public Object parse(String text) {
            List<String> names = List.of(text.split("\\+", -1));
            if (names.stream().filter(name -> name.matches(NODE)).distinct().count()
                    < names.size()) {
                throw new IllegalArgumentException(text);
            }
            return text;
        }

        @Override
        public String range() {
            return text().toString();
        }

        @Override
        public io.waystation.spi.text.Text text() {
            return io.waystation.spi.text.Text.of("VALUES_NODE_NAMES", "node names separated by +");
        }
    }

    private record NetworkList() implements ValueType, Coded {
        @Override
        public Object parse(String text) {
            if (text.equals(Configuration.NO_NETWORKS)) {
                return text;
            }
            try {
                ZoneNetworks _ =
                        ZoneNetworks.of(
                                Stream.of(text.split("\\+", -1))
                                        .map(network -> "zone@" + network)
                                        .toList());
                return text;
            } catch (WaystationException e) {
                throw new IllegalArgumentException(text, e);
            }
        }

        @Override
        public String range() {
            return text().toString();
        }

        @Override
        public io.waystation.spi.text.Text text() {
            return io.waystation.spi.text.Text.of(
                    "VALUES_NETWORKS",
                    "networks such as 10.1.0.0/16 separated by +, or {0}",
                    Configuration.NO_NETWORKS);
        }
    }

    /**
     * Converts an option as a user wrote it ({@code 3d}, {@code SYNC}) to the form that {@link
     * #check} accepts.
     */
    public static String normalize(String key, String value) {
        if (key.equals(FAILURE_DETECTION.key())) {
            return FAILURE_DETECTION.normalize(value);
        }
        Matcher matcher = KEY.matcher(key);
        Setting option = matcher.matches() ? option(matcher.group(2)) : null;
        return option == null ? value : option.normalize(value);
    }

    /**
     * Validates one value of the document, and checks that its group or node exists.
     *
     * @param state the current controller state
     * @throws WaystationException ({@code ERROR}) if the key or value is invalid; the message lists
     *     what is allowed
     */
    public static void check(String key, String value, ControllerState state) {
        if (key.equals(VOTERS.key())) {
            checkValue(key, value, VOTERS);
            if (value.split("\\+").length > VOTERS_MAX) {
                throw refused(
                        Text.of(
                                        "OPTION_TOO_MANY_NODES",
                                        "{0} names more than {1} nodes",
                                        key,
                                        VOTERS_MAX)
                                .at("value"));
            }
            return;
        }
        if (key.equals(FAILURE_DETECTION.key())) {
            checkValue(key, value, FAILURE_DETECTION);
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
        Setting option = matcher.matches() ? option(matcher.group(2)) : null;
        if (option == null) {
            throw refused(
                    Text.of(
                            "OPTION_UNKNOWN",
                            "Unknown key {0}; the keys are {1}. Change other settings, such as"
                                    + " broker.retention.hours, with 'waystation settings set'",
                            key,
                            keys()));
        }
        GroupRecord group = state.group(new GroupName(matcher.group(1)));
        if (group == null) {
            throw refused(
                    Text.of(
                            "OPTION_NO_GROUP",
                            "There is no group {0} (in {1})",
                            matcher.group(1),
                            key));
        }
        checkValue(key, value, option);
        if (option.key().equals(GroupOptions.STRATEGY) && value.equals(RAFT)) {
            checkFsyncEnabled(group);
            checkControllerElects(group, state);
        }
    }

    /**
     * Checks that all nodes understand an option.
     *
     * @throws WaystationException ({@code ERROR}) if it needs a higher feature level
     */
    public static void checkLevel(String key, String value, ClusterFeatures features) {
        if (key.endsWith("." + GroupOptions.MIN_IN_SYNC) && value.equals(GroupOptions.AUTO)) {
            features.require(FeatureLevel.V7, key + "=" + value);
        }
    }

    /** Returns the {@code minInSync} of a new or restored group with so many replicas. */
    public static String initialMinInSync(int replicas, ClusterFeatures features) {
        if (replicas > 1) {
            return Integer.toString(GroupOptions.DEFAULT.minInSync());
        }
        return features.isEnabled(FeatureLevel.V7) ? GroupOptions.AUTO : "1";
    }

    /**
     * Checks that all replicas fsync their writes, as the Raft strategy requires. Otherwise a
     * majority could lose acknowledged entries and then elect a replica that never had them.
     */
    private static void checkFsyncEnabled(GroupRecord group) {
        group.registrations()
                .forEach((node, registration) ->
                        Check.input(
                                registration.report().identity().forcesToDevice(),
                                Text.of(
                                                "RAFT_NEEDS_SYNC_FLUSH",
                                                "Group {0} cannot change to strategy raft:"
                                                        + " it requires store.flush=sync, which"
                                                        + " node {1} does not use",
                                                group.group(),
                                                node)
                                        .at("value")));
    }

    /** A broker cannot change directly between two strategies that elect their own master. */
    private static void checkControllerElects(GroupRecord group, ControllerState state) {
        GroupDefinition definition = state.topology().groups().get(group.group());
        Check.input(
                definition == null
                        || StrategyName.SHIPPED.contains(definition.initialStrategy())
                        || !group.isSelfElected()
                        || !group.strategyEpoch().isFirst(),
                Text.of(
                        "STRATEGY_PLUGIN_TO_RAFT",
                        "Group {0} cannot change from a plugin's strategy to raft. Change it to"
                                + " sync first",
                        group.group()));
    }

    private static void checkNode(String key, String node, ControllerState state) {
        boolean isKnown =
                state.groups().values().stream()
                        .flatMap(group -> group.members().stream())
                        .anyMatch(member -> member.value().equals(node));
        if (!isKnown) {
            throw refused(
                    Text.of(
                                    "OPTION_NO_REPLICA",
                                    "There is no replica on node {0} (in {1})",
                                    node,
                                    key)
                            .at("value"));
        }
    }

    private static void checkValue(String key, String value, Setting option) {
        if (!option.isNormalized(value)) {
            throw refused(option.invalid(key, value).at("value"));
        }
    }

    private static @Nullable Setting option(String name) {
        return GROUP_OPTIONS.stream()
                .filter(option -> option.key().equals(name))
                .findFirst()
                .orElse(null);
    }

    private static String keys() {
        return Stream.concat(
                        GROUP_OPTIONS.stream().map(option -> "group.NAME." + option.key()),
                        CLUSTER_OPTIONS.stream().map(Setting::key))
                .collect(Collectors.joining(", "));
    }

    private static WaystationException refused(Text message) {
        return new WaystationException(Category.ERROR, message);
    }
}
