package io.waystation.controller.protocol;

import io.waystation.controller.ChangeVoters;
import io.waystation.controller.VoterSet;
import io.waystation.controller.protocol.Message.MembershipRequest;
import io.waystation.controller.protocol.Message.MembershipResponse;
import io.waystation.controller.protocol.Message.VoterSetUpdate;
import io.waystation.raft.RaftMember;
import io.waystation.raft.RaftMembers;
import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * Tracks whether this voter belongs to the current voter set. On the leader, it also adds or
 * removes one voter at a time until the set matches the desired voters.
 *
 * <p>Each step first changes the Raft membership, and then the {@link VoterSet} that is used for
 * leases. The next step starts only after a majority of that set has been using it for longer than
 * the duration of a lease promise. A new leader can therefore resume at any step. Not thread-safe.
 */
final class VoterReconfiguration {
    private static final long IDLE_POLL_INTERVAL_NS = 1_000_000_000;
    private static final long ACTIVE_POLL_INTERVAL_NS = 100_000_000;

    /** How long a command may be in flight before it is proposed again. */
    private static final long PROPOSAL_RETRY_NS = 200_000_000;

    private final RaftMember self;
    private final LongSupplier longestPromiseNs;
    private final VoterPorts ports;
    private VoterSet current;

    /**
     * The monotonic time at which this voter applied the current voter set, or at which it started
     * if that was later.
     */
    private long sinceNs;

    /** The membership responses received since this voter became the leader. */
    private final Map<NodeId, MembershipResponse> responses = new HashMap<>();

    private @Nullable Long polledNs;
    private @Nullable Long proposedNs;

    /** The configured voters if no step was needed for them, until a voter reports a change. */
    private @Nullable List<NodeId> reconciled;

    VoterReconfiguration(
            RaftMember self, LongSupplier longestPromiseNs, VoterPorts ports, VoterSet current) {
        this.self = self;
        this.longestPromiseNs = longestPromiseNs;
        this.ports = ports;
        this.current = current;
        this.sinceNs = ports.nowNs();
    }

    /**
     * Switches to the voter set in the applied controller state. The set must already be stored
     * durably.
     */
    void applied(VoterSet voters) {
        if (voters.version() != current.version()) {
            current = voters;
            sinceNs = ports.nowNs();
            polledNs = null;
        }
    }

    /** Returns whether this voter belongs to the voter set that it has applied. */
    boolean isVoter() {
        return current.includes(self.node(), self.number());
    }

    /**
     * Returns whether this voter may confirm a master's heartbeat. If the master's voter set is
     * outdated, sends it the current one.
     *
     * @param version the version of the voter set that the master uses
     */
    boolean mayPromise(NodeId master, long version) {
        boolean isOutdated = version < current.version();
        if (isOutdated) {
            ports.send(master, new VoterSetUpdate(current));
        }
        return isVoter() && !isOutdated;
    }

    MembershipResponse membershipResponse() {
        boolean isSettled = ports.nowNs() - sinceNs >= longestPromiseNs.getAsLong();
        return new MembershipResponse(self.number(), current.version(), isSettled);
    }

    // The methods below implement the steps that only the controller leader performs.

    /**
     * Clears the membership responses and timers that only the leader uses. Called when this voter
     * gains or loses the leadership.
     */
    void reset() {
        responses.clear();
        polledNs = null;
        proposedNs = null;
    }

    void onMembershipResponse(NodeId from, MembershipResponse response) {
        if (!response.equals(responses.put(from, response))) {
            reconciled = null;
        }
    }

    /**
     * Performs the next step towards the desired voters, if one is due.
     *
     * @param configured the desired voters; if empty, the current voters are kept
     */
    void tick(List<NodeId> configured) {
        if (configured.equals(reconciled) && !isDue(polledNs, IDLE_POLL_INTERVAL_NS)) {
            return;
        }
        Set<NodeId> desired = new TreeSet<>(configured.isEmpty() ? current.nodes() : configured);
        RaftMembers members = ports.membership().members();
        boolean isDone = members != null && isDone(members, desired);
        reconciled = isDone ? configured : null;
        if (isDue(polledNs, isDone ? IDLE_POLL_INTERVAL_NS : ACTIVE_POLL_INTERVAL_NS)) {
            polledNs = ports.nowNs();
            pollNodes(members, desired);
        }
        if (members == null || isDone || (current.version() > 0 && !isSettled())) {
            return;
        }
        Map<NodeId, Integer> voting = votingMembers(members);
        if (voting.equals(current.members())) {
            step(members, desired);
        } else if (isDue(proposedNs, PROPOSAL_RETRY_NS)) {
            proposedNs = ports.nowNs();
            ports.propose(new ChangeVoters(current.version(), current.towards(voting)));
        }
    }

    private boolean isDone(RaftMembers members, Set<NodeId> desired) {
        Map<NodeId, Integer> numbers = numbers();
        return current.nodes().equals(desired)
                && votingMembers(members).equals(current.members())
                && members.learners().isEmpty()
                && members.voters().stream()
                        .allMatch(voter -> MembershipStep.isCurrent(voter, numbers));
    }

    private boolean isDue(@Nullable Long lastNs, long pauseNs) {
        return lastNs == null || ports.nowNs() - lastNs >= pauseNs;
    }

    /**
     * Sends the voter set and a membership request to every node, so that removed voters also learn
     * of their removal.
     */
    private void pollNodes(@Nullable RaftMembers members, Set<NodeId> desired) {
        for (NodeId node : ports.nodes()) {
            ports.send(node, new VoterSetUpdate(current));
            if (members != null) {
                boolean isMember = current.nodes().contains(node) || members.contains(node);
                ports.send(node, new MembershipRequest(isMember || desired.contains(node)));
            }
        }
    }

    private boolean isSettled() {
        long settled =
                current.members().entrySet().stream()
                        .filter(voter -> isSettled(voter.getKey(), voter.getValue()))
                        .count();
        return settled >= VoterSet.majority(current.members().size());
    }

    private boolean isSettled(NodeId node, int number) {
        MembershipResponse response = responses.get(node);
        return response != null
                && response.memberNumber() == number
                && response.voterSetVersion() == current.version()
                && response.isSettled();
    }

    private void step(RaftMembers members, Set<NodeId> desired) {
        Set<NodeId> upToDate = ports.membership().upToDate();
        RaftMembers next =
                new MembershipStep(self.node(), desired, numbers(), upToDate).next(members);
        if (next != null) {
            ports.membership().change(next);
        } else if (mayHandOver(members, desired) && isDue(proposedNs, PROPOSAL_RETRY_NS)) {
            proposedNs = ports.nowNs();
            ports.membership().handOver();
        }
    }

    private boolean mayHandOver(RaftMembers members, Set<NodeId> desired) {
        return !desired.contains(self.node()) && members.voters().size() > 1;
    }

    private Map<NodeId, Integer> numbers() {
        Map<NodeId, Integer> numbers = new TreeMap<>();
        responses.forEach((node, response) -> numbers.put(node, response.memberNumber()));
        return numbers;
    }

    private static Map<NodeId, Integer> votingMembers(RaftMembers members) {
        Map<NodeId, Integer> voting = new TreeMap<>();
        members.voters().forEach(voter -> voting.put(voter.node(), voter.number()));
        return voting;
    }
}
