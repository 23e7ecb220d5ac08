package io.waystation.controller.protocol;

import io.waystation.controller.ControllerState;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.KeyValues;
import io.waystation.controller.Registration;
import io.waystation.controller.VoterSet;
import io.waystation.controller.admin.ReplicaView;
import io.waystation.controller.lease.LeaseExtension;
import io.waystation.controller.lease.LeaseTimes;
import io.waystation.controller.lease.RunningClock;
import io.waystation.controller.lease.VoterPromises;
import io.waystation.controller.protocol.Message.CommandRequest;
import io.waystation.controller.protocol.Message.DesiredStateRequest;
import io.waystation.controller.protocol.Message.DesiredStateResponse;
import io.waystation.controller.protocol.Message.EmptyNodeNotice;
import io.waystation.controller.protocol.Message.GroupVote;
import io.waystation.controller.protocol.Message.GroupVoteRequest;
import io.waystation.controller.protocol.Message.HeartbeatRequest;
import io.waystation.controller.protocol.Message.HeartbeatResponse;
import io.waystation.controller.protocol.Message.MembershipRequest;
import io.waystation.controller.protocol.Message.MembershipResponse;
import io.waystation.controller.protocol.Message.ReplicaHeartbeat;
import io.waystation.controller.protocol.Message.ReplicaResponse;
import io.waystation.controller.protocol.Message.ReplicaUnavailable;
import io.waystation.controller.protocol.Message.StateDeltaRequest;
import io.waystation.controller.protocol.Message.StateDeltaResponse;
import io.waystation.controller.protocol.Message.StateRequest;
import io.waystation.controller.protocol.Message.StateResponse;
import io.waystation.controller.protocol.Message.VoteRequest;
import io.waystation.controller.protocol.Message.VoteResponse;
import io.waystation.raft.RaftMember;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * One voter of the controller. It confirms heartbeats with lease promises, agrees to elections, and
 * notifies nodes of new decisions. While it is the Raft leader, it also runs a {@link
 * ControllerLeader}.
 *
 * <p>Not thread-safe.
 */
public final class Voter {
    private final RaftMember self;
    private final VoterOptions options;
    private final VoterPorts ports;
    private final RunningClock running;
    private final LeaseExtension extension;
    private final VoterPromises promises;
    private final VoterReconfiguration reconfiguration;
    private final ElectionObserver electionObserver;
    private final Map<GroupName, Long> storedAgreements;
    private final ReplicaTracker replicaTracker = new ReplicaTracker();
    private final KeyValueHistory keyValueHistory;
    private ControllerState state;

    /**
     * The component that performs the controller leader's duties, or null while this voter is not
     * the leader.
     */
    private @Nullable ControllerLeader leaderRole;

    /**
     * Starts a new incarnation of a voter.
     *
     * @param self this voter's Raft member; a node that has lost its disk is a new member
     * @param state the state that the voter has applied
     * @param agreed all agreements that it has stored with {@link VoterPorts#storeAgreements}
     */
    public Voter(
            RaftMember self,
            VoterOptions options,
            VoterPorts ports,
            ControllerState state,
            Map<GroupName, Long> agreed) {
        this.self = self;
        this.options = options;
        this.ports = ports;
        this.state = state;
        this.keyValueHistory = new KeyValueHistory(state.keyValues());
        this.storedAgreements = new TreeMap<>(agreed);
        this.running = new RunningClock(ports::nowNs);
        this.extension =
                new LeaseExtension(
                        options.times(),
                        ports.storedLeaseExtensionNs(),
                        ports::storeLeaseExtension);
        this.promises = new VoterPromises(extension, running.nowNs(), agreed);
        this.electionObserver = new ElectionObserver(ports::wallMs);
        this.reconfiguration =
                new VoterReconfiguration(self, extension::longestPromiseNs, ports, state.voters());
    }

    /** Handles a message from any node, including this one. */
    public void receive(NodeId from, Message.ToVoter message) {
        switch (message) {
            case HeartbeatRequest heartbeat -> onHeartbeat(from, heartbeat);
            case CommandRequest request -> onCommandRequest(from, request);
            case DesiredStateRequest desiredStateRequest ->
                    onDesiredStateRequest(from, desiredStateRequest);
            case VoteRequest request -> onVoteRequest(from, request.groups());
            case VoteResponse response -> {
                if (leaderRole != null) {
                    leaderRole.onVotes(from, response.votes());
                }
                // An election takes several round trips, so continue without waiting for the next
                // tick.
                if (response.votes().stream()
                        .anyMatch(vote -> vote.hasExpired() || vote.hasAgreed())) {
                    tick();
                }
            }
            case ReplicaUnavailable unavailable ->
                    replicaTracker.markUnavailable(from, unavailable.group());
            case MembershipRequest membershipRequest ->
                    ports.send(from, reconfiguration.membershipResponse());
            case MembershipResponse membershipResponse ->
                    reconfiguration.onMembershipResponse(from, membershipResponse);
            case EmptyNodeNotice notice -> {
                // The sender has lost its disk. No action is needed, because the leader will send
                // it a membership request.
            }
            case StateRequest request -> ports.send(from, stateResponse(request.number(), state));
            case StateDeltaRequest request -> onStateDeltaRequest(from, request);
        }
    }

