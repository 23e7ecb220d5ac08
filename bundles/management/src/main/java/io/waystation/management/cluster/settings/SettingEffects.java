package io.waystation.management.cluster.settings;

import io.waystation.controller.GroupRecord;
import io.waystation.controller.admin.ControllerView;
import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.settings.SettingsPlan.Difference;
import io.waystation.spi.NodeId;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Checks a change of node settings against the cluster, and describes its consequences.
 *
 * @param controller returns the controller's view, which is empty on a standalone node. It is only
 *     called for settings that depend on the groups, so that the others can change without a leader
 */
record SettingEffects(Supplier<Optional<ControllerView>> controller) {
    private static final String MIN_IN_SYNC = "broker.minInSync";
    private static final String FLUSH = "store.flush";

    /**
     * Returns the consequences of one changed value.
     *
     * @throws ManagementException INVALID if a broker group could not work with it
     */
    List<Text> of(Difference change) {
        List<Text> effects = new ArrayList<>();
        warning(change).ifPresent(effects::add);
        if (change.key().equals(FLUSH) || GroupDefaults.optionOf(change.key()).isPresent()) {
            controller.get().ifPresent(view -> effects.addAll(onGroups(change, view)));
        }
        return effects;
    }

    /** Returns the consequence of changing a setting on only some of the nodes. */
    static Optional<Text> ofSomeNodes(String key) {
        return SettingsCatalog.find(key)
                .flatMap(_ ->
                        switch (SettingsCatalog.ownerOf(key)) {
                            case DATA ->
                                    Optional.of(
                                            Text.of(
                                                    "EFFECT_ALL_REPLICAS",
                                                    "{0} changes on every replica of the"
                                                            + " groups that these nodes host",
                                                    key));
                            case INSTALLATION, SITE ->
                                    Optional.of(
                                            Text.of(
                                                    "EFFECT_NODES_DIFFER",
                                                    "{0} should have the same value on"
                                                            + " every node",
                                                    key));
                            case NODE -> Optional.empty();
                        });
    }

    private static List<Text> onGroups(Difference change, ControllerView view) {
        List<Text> effects = new ArrayList<>();
        for (GroupRecord group : view.state().groups().values()) {
            if (!group.desiredMembers().contains(new NodeId(change.node()))) {
                continue;
            }
            if (overrides(group, change.key())) {
                effects.add(
                        Text.of(
                                "EFFECT_GROUP_OVERRIDES",
                                "Group {0} keeps its own value in place of {1}",
                                group.group(),
                                change.key()));
            } else {
                String strategy = strategy(view, group);
                check(change, group, strategy);
                if (change.key().equals(MIN_IN_SYNC)
                        && strategy.equals("sync")
                        && GroupOptions.minInSyncOf(change.after())
                                == group.desiredMembers().size()) {
                    effects.add(
                            Text.of(
                                    "EFFECT_EVERY_REPLICA_NEEDED",
                                    "Group {0} then needs every replica: any stopped node can block"
                                            + " its writes",
                                    group.group()));
                }
            }
        }
        return effects;
    }

    static boolean overrides(GroupRecord group, String key) {
        return GroupDefaults.optionOf(key).filter(group.options()::containsKey).isPresent();
    }

    private static void check(Difference change, GroupRecord group, String strategy) {
        if (change.key().equals(FLUSH)
                && change.after().equals("async")
                && strategy.equals("raft")) {
            throw Reason.INVALID.because(
                    "SETTING_RAFT_FLUSH",
                    "Group {0} uses raft, which requires store.flush=sync",
                    group.group());
        }
        int replicas = group.desiredMembers().size();
        if (change.key().equals(MIN_IN_SYNC)
                && strategy.equals("sync")
                && GroupOptions.minInSyncOf(change.after()) > replicas) {
            throw Reason.INVALID.because(
                    "SETTING_MIN_IN_SYNC",
                    "Group {0} has only {1} replicas: lower broker.minInSync, or add replicas"
                            + " first",
                    group.group(),
                    replicas);
        }
    }

