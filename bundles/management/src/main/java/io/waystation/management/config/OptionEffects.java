package io.waystation.management.config;

import io.waystation.controller.Configuration;
import io.waystation.controller.ControllerView;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.ReplicaView;
import io.waystation.spi.NodeId;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.spi.replication.GroupOptions.BelowMinimum;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Foretells what other options do to a broker group. */
final class OptionEffects {

    private static final String SYNC = "sync";
    private static final String RAFT = "raft";

    /** When a send is answered, by strategy. */
    private static final Map<String, String> ANSWERS =
            Map.of(
                    SYNC,
                    "every replica in sync has the message",
                    "async",
                    "the master has the message; unreplicated messages are quarantined if it fails",
                    RAFT,
                    "more than half of its replicas have the message");

    /** Options that have messages deleted, and which. */
    private static final Map<String, String> RETENTION =
            new TreeMap<>(
                    Map.of(
                            GroupOptions.RETENTION_HOURS,
                            "messages older than %s hours",
                            GroupOptions.RETENTION_BYTES,
                            "the oldest messages, beyond %s bytes of its log,"));

    private OptionEffects() {}

    /** By which a master takes writes and answers them. */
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
     * @param view of the controller now
     * @param wanted all that the document shall say of the group
     */
    static List<String> of(ControllerView view, GroupRecord group, Map<String, String> wanted) {
        List<String> effects = new ArrayList<>(FailoverEffects.of(group, wanted));
        foretellPlaces(group, wanted, effects);
        group.options().keySet().stream()
                .filter(option -> !wanted.containsKey(option))
                .filter(option -> !option.equals(Configuration.DRAINED))
                .filter(option -> !FailoverEffects.covers(option))
                .forEach(
                        option ->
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
        Optional<Map<String, String>> obeyed = options(view, group);
        foretellDeletion(group, obeyed.orElse(group.options()), wanted, effects);
        obeyed.ifPresent(
                now -> foretell(group, Rule.of(now), Rule.of(merged(now, wanted)), effects));
        return effects;
    }

    /** Which messages go that would have stayed. */
    private static void foretellDeletion(
            GroupRecord group,
            Map<String, String> now,
            Map<String, String> wanted,
            List<String> effects) {
        RETENTION.forEach(
                (option, messages) -> {
                    if (bound(wanted, option) < bound(now, option)) {
                        effects.add(
                                "Group %s: %s are deleted permanently within seconds, read or not"
                                        .formatted(
                                                group.group(),
                                                messages.formatted(wanted.get(option))));
                    }
                });
    }

    private static long bound(Map<String, String> options, String option) {
        long value = Long.parseLong(options.getOrDefault(option, "0"));
        return value == 0 ? Long.MAX_VALUE : value;
    }

    private static void foretellPlaces(
            GroupRecord group, Map<String, String> wanted, List<String> effects) {
        List<NodeId> members = Configuration.nodes(wanted, Configuration.MEMBERS);
        if (!members.isEmpty() && !members.equals(group.members())) {
            effects.add("Group %s: its replicas will be on %s".formatted(group.group(), members));
        }
        List<NodeId> drained = Configuration.nodes(wanted, Configuration.DRAINED);
        if (!drained.equals(Configuration.nodes(group.options(), Configuration.DRAINED))) {
            effects.add(
                    drained.isEmpty()
                            ? "Group %s: each of its nodes may be master".formatted(group.group())
                            : "Group %s: none of %s is master while another can be"
                                    .formatted(group.group(), drained));
        }
    }

    /** What the master obeys now; where there is none, any replica. */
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

    private static Map<String, String> merged(Map<String, String> now, Map<String, String> wanted) {
        Map<String, String> all = new HashMap<>(now);
        all.putAll(wanted);
        return all;
    }

    private static void foretell(GroupRecord group, Rule now, Rule then, List<String> effects) {
        String name = "Group " + group.group() + ": ";
        int inSync = group.inSync().size();
        boolean stoodBefore = now.refuses(inSync);
        boolean stands = then.refuses(inSync);
        if (!then.strategy().equals(now.strategy())) {
            String when = ANSWERS.getOrDefault(then.strategy(), then.strategy() + " says so");
            effects.add(name + "a send is acknowledged when " + when);
            if (then.strategy().equals(RAFT) || now.strategy().equals(RAFT)) {
                effects.add(
                        name + "it accepts no writes for about a second, until it has a master");
            }
        }
        if (then.refuses(group.members().size())) {
            effects.add(
                    name
                            + "it has %s replicas, so that under strategy sync it never accepts writes"
                                    .formatted(group.members().size()));
        } else if (stands && !stoodBefore) {
            effects.add(
                    name
                            + "under strategy sync it accepts no writes until %s replicas are in sync; now it is %s"
                                    .formatted(then.options().minInSync(), group.inSync()));
        } else if (stoodBefore && !stands) {
            effects.add(name + "it accepts writes again immediately");
        }
        if (then.isUnsaferThan(now)) {
            effects.add(
                    name
                            + "messages acknowledged by fewer than %s replicas are lost if those disks fail"
                                    .formatted(now.options().minInSync()));
        }
        if (then.options().inSyncLagMs() != now.options().inSyncLagMs()) {
            effects.add(
                    name
                            + "a replica leaves the in-sync set when it delays a commit for %s ms; before it was %s ms"
                                    .formatted(
                                            then.options().inSyncLagMs(),
                                            now.options().inSyncLagMs()));
        }
    }
}