    private StateResponse stateResponse(long number, ControllerState reported) {
        return new StateResponse(
                number,
                ports.leader(),
                reported,
                replicas(),
                replicaTracker.lastReports(ports.nowNs()));
    }

    private void onStateDeltaRequest(NodeId from, StateDeltaRequest request) {
        NodeId leader = ports.leader();
        if (!self.node().equals(leader)) {
            // Nodes use only the leader's state and replicas, which grow with the number of groups.
            StateResponse reports =
                    new StateResponse(
                            request.number(),
                            leader,
                            ControllerState.EMPTY,
                            List.of(),
                            replicaTracker.lastReports(ports.nowNs()));
            ports.send(from, new StateDeltaResponse(reports, null));
            return;
        }
        StateResponse response = stateResponse(request.number(), state.with(KeyValues.EMPTY));
        KeyValueDelta delta = keyValueHistory.deltaFor(from, request.known(), ports.nowNs());
        if (delta != null) {
            ports.send(from, new StateDeltaResponse(response, delta));
        }
    }

    /**
     * Handles a lost connection to a node. Its replicas cannot be elected until their next
     * heartbeat.
     */
    public void disconnected(NodeId node) {
        replicaTracker.disconnected(node);
    }

    /**
     * Performs periodic work and detects a change of leadership. On the leader, it must be called
     * at least every {@link VoterOptions#TICK_NS}.
     */
    public void tick() {
        extension.update(
                LeaseTimes.extensionNs(state.configuration().failureDetectionMs()),
                running.nowNs());
        boolean isLeader = self.node().equals(ports.leader());
        if (isLeader != (leaderRole != null)) {
            leaderRole =
                    isLeader
                            ? new ControllerLeader(
                                    options,
                                    ports,
                                    replicaTracker,
                                    group -> promises.hasExpired(group, running.nowNs()),
                                    electionObserver,
                                    state)
                            : null;
            reconfiguration.reset();
        }
        if (leaderRole != null) {
            reconfiguration.tick(desiredVoters());
            leaderRole.tick();
        }
    }

    /**
     * Returns the desired voters, or an empty list to keep the current ones. These are normally the
     * voters in the configuration document. If it lists none and exactly one initial voter is
     * missing, the initial voters from the node settings are returned. This restores a voter that
     * lost its files, because such a voter is removed before it is added again.
     */
    private List<NodeId> desiredVoters() {
        List<NodeId> configured = state.configuration().voters();
        VoterSet now = state.voters();
        boolean lacksInitialVoter =
                now.version() > 1
                        && options.voters().size() == now.nodes().size() + 1
                        && options.voters().containsAll(now.nodes());
        return configured.isEmpty() && lacksInitialVoter ? options.voters() : configured;
    }

    /**
     * Updates this voter's copy of the controller state after commands have been applied, and
     * immediately notifies the affected replicas.
     */
    public void applied(ControllerState now) {
        ControllerState before = state;
        state = now;
        keyValueHistory.advance(now.keyValues());
        reconfiguration.applied(now.voters());
        if (leaderRole != null) {
            leaderRole.applied(now);
        }
        Map<NodeId, List<ReplicaResponse>> notices = new TreeMap<>();
        for (GroupRecord group : now.groups().values()) {
            GroupRecord old = before.group(group.group());
            GroupRecord reported = group;
            if (old != null && !old.strategyEpoch().equals(group.strategyEpoch())) {
                // No replica has registered in the new strategy epoch yet, so notify the replicas
                // that were registered in the previous one.
                reported = old;
                DesiredStateResponse desiredState =
                        new DesiredStateResponse(group.group(), group.desiredState());
                group.members().forEach(node -> ports.send(node, desiredState));
                if (leaderRole != null) {
                    leaderRole.members().clearReports(group.group());
                }
            }
            if (group.master() != null && (old == null || !old.term().equals(group.term()))) {
                promises.onMasterElected(group.group(), running.nowNs());
                if (leaderRole != null) {
                    leaderRole.onElected(old, group);
                }
            }
            if (!group.equals(old)) {
                reported.registrations()
                        .forEach((node, registration) ->
                                notices.computeIfAbsent(node, key -> new ArrayList<>())
                                        .add(decisionNotice(group, registration)));
            }
        }
        notices.forEach(
                (node, responses) -> ports.send(node, new HeartbeatResponse(0, responses, 0)));
    }

