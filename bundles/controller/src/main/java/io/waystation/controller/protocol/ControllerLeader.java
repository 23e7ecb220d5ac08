package io.waystation.controller.protocol;

import io.waystation.controller.ChangeKeyValues;
import io.waystation.controller.ChangeTopology;
import io.waystation.controller.ChangeVoters;
import io.waystation.controller.ControllerCommand;
import io.waystation.controller.ControllerState;
import io.waystation.controller.GroupCommand;
import io.waystation.controller.GroupCommand.Configure;
import io.waystation.controller.GroupCommand.HandOver;
import io.waystation.controller.GroupCommand.Register;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.PositionLimits;
import io.waystation.controller.RecordElection;
import io.waystation.controller.Registration;
import io.waystation.controller.ReplaceConfiguration;
import io.waystation.controller.TopologyChange;
import io.waystation.controller.Verdict;
import io.waystation.controller.election.ElectionPlanner;
import io.waystation.controller.election.ElectionPlanner.RequestAgreement;
import io.waystation.controller.election.ElectionPlanner.Submit;
import io.waystation.controller.election.ElectionPlanner.SubmitLater;
import io.waystation.controller.election.ElectionPlanner.Wait;
import io.waystation.controller.election.RecoveryWait;
import io.waystation.controller.protocol.Message.ElectionRecorded;
import io.waystation.controller.protocol.Message.GroupVote;
import io.waystation.controller.protocol.Message.GroupVoteRequest;
import io.waystation.controller.protocol.Message.HandOverRequest;
import io.waystation.controller.protocol.Message.ReplicaHeartbeat;
import io.waystation.controller.protocol.Message.VoteRequest;
import io.waystation.internal.mastership.ReplicaIdentity;
import io.waystation.internal.mastership.ReplicaReport;
import io.waystation.internal.topology.Topology;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.mastership.LogEnd;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Performs the duties of the controller leader: it elects masters, registers replicas, validates
 * requests and proposes commands. A voter creates a new instance each time it becomes the Raft
 * leader. Not thread-safe.
 */
final class ControllerLeader {
    /** How long a command may be in flight before it is proposed again. */
    private static final long PROPOSAL_RETRY_NS = 200_000_000;

    /**
     * How long an election waits for a replica with a lower master penalty to become reachable.
     * After that, it elects a replica on a node that is drained or being removed.
     */
    private static final long FALLBACK_DELAY_NS = 3_000_000_000L;

    /** How long a hand-over may take before it is requested again. */
    private static final long HAND_OVER_RETRY_NS = 5_000_000_000L;

    private static final int PROPOSED_MAX = 10_000;

    private final VoterOptions options;
    private final VoterPorts ports;
    private final ReplicaTracker replicaTracker;
    private final Predicate<GroupName> hasOwnPromiseExpired;
    private final ElectionObserver electionObserver;
    private final GroupMembers members;
    private final RecoveryWait recovery;
    private final RollbackDetector rollbackDetector = new RollbackDetector();
    private final Map<GroupName, VoteTally> tallies = new HashMap<>();
    private final Map<ControllerCommand, Long> proposedNs = new HashMap<>();
    private final Map<GroupName, Long> handOverRequestedNs = new HashMap<>();
    private ControllerState state;

    /** The state that the last complete tick saw, and the number of its heartbeat interval. */
    private @Nullable ControllerState checkedState;

    private long checkedInterval;

    ControllerLeader(
            VoterOptions options,
            VoterPorts ports,
            ReplicaTracker replicaTracker,
            Predicate<GroupName> hasOwnPromiseExpired,
            ElectionObserver electionObserver,
            ControllerState state) {
        this.options = options;
        this.ports = ports;
        this.replicaTracker = replicaTracker;
        this.hasOwnPromiseExpired = hasOwnPromiseExpired;
        this.electionObserver = electionObserver;
        this.members = new GroupMembers(ports, replicaTracker);
        this.recovery = new RecoveryWait(options.recoveryWaitNs(), ports::wallMs);
        this.state = state;
    }

    GroupMembers members() {
        return members;
    }

    /**
     * Performs the leader's periodic work. It is called at least every {@link
     * VoterOptions#TICK_NS}.
     */
    void tick() {
        long interval = Math.floorDiv(ports.nowNs(), options.times().heartbeatIntervalNs());
        if (interval == checkedInterval && isCalm()) {
            return;
        }
        checkedInterval = interval;
        checkedState = state;
        proposedNs.values().removeIf(timeNs -> ports.nowNs() - timeNs > PROPOSAL_RETRY_NS);
        configure();
        decommission();
        List<GroupVoteRequest> voteRequests = new ArrayList<>();
        for (GroupRecord group : state.groups().values()) {
            if (!group.isSelfElected()) {
                elect(group, voteRequests);
                handOverIfUndesirable(group);
                extendPositionLimit(group);
                catchUp(group);
            }
            members.notifyMissingMembers(group, state.topology());
        }
        if (!voteRequests.isEmpty()) {
            state.voters()
                    .nodes()
                    .forEach(voter -> ports.send(voter, new VoteRequest(voteRequests)));
        }
    }