    private static String strategy(ControllerView view, GroupRecord group) {
        String reported =
                view.replicas().stream()
                        .filter(replica -> replica.group().equals(group.group()))
                        .map(replica -> replica.options().getOrDefault(GroupOptions.STRATEGY, ""))
                        .findFirst()
                        .orElse("");
        return group.options()
                .getOrDefault(GroupOptions.STRATEGY, group.isSelfElected() ? "raft" : reported);
    }

    private static Optional<Text> warning(Difference change) {
        String key = change.key();
        String value =
                SettingsCatalog.find(key).map(each -> each.readable(change.after())).orElse("");
        boolean isLower = isLowerLimit(change);
        Text text =
                switch (key) {
                    case "broker.retention.hours" ->
                            isLower
                                    ? deletion(
                                            Text.of(
                                                    "MESSAGES_OLDER_THAN",
                                                    "Messages older than {0}",
                                                    value))
                                    : Text.EMPTY;
                    case "broker.retention.bytes" ->
                            isLower
                                    ? deletion(
                                            Text.of(
                                                    "MESSAGES_BEYOND_SIZE",
                                                    "The oldest messages beyond {0}",
                                                    value))
                                    : Text.EMPTY;
                    case "broker.retention.diskPercent" ->
                            isLower && !change.after().equals("100")
                                    ? deletion(
                                            Text.of(
                                                    "MESSAGES_ABOVE_DISK_USE",
                                                    "The oldest messages above a disk use of {0}",
                                                    value))
                                    : Text.EMPTY;
                    case FLUSH ->
                            value.equals("async")
                                    ? Text.of(
                                            "EFFECT_ASYNC_FLUSH",
                                            "A power failure can lose acknowledged messages")
                                    : Text.EMPTY;
                    case MIN_IN_SYNC, "broker.belowMinimum" ->
                            isLower || value.equals("degrade")
                                    ? Text.of(
                                            "EFFECT_FEWER_REPLICAS",
                                            "Fewer replicas may acknowledge a message, so that"
                                                    + " fewer failed disks can lose it")
                                    : Text.EMPTY;
                    case "console.insecure" ->
                            value.equals("true")
                                    ? Text.of(
                                            "EFFECT_NO_HTTPS",
                                            "Passwords travel unencrypted, unless a proxy adds TLS")
                                    : accessWarning(key);
                    default -> accessWarning(key);
                };
        return Optional.of(text).filter(each -> !each.isEmpty());
    }

    private static Text deletion(Text messages) {
        return Text.of(
                "EFFECT_DELETION",
                "{0} are deleted permanently when the change takes effect, read or not",
                messages);
    }

    private static Text accessWarning(String key) {
        if (key.startsWith("console.") || key.startsWith("api.")) {
            return Text.of(
                    "EFFECT_CONSOLE_ADDRESS",
                    "The address or certificate of the console and the API may change");
        }
        if (key.startsWith("tls.")) {
            return Text.of(
                    "EFFECT_CERTIFICATE",
                    "Clients and other nodes must trust the node's certificate, and it theirs");
        }
        return key.endsWith(".address") || key.endsWith("port") || key.endsWith("Port")
                ? Text.of("EFFECT_ADDRESS", "Clients and firewalls may need the new address")
                : Text.EMPTY;
    }

    /** Compares two limits, of which 0 means none. */
    private static boolean isLowerLimit(Difference change) {
        return limit(change.after()) < limit(change.before());
    }

    private static long limit(String text) {
        if (text.equals(GroupOptions.AUTO)) {
            return GroupOptions.minInSyncOf(text);
        }
        return text.matches("[1-9][0-9]{0,17}") ? Long.parseLong(text) : Long.MAX_VALUE;
    }
}
