package io.waystation.controller;

import io.waystation.controller.GroupCommand.Configure;
import io.waystation.internal.topology.GroupDefinition;
import io.waystation.internal.topology.Topology;
import io.waystation.spi.GroupName;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.TreeMap;

/**
 * The controller's replicated state. Immutable and deterministic: the same commands in the same
 * order produce the same state.
 */
public record ControllerState(
        Map<GroupName, GroupRecord> groups,
        Configuration configuration,
        KeyValues keyValues,
        VoterSet voters,
        Elections elections,
        Topology topology) {
    /** The state before the first command. */
    public static final ControllerState EMPTY =
            new ControllerState(
                    Map.of(), Configuration.EMPTY, KeyValues.EMPTY, VoterSet.NONE, Elections.NONE);

    public ControllerState {
        groups = Collections.unmodifiableMap(new TreeMap<>(groups));
    }

    /** Creates a state without a topology. */
    public ControllerState(
            Map<GroupName, GroupRecord> groups,
            Configuration configuration,
            KeyValues keyValues,
            VoterSet voters,
            Elections elections) {
        this(groups, configuration, keyValues, voters, elections, Topology.EMPTY);
    }

    /**
     * Creates a state with an empty key-value store and election history. The groups may be in any
     * order.
     */
    public static ControllerState of(
            Collection<GroupRecord> groups, Configuration configuration, VoterSet voters) {
        Map<GroupName, GroupRecord> byName = new TreeMap<>();
        groups.forEach(group -> byName.put(group.group(), group));
        return new ControllerState(byName, configuration, KeyValues.EMPTY, voters, Elections.NONE);
    }

    public ControllerState with(KeyValues changed) {
        return new ControllerState(groups, configuration, changed, voters, elections, topology);
    }

    public ControllerState with(Elections changed) {
        return new ControllerState(groups, configuration, keyValues, voters, changed, topology);
    }

    public ControllerState with(Topology changed) {
        return new ControllerState(groups, configuration, keyValues, voters, elections, changed);
    }

    /**
     * The result of applying a command.
     *
     * @param state the state after the command
     */
    public record Outcome(Verdict verdict, ControllerState state) {}

    public @Nullable GroupRecord group(GroupName name) {
        return groups.get(name);
    }

    public Outcome apply(ControllerCommand command) {
        return switch (command) {
            case GroupCommand groupCommand -> apply(groupCommand);
            case ReplaceConfiguration replace -> apply(replace);
            case ChangeKeyValues change -> {
                KeyValues.Result result = keyValues.apply(change);
                yield new Outcome(result.verdict(), with(result.keyValues()));
            }
            case ChangeVoters change -> apply(change);
            case RecordElection note -> apply(note);
            case ChangeTopology change -> TopologyRules.apply(this, change);
        };
    }

    private Outcome apply(RecordElection note) {
        if (!groups.containsKey(note.group())) {
            return new Outcome(Verdict.GROUP_UNKNOWN, this);
        }
        Elections updated = elections.with(note.group(), note.election());
        return updated.equals(elections)
                ? new Outcome(Verdict.ALREADY_APPLIED, this)
                : new Outcome(Verdict.CONFIRMED, with(updated));
    }

    /**
     * Replaces the configuration. A group whose options change gets a new version, so that its
     * replicas are notified.
     */
    private Outcome apply(ReplaceConfiguration command) {
        Configuration.Result result = configuration.apply(command);
        if (result.verdict() != Verdict.CONFIRMED) {
            return new Outcome(result.verdict(), this);
        }
        return new Outcome(
                Verdict.CONFIRMED,
                new ControllerState(
                                groups,
                                result.configuration(),
                                keyValues,
                                voters,
                                elections,
                                topology)
                        .withCurrentOptions());
    }

    /** Brings the options of all groups up to date with the configuration and the topology. */
    ControllerState withCurrentOptions() {
        Map<GroupName, GroupRecord> all = new TreeMap<>(groups);
        all.replaceAll((name, group) -> group.withOptions(optionsOf(name)));
        return new ControllerState(all, configuration, keyValues, voters, elections, topology);
    }

    /**
     * Returns a group's options. If {@code minZones} is set, they include the zone of each node, as
     * {@code zone.NODE}.
     */
    private Map<String, String> optionsOf(GroupName group) {
        Map<String, String> options = new TreeMap<>(configuration.groupOptions(group));
        if (options.containsKey("minZones")) {
            topology.nodes().forEach((id, node) -> options.put("zone." + id, node.zone()));
        }
        return options;
    }

    private Outcome apply(ChangeVoters command) {
        if (command.expectedVersion() != voters.version()) {
            return new Outcome(Verdict.STALE_VERSION, this);
        }
        if (!voters.mayBecome(command.members())) {
            return new Outcome(Verdict.INVALID, this);
        }
        Map<GroupName, GroupRecord> all = new TreeMap<>(groups);
        all.replaceAll((name, group) -> group.withNextVersion());
        VoterSet next = new VoterSet(voters.version() + 1, command.members());
        return new Outcome(
                Verdict.CONFIRMED,
                new ControllerState(all, configuration, keyValues, next, elections, topology));
    }

    private Outcome apply(GroupCommand command) {
        GroupRecord group = groups.get(command.group());
        if (group == null) {
            return command instanceof Configure configure
                    ? configureNew(configure)
                    : new Outcome(Verdict.GROUP_UNKNOWN, this);
        }
        GroupRules.Result result = GroupRules.apply(group, command);
        if (result.verdict() != Verdict.CONFIRMED) {
            return new Outcome(result.verdict(), this);
        }
        ControllerState next = with(result.group());
        Election election = Election.fromCommand(command, group, result.group());
        return new Outcome(
                Verdict.CONFIRMED,
                election == null ? next : next.with(elections.with(command.group(), election)));
    }

    private Outcome configureNew(Configure command) {
        boolean isValid =
                !command.members().isEmpty()
                        && !topology.deletedGroups().contains(command.group())
                        && new HashSet<>(command.members()).size() == command.members().size();
        return isValid
                ? new Outcome(
                        Verdict.CONFIRMED,
                        with(
                                GroupRecord.of(
                                        command.group(),
                                        command.members(),
                                        optionsOf(command.group()))))
                : new Outcome(Verdict.INVALID, this);
    }

    private ControllerState with(GroupRecord group) {
        Map<GroupName, GroupRecord> all = new TreeMap<>(groups);
        all.put(group.group(), group);
        return new ControllerState(
                all, configuration, keyValues, voters, elections, topologyWith(group));
    }

    private Topology topologyWith(GroupRecord group) {
        GroupDefinition definition = topology.groups().get(group.group());
        if (definition == null || definition.members().equals(group.members())) {
            return topology;
        }
        TopologyDraft draft = new TopologyDraft(this);
        draft.groups.put(group.group(), definition.withMembers(group.members()));
        return draft.topology();
    }
}
