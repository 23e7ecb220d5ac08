package io.waystation.controller.protocol;

import io.waystation.controller.ChangeKeyValues;
import io.waystation.controller.ChangeTopology;
import io.waystation.controller.ChangeVoters;
import io.waystation.controller.ControllerCommand;
import io.waystation.controller.ControllerState;
import io.waystation.controller.ElectionWatch;
import io.waystation.controller.ElectionWatch.AskToAgree;
import io.waystation.controller.ElectionWatch.Submit;
import io.waystation.controller.ElectionWatch.SubmitLater;
import io.waystation.controller.ElectionWatch.Wait;
import io.waystation.controller.GroupCommand;
import io.waystation.controller.GroupCommand.Configure;
import io.waystation.controller.GroupCommand.HandOver;
import io.waystation.controller.GroupCommand.Register;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.NoteElection;
import io.waystation.controller.Reaches;
import io.waystation.controller.RecoveryWait;
import io.waystation.controller.Registration;
import io.waystation.controller.ReplaceConfiguration;
import io.waystation.controller.TopologyChange;
import io.waystation.controller.Verdict;
import io.waystation.controller.VoterPromises;
import io.waystation.controller.protocol.Message.HandOverOrder;
import io.waystation.controller.protocol.Message.Noted;
import io.waystation.controller.protocol.Message.Opinion;
import io.waystation.controller.protocol.Message.Question;
import io.waystation.controller.protocol.Message.Questions;
import io.waystation.controller.protocol.Message.ReplicaBeat;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.ReplicaIdentity;
import io.waystation.spi.mastership.ReplicaReport;
import io.waystation.spi.topology.Topology;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What a voter does while the consensus has chosen it to lead: it elects masters, registers
 * replicas, passes judgement on requests, and proposes what is due. A new one each time.
 */
final class LeadingVoter {
    /** How long a command may be under way before it is proposed again. */
    private static final long AGAIN_NS = 200_000_000;

    /** How long a group is without a master before it gets one that an operator does not want. */
    private static final long STAND_IN_NS = 3_000_000_000L;

    /** How long a hand-over may take before it is ordered again. */
    private static final long ORDER_AGAIN_NS = 5_000_000_000L;

    private static final int PROPOSED_MAX = 10_000;

    private final VoterOptions options;
    private final VoterPorts ports;
    private final HeardReplicas heard;
    private final VoterPromises promises;
    private final ElectionWitness witness;
    private final GroupMembers members;
    private final RecoveryWait recovery;
    private final ForgottenDecisions forgotten = new ForgottenDecisions();
    private final Map<GroupName, Hearing> hearings = new HashMap<>();
    private final Map<ControllerCommand, Long> proposedNs = new HashMap<>();
    private final Map<GroupName, Long> relievedNs = new HashMap<>();
    private ControllerState state;

    LeadingVoter(
            VoterOptions options,
            VoterPorts ports,
            HeardReplicas heard,
            VoterPromises promises,
            ElectionWitness witness,
            ControllerState state) {
        this.options = options;
        this.ports = ports;
        this.heard = heard;
        this.promises = promises;
        this.witness = witness;
        this.members = new GroupMembers(ports, heard);
        this.recovery = new RecoveryWait(options.recoveryWaitNs(), ports::wallMs);
        this.state = state;
    }

    GroupMembers members() {
        return members;
    }

    /** Some time has passed, {@link VoterOptions#TICK_NS} at the most. */
    void tick() {
        proposedNs.values().removeIf(timeNs -> ports.nowNs() - timeNs > AGAIN_NS);
        configure();
        decommission();
        List<Question> questions = new ArrayList<>();
        for (GroupRecord group : state.groups().values()) {
            if (!group.isSelfElected()) {
                elect(group, questions);
                relieve(group);
                extend(group);
                catchUp(group);
            }
            members.invite(group, state.topology());
        }
        if (!questions.isEmpty()) {
            state.voters().nodes().forEach(voter -> ports.send(voter, new Questions(questions)));
        }
    }

    /** Settings begin groups; what becomes of them is in the configuration document. */
    private void configure() {
        options.groups()
                .forEach(
                        (name, first) -> {
                            if (state.group(name) == null) {
                                consider(new Configure(name, first));
                            }
                        });
        for (GroupRecord group : state.groups().values()) {
            ControllerCommand change = members.change(group, state.configuration());
            if (change != null) {
                consider(change);
            }
        }
    }

    private void decommission() {
        Topology topology = state.topology();
        Set<NodeId> leaving = topology.leavingNodes();
        if (!leaving.isEmpty()
                && state.groups().values().stream()
                        .allMatch(group -> members.canSpare(group, leaving))) {
            // In whole seconds, so that a proposal in flight is not repeated at every tick.
            long timeMs = ports.wallMs() / 1_000 * 1_000;
            consider(
                    new ChangeTopology(
                            topology.revision(),
                            "controller",
                            timeMs,
                            new TopologyChange.ContinueDecommission()));
        }
    }

    /** Commands were applied. */
    void applied(ControllerState now) {
        state = now;
    }

    /** A group has another master: tells of the election, which this voter has led. */
    void elected(@Nullable GroupRecord before, GroupRecord now) {
        Hearing hearing = hearings.get(now.group());
        int agreed = hearing == null ? 0 : hearing.agreed();
        propose(witness.elected(before, now, agreed, state.voters().nodes().size()));
    }

    // --- requests

    /** A replica beats that is not known in this life. */
    void register(GroupRecord group, NodeId node, ReplicaBeat beat) {
        if (group.members().contains(node)) {
            consider(new Register(group.group(), node, beat.start(), report(group, node, beat)));
        } else {
            members.dismiss(group, node);
        }
    }

