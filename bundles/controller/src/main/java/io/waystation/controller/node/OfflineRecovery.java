package io.waystation.controller.node;

import io.waystation.controller.ControllerState;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.protocol.RecordCodec.Snapshot;
import io.waystation.controller.recovery.RecoveryRules;
import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.mastership.ReplicaEra;
import io.waystation.internal.recovery.QuorumRecovery;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.topology.GroupDefinition;
import io.waystation.spi.Check;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.mastership.Era;
import io.waystation.spi.mastership.LogEnd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Applies {@link RecoveryRules} to the files of a stopped node. The launcher loads this class by
 * name, outside the OSGi container and without SOFAJRaft. Stateless.
 */
public final class OfflineRecovery implements QuorumRecovery {
    private record Survey(StoredVoter voter, RecoveryRules rules, Plan plan) {}

    @Override
    public Plan preview(Request request) throws IOException {
        return survey(request).plan;
    }

    @Override
    public Plan recover(Request request) throws IOException {
        Survey survey = survey(request);
        int member = new SecureRandom().nextInt(1, Integer.MAX_VALUE);
        ControllerState next = survey.rules.state(member, request.timeMs());
        for (GroupRecord group : survey.voter.state().groups().values()) {
            if (survey.rules.restartsFromLocalLog(group)) {
                Era epoch = Objects.requireNonNull(next.group(group.group())).strategyEpoch();
                prepareReplica(request, group.group(), epoch, survey.rules.commitsWholeLog(group));
            }
        }
        VoterDirectory staged = staged(request);
        try (ControllerDatabase database = ControllerDatabase.open(staged.path())) {
            database.replace(new Snapshot(survey.voter.index() + 1, next));
        }
        DurableFiles.fsync(staged.database());
        DurableFiles.replace(staged.recoveredMarker(), "");
        Path _ = current(request).setAside("replaced");
        DurableFiles.move(staged.path(), current(request).path());
        return survey.plan;
    }

    /**
     * Moves a replica into the new strategy epoch offline, so that it never rejoins its old Raft
     * group.
     */
    private static void prepareReplica(
            Request request, GroupName group, Era epoch, boolean commitsWholeLog)
            throws IOException {
        Path directory = replica(request, group);
        try (GroupStore store = request.stores().openWithFsync(group, directory)) {
            if (commitsWholeLog) {
                DurableFiles.replace(
                        directory.resolve(COMMIT_MARKER),
                        Long.toString(store.log().bounds().lastIndex()));
            }
            new ReplicaEra(
                            epoch.strategy(),
                            epoch.since(),
                            epoch.start(),
                            List.of(),
                            false,
                            store.appliedIndex())
                    .keep(store.log().meta());
        }
    }

    private static Survey survey(Request request) throws IOException {
        VoterDirectory current = current(request);
        VoterDirectory staged = staged(request);
        if (Files.notExists(current.path()) && Files.exists(staged.recoveredMarker())) {
            // An earlier run was interrupted after it moved the old directory away. Complete it by
            // moving the staged directory into place.
            DurableFiles.move(staged.path(), current.path());
        }
        VoterDirectory.delete(staged.path());
        StoredVoter voter = new StoredVoter(current, staged, request.stores());
        ControllerState state = voter.state();
        Check.input(
                state.voters().version() > 0,
                "Node %s has no usable controller state%s. Run the command on a node that was a"
                    + " voter; if none is left, run 'waystation backup restore', or start a new"
                    + " cluster with 'waystation node reset' and republish the messages from the"
                    + " quarantine",
                request.self(),
                voter.warnings().isEmpty() ? "" : " " + voter.warnings());
        Set<NodeId> lost = lost(request, state);
        List<String> notes = new ArrayList<>(describe(state));
        voter.warnings().forEach(warning -> notes.add("Warning: " + warning));
        if (!state.voters().nodes().contains(request.self())) {
            notes.add("Warning: this node is no longer a voter, so its state may be old");
        }
        if (request.lost() == null && lost.size() > 1) {
            notes.add(
                    "All other voters count as lost. If one of them still has its data, name only"
                        + " the rest with --lost; otherwise messages that only it has move to the"
                        + " quarantine when it returns");
        }
        RecoveryRules rules =
                new RecoveryRules(
                        state,
                        request.self(),
                        lost,
                        logs(request, state, notes),
                        strategies(request, state));
        return new Survey(voter, rules, new Plan(lost, rules.plans(), notes));
    }

    private static Set<NodeId> lost(Request request, ControllerState state) {
        Set<NodeId> known = RecoveryRules.voters(state);
        Set<NodeId> named = request.lost();
        Set<NodeId> lost = new TreeSet<>(named == null ? known : named);
        known.addAll(state.topology().nodes().keySet());
        state.groups().values().forEach(group -> known.addAll(group.members()));
        known.remove(request.self());
        Check.input(
                named == null || known.containsAll(named),
                "--lost names %s, but the other nodes of this cluster are %s",
                lost,
                known);
        lost.remove(request.self());
        return lost;
    }

    /**
     * Returns each group's initial strategy. As in the broker, the node's settings take precedence
     * for the groups that they list.
     */
    private static Map<GroupName, String> strategies(Request request, ControllerState state) {
        NodeDescription node = new NodeDescription(request.settings());
        Map<GroupName, String> strategies = new TreeMap<>();
        for (GroupName group : state.groups().keySet()) {
            GroupDefinition definition = state.topology().groups().get(group);
            strategies.put(
                    group,
                    definition != null
                                    && (definition.origin() == GroupDefinition.Origin.CREATED
                                            || !node.lists(group))
                            ? definition.initialStrategy()
                            : node.strategy());
        }
        return strategies;
    }

    private static List<String> describe(ControllerState state) {
        return List.of(
                "Kept: the topology, revision %d of the configuration, %d accounts, %d API tokens, the client users, and access control (%s)"
                        .formatted(
                                state.configuration().revision(),
                                count(state, "account."),
                                count(state, "token."),
                                state.keyValues().values().getOrDefault("access-control", "off")),
                "May be lost: changes to these that the lost voters made while this node was"
                        + " stopped or disconnected",
                "Risk: if a majority of the old voters runs and cannot reach this node, it serves"
                        + " clients as a second cluster. When they meet, its messages move to the"
                        + " quarantine and its changes to users and configuration are discarded");
    }

    private static long count(ControllerState state, String prefix) {
        return state.keyValues().values().keySet().stream()
                .filter(key -> key.startsWith(prefix))
                .count();
    }

    private static Map<GroupName, LogEnd> logs(
            Request request, ControllerState state, List<String> notes) {
        Map<GroupName, LogEnd> logs = new TreeMap<>();
        for (GroupName group : state.groups().keySet()) {
            if (Files.isDirectory(replica(request, group))) {
                try (GroupStore store =
                        request.stores().openWithFsync(group, replica(request, group))) {
                    logs.put(group, LogEnd.of(store.log().bounds()));
                } catch (WaystationException e) {
                    notes.add(
                            "Warning: this node's replica of %s cannot be opened and counts as lost: %s"
                                    .formatted(group, e.getMessage()));
                }
            }
        }
        return logs;
    }

    private static Path replica(Request request, GroupName group) {
        return request.data().resolve("groups").resolve(group.value());
    }

    private static VoterDirectory current(Request request) {
        return new VoterDirectory(request.data().resolve("controller"));
    }

    private static VoterDirectory staged(Request request) {
        return new VoterDirectory(request.data().resolve("controller.recovering"));
    }
}