    /** Returns whether all work can wait for the replicas' next heartbeats. */
    private boolean isCalm() {
        return state.equals(checkedState)
                && proposedNs.isEmpty()
                && state.groups().values().stream().noneMatch(this::mayNeedElection);
    }

    private boolean mayNeedElection(GroupRecord group) {
        if (group.isSelfElected()) {
            return false;
        }
        VoteTally tally = tallies.get(group.group());
        return group.master() == null
                || tally == null
                || !tally.isEmpty()
                || hasOwnPromiseExpired.test(group.group());
    }

    /**
     * Creates the initial groups listed in the node settings, and reconciles each group's members
     * with the configuration document.
     */
    private void configure() {
        options.groups()
                .forEach((name, initialMembers) -> {
                    if (state.group(name) == null) {
                        proposeIfValid(new Configure(name, initialMembers));
                    }
                });
        for (GroupRecord group : state.groups().values()) {
            ControllerCommand change = members.nextChange(group, state.configuration());
            if (change != null) {
                proposeIfValid(change);
            }
            ControllerCommand raise = members.raiseMinInSync(group, state);
            if (raise != null) {
                proposeIfValid(raise);
            }
        }
    }

    private void decommission() {
        Topology topology = state.topology();
        Set<NodeId> leaving = topology.leavingNodes();
        if (!leaving.isEmpty()
                && state.groups().values().stream()
                        .allMatch(group -> members.canSpare(group, leaving))) {
            // Round to whole seconds, so that the command equals the one already in flight and is
            // not proposed again at every tick.
            long timeMs = ports.wallMs() / 1_000 * 1_000;
            proposeIfValid(
                    new ChangeTopology(
                            topology.revision(),
                            "controller",
                            timeMs,
                            new TopologyChange.ContinueDecommission()));
        }
    }

    /** Updates this leader's copy of the controller state after commands have been applied. */
    void applied(ControllerState now) {
        state = now;
    }

    /** Proposes the history entry for an election that this leader has completed. */
    void onElected(@Nullable GroupRecord before, GroupRecord now) {
        VoteTally tally = tallies.get(now.group());
        int agreed = tally == null ? 0 : tally.agreedCount();
        propose(electionObserver.onElected(before, now, agreed, state.voters().nodes().size()));
    }

    /**
     * Handles a heartbeat from a replica that has not registered since its start. Registers the
     * replica if its node is a member of the group, and otherwise notifies the node that it is not
     * a member.
     */
    void register(GroupRecord group, NodeId node, ReplicaHeartbeat heartbeat) {
        if (group.members().contains(node)) {
            proposeIfValid(
                    new Register(
                            group.group(),
                            node,
                            heartbeat.incarnation(),
                            report(group, node, heartbeat)));
        } else {
            members.notifyNonMember(group, node);
        }
    }

    /**
     * Returns the report with which to register a replica. If a replica's data has moved to another
     * volume, the report keeps the previous volume id, so that it counts as the same data. This
     * applies only if the replica reports itself as unverified. The id is replaced here rather than
     * in the state machine, whose rules must not differ between releases.
     */
    private static ReplicaReport report(
            GroupRecord group, NodeId node, ReplicaHeartbeat heartbeat) {
        Registration before = group.registrations().get(node);
        ReplicaIdentity now = heartbeat.report().identity();
        if (before == null
                || !heartbeat.isUnverified()
                || !before.trustedIdentity().replicaId().equals(now.replicaId())) {
            return heartbeat.report();
        }
        return new ReplicaReport(
                new ReplicaIdentity(
                        now.replicaId(),
                        before.trustedIdentity().diskId(),
                        now.bootId(),
                        now.stoppedCleanly(),
                        now.forcesToDevice()),
                heartbeat.report().end());
    }

    void onCommandRequest(NodeId from, ControllerCommand command) {
        switch (command) {
            case HandOver handOver -> {
                electionObserver.onHandOverRequested(handOver.group(), handOver.expectedVersion());
                if (!isCandidateBehind(handOver)) {
                    propose(handOver);
                }
            }
            case RecordElection note -> {
                if (state.apply(note).verdict() == Verdict.ALREADY_APPLIED) {
                    ports.send(from, new ElectionRecorded(note));
                } else {
                    proposeIfValid(note);
                }
            }
            case ReplaceConfiguration replace -> proposeIfValid(replace);
            case ChangeKeyValues change -> proposeIfValid(change);
            case ChangeTopology change -> proposeIfValid(change);
            case GroupCommand groupCommand -> propose(groupCommand);
            case ChangeVoters change -> {
                // Ignore the request, because only the leader can determine when a voter change is
                // safe.
            }
        }
    }