    private static ReplicaResponse decisionNotice(GroupRecord group, Registration registration) {
        return new ReplicaResponse(
                group.group(), registration.incarnation(), null, group.decision());
    }

    private void onHeartbeat(NodeId node, HeartbeatRequest request) {
        boolean mayPromise = reconfiguration.mayPromise(node, request.voterSetVersion());
        List<ReplicaResponse> responses = new ArrayList<>();
        for (ReplicaHeartbeat heartbeat : request.replicas()) {
            GroupRecord group = state.group(heartbeat.group());
            ReplicaResponse response =
                    group == null ? null : respondToReplica(node, heartbeat, group, mayPromise);
            if (response != null) {
                responses.add(response);
            }
        }
        if (!responses.isEmpty()) {
            ports.send(
                    node,
                    new HeartbeatResponse(request.number(), responses, extension.currentNs()));
        }
    }

    private @Nullable ReplicaResponse respondToReplica(
            NodeId node, ReplicaHeartbeat heartbeat, GroupRecord group, boolean mayPromise) {
        replicaTracker.onHeartbeat(node, heartbeat, ports.nowNs());
        if (heartbeat.masterTerm() != null) {
            electionObserver.onHeartbeat(group.group());
        }
        boolean isReplicaBehind = group.version() > heartbeat.version();
        if (group.strategyEpoch().isSelfElected()) {
            // Send the latest decision, but confirm no lease. The replica still sends heartbeats,
            // so it has not been notified yet that its group now elects its own master.
            return isReplicaBehind
                    ? new ReplicaResponse(
                            group.group(), heartbeat.incarnation(), null, group.decision())
                    : null;
        }
        if (!group.isRegistered(node, heartbeat.incarnation())) {
            if (leaderRole != null) {
                leaderRole.register(group, node, heartbeat);
            }
            return null;
        }
        boolean isConfirmed =
                mayPromise
                        && heartbeat.masterTerm() != null
                        && (leaderRole == null || leaderRole.mayConfirm(group.group()))
                        && promises.confirmHeartbeat(
                                group, node, heartbeat.masterTerm(), running.nowNs());
        return isConfirmed || isReplicaBehind
                ? new ReplicaResponse(
                        group.group(),
                        heartbeat.incarnation(),
                        isConfirmed ? heartbeat.masterTerm() : null,
                        isReplicaBehind ? group.decision() : null)
                : null;
    }

    private void onVoteRequest(NodeId leader, List<GroupVoteRequest> requests) {
        if (!reconfiguration.isVoter()) {
            return;
        }
        Map<GroupName, Long> newlyAgreed = new TreeMap<>();
        List<GroupVote> votes = new ArrayList<>();
        for (GroupVoteRequest request : requests) {
            GroupRecord group = state.group(request.group());
            if (group != null) {
                votes.add(vote(group, request.versionToEnd(), newlyAgreed));
            }
        }
        if (!newlyAgreed.isEmpty()) {
            ports.storeAgreements(newlyAgreed);
            storedAgreements.putAll(newlyAgreed);
        }
        ports.send(leader, new VoteResponse(votes));
    }

    private GroupVote vote(GroupRecord group, long versionToEnd, Map<GroupName, Long> newlyAgreed) {
        long now = running.nowNs();
        boolean agrees = versionToEnd > 0 && promises.agree(group, versionToEnd, now);
        if (agrees && storedAgreements.getOrDefault(group.group(), 0L) != versionToEnd) {
            newlyAgreed.put(group.group(), versionToEnd);
        }
        boolean hasExpired = promises.hasExpired(group.group(), now);
        return new GroupVote(group.group(), group.version(), hasExpired, agrees);
    }

    /**
     * Handles a command request if this voter is the leader, and otherwise forwards it to the
     * leader. Only the leader can validate a command. A request is forwarded at most once.
     */
    private void onCommandRequest(NodeId from, CommandRequest request) {
        NodeId leader = ports.leader();
        if (leaderRole != null) {
            leaderRole.onCommandRequest(from, request.command());
        } else if (leader != null && !leader.equals(self.node()) && !request.isForwarded()) {
            ports.send(leader, new CommandRequest(request.command(), true));
        }
    }

    private void onDesiredStateRequest(NodeId from, DesiredStateRequest desiredStateRequest) {
        GroupRecord group = state.group(desiredStateRequest.group());
        if (leaderRole != null && group != null) {
            leaderRole.members().onDesiredStateRequest(from, desiredStateRequest, group);
        }
    }

    private List<ReplicaView> replicas() {
        List<ReplicaView> replicas = new ArrayList<>();
        for (GroupRecord group : state.groups().values()) {
            replicas.addAll(replicaTracker.views(group, ports.nowNs()));
            if (leaderRole != null) {
                replicas.addAll(leaderRole.members().selfElectedReplicas(group));
            }
        }
        return replicas;
    }
}
