package io.waystation.management.cluster.config;

import io.waystation.controller.Configuration;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.admin.ControllerView;
import io.waystation.controller.admin.ReplicaView;
import io.waystation.spi.NodeId;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.spi.replication.GroupOptions.BelowMinimum;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Describes the effects of changing a broker group's options. */
final class OptionEffects {

    private static final String SYNC = "sync";
    private static final String RAFT = "raft";

    /** Descriptions of when a send is acknowledged, keyed by replication strategy. */
    private static final Map<String, String> ACK_CONDITIONS =
            Map.of(
                    SYNC,
                    "every replica in sync has the message",
                    "async",
                    "the master has the message; unreplicated messages are quarantined if it fails",
                    RAFT,
                    "more than half of its replicas have the message");

    /** The retention options, each with a description of the messages that it deletes. */
    private static final Map<String, String> RETENTION =
            new TreeMap<>(
                    Map.of(
                            GroupOptions.RETENTION_HOURS,
                            "messages older than %s hours",
                            GroupOptions.RETENTION_BYTES,
                            "the oldest messages, beyond %s bytes of its log,"));

    private OptionEffects() {}

    /** The strategy and options under which a master accepts and acknowledges writes. */
    private record Rule(String strategy, GroupOptions options) {
        static Rule of(Map<String, String> options) {
            return new Rule(
                    options.getOrDefault(GroupOptions.STRATEGY, ""),
                    GroupOptions.DEFAULT.with(options));
        }

        boolean isSync() {
            return strategy.equals(SYNC);
        }

        boolean refuses(int inSync) {
            return isSync()
                    && options.belowMinimum() == BelowMinimum.REFUSE
                    && inSync < options.minInSync();
        }

        boolean isUnsaferThan(Rule before) {
            return isSync()
                    && before.isSync()
                    && before.options.belowMinimum() == BelowMinimum.REFUSE
                    && (options.belowMinimum() == BelowMinimum.DEGRADE
                            || options.minInSync() < before.options.minInSync());
        }
    }

    /**
     * Returns the effects of applying new options to a group, one sentence each.
     *
     * @param view the controller's current view
     * @param desired the group's complete options in the configuration document after the change
     */
    static List<String> of(ControllerView view, GroupRecord group, Map<String, String> desired) {
        List<String> effects = new ArrayList<>(FailoverEffects.of(group, desired));
        describePlacement(group, desired, effects);
        group.options().keySet().stream()
                .filter(option -> !desired.containsKey(option))
                .filter(option -> !option.equals(Configuration.DRAINED))
                .filter(option -> !FailoverEffects.covers(option))
                .forEach(option ->
                        effects.add(
                                "Group %s: %s reverts to each node's own setting%s"
                                        .formatted(
                                                group.group(),
                                                option,
                                                RETENTION.containsKey(option)
                                                        ? "; messages that these do not"
                                                                + " keep are deleted"
                                                                + " permanently"
                                                        : "")));
        Optional<Map<String, String>> applied = options(view, group);
        describeDeletion(group, applied.orElse(group.options()), desired, effects);
        applied.ifPresent(now ->
                describeWriteRule(group, Rule.of(now), Rule.of(merged(now, desired)), effects));
        return effects;
    }

    /** Describes the messages that stricter retention would delete. */
    private static void describeDeletion(
            GroupRecord group,
            Map<String, String> now,
            Map<String, String> desired,
            List<String> effects) {
        RETENTION.forEach((option, messages) -> {
            if (limit(desired, option) < limit(now, option)) {
                effects.add(
                        "Group %s: %s are deleted permanently within seconds, read or not"
                                .formatted(group.group(), messages.formatted(desired.get(option))));
            }
        });
    }

    private static long limit(Map<String, String> options, String option) {
        long value = Long.parseLong(options.getOrDefault(option, "0"));
        return value == 0 ? Long.MAX_VALUE : value;
    }

    private static void describePlacement(
            GroupRecord group, Map<String, String> desired, List<String> effects) {
        List<NodeId> members = Configuration.nodes(desired, Configuration.MEMBERS);
        if (!members.isEmpty() && !members.equals(group.members())) {
            effects.add("Group %s: its replicas will be on %s".formatted(group.group(), members));
        }
        List<NodeId> drained = Configuration.nodes(desired, Configuration.DRAINED);
        if (!drained.equals(Configuration.nodes(group.options(), Configuration.DRAINED))) {
            effects.add(
                    drained.isEmpty()
                            ? "Group %s: each of its nodes may be master".formatted(group.group())
                            : "Group %s: none of %s is master while another can be"
                                    .formatted(group.group(), drained));
        }
    }

    /**
     * Returns the options that the master currently applies, or those of any replica if there is no
     * master.
     */
    private static Optional<Map<String, String>> options(ControllerView view, GroupRecord group) {
        List<ReplicaView> replicas =
                view.replicas().stream()
                        .filter(replica -> replica.group().equals(group.group()))
                        .toList();
        return replicas.stream()
                .filter(replica -> replica.node().equals(group.master()))
                .findFirst()
                .or(() -> replicas.stream().findFirst())
                .map(ReplicaView::options);
    }

    private static Map<String, String> merged(
            Map<String, String> now, Map<String, String> desired) {
        Map<String, String> all = new HashMap<>(now);
        all.putAll(desired);
        return all;
    }

    private static void describeWriteRule(
            GroupRecord group, Rule now, Rule next, List<String> effects) {
        String name = "Group " + group.group() + ": ";
        int inSync = group.inSync().size();
        boolean wasRefusing = now.refuses(inSync);
        boolean isRefusing = next.refuses(inSync);
        if (!next.strategy().equals(now.strategy())) {
            String when =
                    ACK_CONDITIONS.getOrDefault(next.strategy(), next.strategy() + " says so");
            effects.add(name + "a send is acknowledged when " + when);
            if (next.strategy().equals(RAFT) || now.strategy().equals(RAFT)) {
                effects.add(
                        name + "it accepts no writes for about a second, until it has a master");
            }
        }
        if (next.refuses(group.members().size())) {
            effects.add(
                    name
                            + "it has %s replicas, so that under strategy sync it never accepts writes"
                                    .formatted(group.members().size()));
        } else if (isRefusing && !wasRefusing) {
            effects.add(
                    name
                            + "under strategy sync it accepts no writes until %s replicas are in sync; now it is %s"
                                    .formatted(next.options().minInSync(), group.inSync()));
        } else if (wasRefusing && !isRefusing) {
            effects.add(name + "it accepts writes again immediately");
        }
        if (next.isUnsaferThan(now)) {
            effects.add(
                    name
                            + "messages acknowledged by fewer than %s replicas are lost if those disks fail"
                                    .formatted(now.options().minInSync()));
        }
        if (next.options().inSyncLagMs() != now.options().inSyncLagMs()) {
            effects.add(
                    name
                            + "a replica leaves the in-sync set when it delays a commit for %s ms; before it was %s ms"
                                    .formatted(
                                            next.options().inSyncLagMs(),
                                            now.options().inSyncLagMs()));
        }
    }
}
