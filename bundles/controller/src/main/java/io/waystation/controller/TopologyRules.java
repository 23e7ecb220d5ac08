package io.waystation.controller;

import io.waystation.internal.topology.GroupDefinition;
import io.waystation.internal.topology.Topology;
import io.waystation.spi.Check;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import java.util.Optional;
import java.util.Set;

/**
 * Applies topology changes to the controller's state. The rules are deterministic, so all voters
 * and any dry run compute the same result.
 */
public final class TopologyRules {
    /** The maximum number of broker groups. */
    public static final int GROUPS_MAX = 64;

    /** The maximum number of node names, and of group names, including retired ones. */
    static final int NAMES_MAX = 1_000;

    private TopologyRules() {}

    /** Returns why a change would be refused, or empty if it is valid. */
    public static Optional<Text> refusal(ControllerState state, TopologyChange change) {
        try {
            ControllerState _ = next(state, trial(state, change));
            return Optional.empty();
        } catch (WaystationException e) {
            return Optional.of(e.text());
        }
    }

    /** Returns whether a change is valid and already in effect. */
    public static boolean isApplied(ControllerState state, TopologyChange change) {
        return apply(state, trial(state, change)).verdict() == Verdict.ALREADY_APPLIED;
    }

    private static ChangeTopology trial(ControllerState state, TopologyChange change) {
        return new ChangeTopology(state.topology().revision(), "", 0, change);
    }

    static ControllerState.Outcome apply(ControllerState state, ChangeTopology command) {
        if (command.expectedRevision() != state.topology().revision()) {
            return new ControllerState.Outcome(Verdict.STALE_VERSION, state);
        }
        try {
            ControllerState next = next(state, command);
            return new ControllerState.Outcome(
                    next.equals(state) ? Verdict.ALREADY_APPLIED : Verdict.CONFIRMED, next);
        } catch (WaystationException refused) {
            return new ControllerState.Outcome(Verdict.INVALID, state);
        }
    }

    private static ControllerState next(ControllerState state, ChangeTopology command) {
        TopologyDraft draft = new TopologyDraft(state);
        switch (command.change()) {
            case TopologyChange.RegisterNode register -> register(draft, register);
            case TopologyChange.Restore restore -> restore(draft, restore.copy());
            case TopologyChange.CreateGroup create -> create(draft, create);
            case TopologyChange.MovePort move ->
                    place(draft, draft.group(move.group()).withPortOffset(move.portOffset()));
            case TopologyChange.SetDraining drain -> setDraining(draft, drain);
            case TopologyChange.DeleteGroup delete -> delete(draft, delete.group());
            case TopologyChange.Decommission start -> DecommissionRules.start(draft, start);
            case TopologyChange.CancelDecommission cancel ->
                    DecommissionRules.cancel(draft, cancel.node());
            case TopologyChange.ContinueDecommission _ -> DecommissionRules.advance(draft);
        }
        return draft.state(command);
    }

    private static void register(TopologyDraft draft, TopologyChange.RegisterNode register) {
        NodeId id = register.node().id();
        Check.input(
                !draft.removedNodes.contains(id),
                "Node %s was decommissioned. Stop it, or reinstall it and join under another name",
                id);
        draft.nodes.put(id, register.node());
        Check.input(
                draft.nodes.size() + draft.removedNodes.size() <= NAMES_MAX,
                "The cluster has used its limit of %s node names",
                NAMES_MAX);
        if (draft.clusterId.isEmpty()) {
            draft.clusterId = register.clusterId();
        }
        for (GroupDefinition seed : register.seeds()) {
            GroupRecord record = draft.before.group(seed.name());
            if (record != null) {
                draft.groups.putIfAbsent(seed.name(), seed.withMembers(record.members()));
                if (draft.jmsHome == null && seed.equals(register.seeds().getFirst())) {
                    draft.jmsHome = seed.name();
                }
            }
        }
    }

    /**
     * Restores the topology from a node's copy if the copy has a higher revision than the committed
     * topology. That happens only after the controller has lost its data.
     */
    private static void restore(TopologyDraft draft, Topology copy) {
        Topology current = draft.before.topology();
        boolean isSameCluster = current.isEmpty() || current.clusterId().equals(copy.clusterId());
        if (isSameCluster && copy.revision() > current.revision()) {
            draft.merge(copy);
        }
    }

    private static void create(TopologyDraft draft, TopologyChange.CreateGroup create) {
        GroupDefinition group = create.group();
        GroupName name = group.name();
        if (group.equals(draft.groups.get(name))) {
            return;
        }
        Check.input(draft.before.group(name) == null, ControllerErrors.groupExists(name.value()));
        Check.input(
                !draft.deletedGroups.contains(name),
                Text.of(
                                "BROKER_GROUP_NAME_RETIRED",
                                "The name {0} belonged to a deleted broker group and cannot be used"
                                        + " again",
                                name)
                        .at("name"));
        Check.input(
                draft.groups.size() < GROUPS_MAX,
                Text.of(
                        "TOO_MANY_BROKER_GROUPS",
                        "A cluster has at most {0} broker groups",
                        GROUPS_MAX));
        Check.input(
                draft.groups.size() + draft.deletedGroups.size() < NAMES_MAX,
                "The cluster has used its limit of %s group names",
                NAMES_MAX);
        Check.input(!group.members().isEmpty(), "A broker group needs at least one member");
        Check.input(
                Set.copyOf(group.members()).size() == group.members().size(),
                "The members %s name a node twice",
                group.members());
        group.members().forEach(draft::checkBroker);
        place(draft, group);
        create.options()
                .forEach((option, value) ->
                        draft.values.put(Configuration.key(name, option), value));
        if (draft.jmsHome == null && draft.before.groups().isEmpty()) {
            draft.jmsHome = name;
        }
    }

    private static void place(TopologyDraft draft, GroupDefinition group) {
        Optional<Text> conflict =
                PortAllocator.conflict(draft.before.topology(), group.name(), group.portOffset());
        Check.input(conflict.isEmpty(), "%s", conflict.orElse(Text.EMPTY));
        draft.groups.put(group.name(), group);
    }

    private static void setDraining(TopologyDraft draft, TopologyChange.SetDraining drain) {
        draft.groups.put(
                drain.group(), draft.group(drain.group()).withDraining(drain.isDraining()));
        Check.input(
                firstWritable(draft).isPresent(),
                Text.of(
                        "LAST_BROKER_GROUP",
                        "{0} is the last broker group that accepts messages",
                        drain.group()));
    }

    private static void delete(TopologyDraft draft, GroupName name) {
        if (!draft.deletedGroups.add(name)) {
            return;
        }
        Check.input(draft.group(name).isDraining(), "Broker group %s still accepts messages", name);
        draft.groups.remove(name);
        draft.values.keySet().removeIf(key -> key.startsWith(Configuration.key(name, "")));
        if (name.equals(draft.jmsHome)) {
            draft.jmsHome = firstWritable(draft).orElse(null);
        }
    }

    private static Optional<GroupName> firstWritable(TopologyDraft draft) {
        return draft.groups.values().stream()
                .filter(group -> !group.isDraining())
                .map(GroupDefinition::name)
                .findFirst();
    }
}