    /**
     * Data that has moved to another volume is the same data, if the replica lets it be verified.
     * The volume is replaced here, not ignored by the rules, which must agree across releases.
     */
    private static ReplicaReport report(GroupRecord group, NodeId node, ReplicaBeat beat) {
        Registration before = group.registrations().get(node);
        ReplicaIdentity now = beat.report().identity();
        if (before == null
                || !beat.isUnverified()
                || !before.known().replicaId().equals(now.replicaId())) {
            return beat.report();
        }
        return new ReplicaReport(
                new ReplicaIdentity(
                        now.replicaId(),
                        before.known().diskId(),
                        now.bootId(),
                        now.stoppedCleanly(),
                        now.forcesToDevice()),
                beat.report().end());
    }

    void request(NodeId from, ControllerCommand command) {
        switch (command) {
            case HandOver handOver -> {
                witness.gaveUp(handOver.group(), handOver.expectedVersion());
                if (!wouldCost(handOver)) {
                    propose(handOver);
                }
            }
            case NoteElection note -> {
                if (state.apply(note).verdict() == Verdict.KNOWN) {
                    ports.send(from, new Noted(note));
                } else {
                    consider(note);
                }
            }
            case ReplaceConfiguration replace -> consider(replace);
            case ChangeKeyValues change -> consider(change);
            case ChangeTopology change -> consider(change);
            case GroupCommand ofGroup -> propose(ofGroup);
            case ChangeVoters change -> {
                // Only whoever leads can know when one is due.
            }
        }
    }

    /** Whether the candidate still lacks something that the master had when it gave up. */
    private boolean wouldCost(HandOver command) {
        GroupRecord group = state.group(command.group());
        LogEnd end = group == null ? null : ends(group).get(command.candidate());
        return end == null || end.compareTo(command.end()) < 0;
    }

    /** Proposes it if it would be carried out, for all that is known now. */
    private void consider(ControllerCommand command) {
        if (state.apply(command).verdict() == Verdict.CONFIRMED) {
            propose(command);
        }
    }

    /** Proposes it, once for a while. */
    private void propose(ControllerCommand command) {
        if (proposedNs.size() < PROPOSED_MAX
                && proposedNs.putIfAbsent(command, ports.nowNs()) == null) {
            ports.propose(command);
        }
    }

    // --- masters

    private void elect(GroupRecord group, List<Question> questions) {
        Hearing hearing = hearings.get(group.group());
        if (hearing == null || hearing.version() != group.version()) {
            hearing = new Hearing(group.version());
            hearings.put(group.group(), hearing);
        }
        long now = ports.nowNs();
        long toAgree = 0;
        ElectionWatch watch = new ElectionWatch(state.voters().members().size());
        RecoveryWait.Reports reports = heard.reports(group, now);
        switch (recovery.next(watch, group, hearing.heard(heard.ends(group, now)), reports, now)) {
            case Wait wait -> {}
            case AskToAgree ask -> {
                toAgree = ask.version();
                witness.noticed(group.group(), ask.version());
            }
            case Submit submit -> submit(hearing, submit.command());
            case SubmitLater later -> {
                if (hearing.isStandInDue(now, STAND_IN_NS)) {
                    submit(hearing, later.command());
                }
            }
        }
        boolean isUrgent =
                toAgree > 0 || (!hearing.isAgreedByAny() && promises.hasRunOut(group.group(), now));
        // Where nobody was elected yet nobody has to agree to the end of that.
        long pauseNs = isUrgent ? VoterOptions.TICK_NS : options.times().beatNs();
        if (!group.isNew() && hearing.mayAsk(toAgree, now, pauseNs)) {
            questions.add(new Question(group.group(), toAgree));
        }
    }

    private void submit(Hearing hearing, GroupCommand command) {
        if (hearing.maySubmit(ports.nowNs(), AGAIN_NS)) {
            ports.propose(command);
        }
    }

    /** What a voter thinks of the ends of decisions. */
    void hear(NodeId voter, List<Opinion> opinions) {
        if (!state.voters().nodes().contains(voter)) {
            return;
        }
        for (Opinion opinion : opinions) {
            Hearing hearing = hearings.get(opinion.group());
            if (hearing != null && hearing.version() == opinion.version()) {
                hearing.hear(voter, opinion);
            }
        }
    }

    /** Has a master that an operator does not want there give its mastership to another replica. */
    private void relieve(GroupRecord group) {
        NodeId master = group.master();
        if (master == null || group.aversion(master) == 0) {
            return;
        }
        NodeId next = ElectionWatch.candidate(group, ends(group));
        Long lastNs = relievedNs.get(group.group());
        boolean isDue = lastNs == null || ports.nowNs() - lastNs > ORDER_AGAIN_NS;
        if (isDue
                && next != null
                && group.isElectable(next)
                && group.aversion(next) < group.aversion(master)) {
            relievedNs.put(group.group(), ports.nowNs());
            ports.send(master, new HandOverOrder(group.group(), group.version(), next));
        }
    }

    private void catchUp(GroupRecord group) {
        long now = ports.nowNs();
        GroupCommand due = forgotten.check(group, heard.views(group, now), now);
        if (due != null) {
            propose(due);
        }
    }

    /** Whether this voter may confirm the lease of a group's master. */
    boolean mayConfirm(GroupName group) {
        return !forgotten.needsElection(group);
    }

    private void extend(GroupRecord group) {
        GroupCommand due = Reaches.due(group, ends(group));
        if (due != null) {
            propose(due);
        }
    }

    private Map<NodeId, LogEnd> ends(GroupRecord group) {
        return heard.ends(group, ports.nowNs());
    }
}
