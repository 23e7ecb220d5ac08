package io.waystation.management.settings;

import io.waystation.controller.GroupRecord;
import io.waystation.controller.admin.ControllerView;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.settings.SettingsPlan.Difference;
import io.waystation.management.transfer.GroupDefaults;
import io.waystation.spi.NodeId;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.spi.settings.catalog.SettingsCatalog;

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
    List<String> of(Difference change) {
        List<String> effects = new ArrayList<>();
        warning(change).ifPresent(effects::add);
        if (change.key().equals(FLUSH) || GroupDefaults.optionOf(change.key()).isPresent()) {
            controller.get().ifPresent(view -> effects.addAll(onGroups(change, view)));
        }
        return effects;
    }

    /** Returns the consequence of changing a setting on only some of the nodes. */
    static Optional<String> ofSomeNodes(String key) {
        return SettingsCatalog.find(key)
                .flatMap(
                        _ ->
                                switch (SettingsCatalog.ownerOf(key)) {
                                    case DATA ->
                                            Optional.of(
                                                    key
                                                            + " changes on every replica of the"
                                                            + " groups that these nodes host");
                                    case INSTALLATION, SITE ->
                                            Optional.of(
                                                    key
                                                            + " should have the same value on every"
                                                            + " node");
                                    case NODE -> Optional.empty();
                                });
    }

    private static List<String> onGroups(Difference change, ControllerView view) {
        List<String> effects = new ArrayList<>();
        for (GroupRecord group : view.state().groups().values()) {
            if (!group.desiredMembers().contains(new NodeId(change.node()))) {
                continue;
            }
            if (overrides(group, change.key())) {
                effects.add(
                        "Group "
                                + group.group()
                                + " keeps its own value in place of "
                                + change.key());
            } else {
                String strategy = strategy(view, group);
                check(change, group, strategy);
                if (change.key().equals(MIN_IN_SYNC)
                        && strategy.equals("sync")
                        && Long.parseLong(change.after()) == group.desiredMembers().size()) {
                    effects.add(
                            "Group "
                                    + group.group()
                                    + " then needs every replica: any stopped node can block its"
                                    + " writes");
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
            throw new ManagementException(
                    Reason.INVALID,
                    "Group " + group.group() + " uses raft, which requires store.flush=sync");
        }
        int replicas = group.desiredMembers().size();
        if (change.key().equals(MIN_IN_SYNC)
                && strategy.equals("sync")
                && Long.parseLong(change.after()) > replicas) {
            throw new ManagementException(
                    Reason.INVALID,
                    "Group "
                            + group.group()
                            + " has only "
                            + replicas
                            + " replicas: lower broker.minInSync, or add replicas first");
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

    private static Optional<String> warning(Difference change) {
        String key = change.key();
        String value =
                SettingsCatalog.find(key).map(each -> each.readable(change.after())).orElse("");
        boolean isLower = isLowerLimit(change);
        String text =
                switch (key) {
                    case "broker.retention.hours" ->
                            isLower ? deletion("Messages older than " + value) : "";
                    case "broker.retention.bytes" ->
                            isLower ? deletion("The oldest messages beyond " + value) : "";
                    case "broker.retention.diskPercent" ->
                            isLower && !change.after().equals("100")
                                    ? deletion("The oldest messages above a disk use of " + value)
                                    : "";
                    case FLUSH ->
                            value.equals("async")
                                    ? "A power failure can lose acknowledged messages"
                                    : "";
                    case MIN_IN_SYNC, "broker.belowMinimum" ->
                            isLower || value.equals("degrade")
                                    ? "Fewer replicas may acknowledge a message, so that fewer"
                                            + " failed disks can lose it"
                                    : "";
                    case "console.insecure" ->
                            value.equals("true")
                                    ? "Passwords travel unencrypted, unless a proxy adds TLS"
                                    : accessWarning(key);
                    default -> accessWarning(key);
                };
        return Optional.of(text).filter(each -> !each.isEmpty());
    }

    private static String deletion(String messages) {
        return messages + " are deleted permanently when the change takes effect, read or not";
    }

    private static String accessWarning(String key) {
        if (key.startsWith("console.") || key.startsWith("api.")) {
            return "The address or certificate of the console and the API may change";
        }
        if (key.startsWith("tls.")) {
            return "Clients and other nodes must trust the node's certificate, and it theirs";
        }
        return key.endsWith(".address") || key.endsWith("port") || key.endsWith("Port")
                ? "Clients and firewalls may need the new address"
                : "";
    }

    /** Compares two limits, of which 0 means none. */
    private static boolean isLowerLimit(Difference change) {
        return limit(change.after()) < limit(change.before());
    }

    private static long limit(String text) {
        return text.matches("[1-9][0-9]{0,17}") ? Long.parseLong(text) : Long.MAX_VALUE;
    }
}