    /**
     * Returns whether the candidate may still lack entries that the master had when it released its
     * lease.
     */
    private boolean isCandidateBehind(HandOver command) {
        GroupRecord group = state.group(command.group());
        LogEnd end = group == null ? null : logEnds(group).get(command.candidate());
        return end == null || end.compareTo(command.end()) < 0;
    }

    /** Proposes a command only if the current state would accept it. */
    private void proposeIfValid(ControllerCommand command) {
        if (state.apply(command).verdict() == Verdict.CONFIRMED) {
            propose(command);
        }
    }

    /** Proposes a command unless an equal one was proposed recently. */
    private void propose(ControllerCommand command) {
        if (proposedNs.size() < PROPOSED_MAX
                && proposedNs.putIfAbsent(command, ports.nowNs()) == null) {
            ports.propose(command);
        }
    }

    private void elect(GroupRecord group, List<GroupVoteRequest> voteRequests) {
        VoteTally tally = tallies.get(group.group());
        if (tally == null || tally.version() != group.version()) {
            tally = new VoteTally(group.version());
            tallies.put(group.group(), tally);
        }
        long now = ports.nowNs();
        long versionToEnd = 0;
        ElectionPlanner planner = new ElectionPlanner(state.voters().members().size());
        RecoveryWait.Reports reports = replicaTracker.reports(group, now);
        switch (recovery.next(
                planner,
                group,
                tally.observation(replicaTracker.logEnds(group, now)),
                reports,
                now)) {
            case Wait wait -> {}
            case RequestAgreement agreement -> {
                versionToEnd = agreement.version();
                electionObserver.onMasterLost(group.group(), agreement.version());
            }
            case Submit submit -> submit(tally, submit.command());
            case SubmitLater later -> {
                if (tally.isFallbackDue(now, FALLBACK_DELAY_NS)) {
                    submit(tally, later.command());
                }
            }
        }
        boolean isUrgent =
                versionToEnd > 0
                        || (!tally.isAgreedByAny() && hasOwnPromiseExpired.test(group.group()));
        // Poll the voters at every tick while an election is imminent, and otherwise at the
        // heartbeat interval. The first election of a strategy epoch needs no votes.
        long pauseNs = isUrgent ? VoterOptions.TICK_NS : options.times().heartbeatIntervalNs();
        if (!group.isBeforeFirstElection() && tally.tryRequestVotes(versionToEnd, now, pauseNs)) {
            voteRequests.add(new GroupVoteRequest(group.group(), versionToEnd));
        }
    }

    private void submit(VoteTally tally, GroupCommand command) {
        if (tally.trySubmit(ports.nowNs(), PROPOSAL_RETRY_NS)) {
            ports.propose(command);
        }
    }

    /** Records a voter's votes. Votes from non-voters or for another group version are ignored. */
    void onVotes(NodeId voter, List<GroupVote> votes) {
        if (!state.voters().nodes().contains(voter)) {
            return;
        }
        for (GroupVote vote : votes) {
            VoteTally tally = tallies.get(vote.group());
            if (tally != null && tally.version() == vote.version()) {
                tally.addVote(voter, vote);
            }
        }
    }

    /**
     * Requests a mastership hand-over if the master's node is drained or being removed, and a
     * replica with a lower election penalty is electable.
     */
    private void handOverIfUndesirable(GroupRecord group) {
        NodeId master = group.master();
        if (master == null || group.masterPenalty(master) == 0) {
            return;
        }
        NodeId next = ElectionPlanner.candidate(group, logEnds(group));
        Long lastNs = handOverRequestedNs.get(group.group());
        boolean isDue = lastNs == null || ports.nowNs() - lastNs > HAND_OVER_RETRY_NS;
        if (isDue
                && next != null
                && group.isElectable(next)
                && group.masterPenalty(next) < group.masterPenalty(master)) {
            handOverRequestedNs.put(group.group(), ports.nowNs());
            ports.send(master, new HandOverRequest(group.group(), group.version(), next));
        }
    }

    private void catchUp(GroupRecord group) {
        long now = ports.nowNs();
        GroupCommand due = rollbackDetector.check(group, replicaTracker.views(group, now), now);
        if (due != null) {
            propose(due);
        }
    }

    /** Returns whether this voter may confirm the lease of a group's master. */
    boolean mayConfirm(GroupName group) {
        return !rollbackDetector.needsElection(group);
    }

    private void extendPositionLimit(GroupRecord group) {
        GroupCommand due = PositionLimits.extensionDue(group, logEnds(group));
        if (due != null) {
            propose(due);
        }
    }

    private Map<NodeId, LogEnd> logEnds(GroupRecord group) {
        return replicaTracker.logEnds(group, ports.nowNs());
    }
}
