package io.waystation.controller.protocol;

import io.waystation.controller.ControllerCommand;
import io.waystation.controller.ControllerState;
import io.waystation.controller.KeyValues;
import io.waystation.controller.RecordElection;
import io.waystation.controller.VoterSet;
import io.waystation.controller.admin.LastReplicaReport;
import io.waystation.controller.admin.ReplicaView;
import io.waystation.internal.mastership.Placement;
import io.waystation.internal.mastership.ReplicaReport;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.GroupWish;
import io.waystation.spi.mastership.LogEnd;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A message between cluster nodes and controller voters. {@link MessageCodec} defines the encoding.
 */
public sealed interface Message {

    /** A message addressed to a voter. */
    sealed interface ToVoter extends Message {}

    /** A message addressed to a node, whether or not it is a voter. */
    sealed interface ToNode extends Message {}

    /**
     * The periodic heartbeat that a node sends to every voter for all of its replicas.
     *
     * @param number the sequence number within this incarnation of the node
     * @param voterSetVersion the version of the voter set that the node uses to determine a
     *     majority of confirmations
     */
    record HeartbeatRequest(long number, long voterSetVersion, List<ReplicaHeartbeat> replicas)
            implements ToVoter {}

    /**
     * One replica's part of a heartbeat.
     *
     * @param incarnation identifies the replica's incarnation
     * @param report the data with which the leader registers the incarnation if it is not
     *     registered yet
     * @param masterTerm the term for which the replica requests a lease as master; null if it is
     *     not master
     * @param version the group version that the replica has applied; 0 for none
     * @param end the replica's current log end
     * @param options the replica's effective options, by name
     * @param limit the position up to which the master may acknowledge unreplicated writes once a
     *     majority has confirmed this heartbeat
     */
    record ReplicaHeartbeat(
            GroupName group,
            long incarnation,
            ReplicaReport report,
            @Nullable Term masterTerm,
            long version,
            LogEnd end,
            Map<String, String> options,
            long limit) {
        /**
         * A marker key in {@code options} that is present until the replica has caught up with a
         * master after its start. It is not a real option.
         */
        static final String UNVERIFIED = "unverified";

        boolean isUnverified() {
            return options.containsKey(UNVERIFIED);
        }
    }

    /**
     * A voter's response to a heartbeat, or its unsolicited notification of new decisions.
     *
     * @param number the heartbeat's sequence number; 0 for a notification
     * @param extensionNs the time by which the voter extends the leases that it confirms here
     */
    record HeartbeatResponse(long number, List<ReplicaResponse> replicas, long extensionNs)
            implements ToNode {}

    /**
     * One replica's part of a heartbeat response.
     *
     * @param incarnation the replica's registered incarnation
     * @param confirmedTerm the term for which the heartbeat is confirmed; null if it is not
     *     confirmed
     * @param newDecision a decision that the replica has not applied yet, or null
     */
    record ReplicaResponse(
            GroupName group,
            long incarnation,
            @Nullable Term confirmedTerm,
            @Nullable GroupDecision newDecision) {}

    /**
     * A request that the controller leader propose a command.
     *
     * @param isForwarded whether a voter has forwarded the request to the leader
     */
    record CommandRequest(ControllerCommand command, boolean isForwarded) implements ToVoter {}

    /**
     * The controller leader's acknowledgement that a node's report for the election history has
     * been committed.
     */
    record ElectionRecorded(RecordElection note) implements ToNode {}

    /**
     * The leader's request to every voter to report whether its lease promises have expired, and
     * optionally to agree to elections.
     */
    record VoteRequest(List<GroupVoteRequest> groups) implements ToVoter {}

    /**
     * One group's part of a vote request.
     *
     * @param versionToEnd the group version at which the voter should agree to an election; 0 for a
     *     non-binding poll
     */
    record GroupVoteRequest(GroupName group, long versionToEnd) {}

    /** A voter's response to {@link VoteRequest}. */
    record VoteResponse(List<GroupVote> votes) implements ToVoter {}

    /**
     * One group's part of a vote response.
     *
     * @param version the group version that the voter has applied, to which the vote refers
     * @param hasExpired whether all of the voter's lease promises for the group have expired
     * @param hasAgreed whether the voter has durably agreed to an election at that version
     */
    record GroupVote(GroupName group, long version, boolean hasExpired, boolean hasAgreed) {}

    /** A voter's notification to a node of the current voter set. */
    record VoterSetUpdate(VoterSet voters) implements ToNode {}

    /**
     * The leader's periodic request to every node to report its membership of the controller's Raft
     * group.
     *
     * @param isIncluded whether the node is a current or desired member
     */
    record MembershipRequest(boolean isIncluded) implements ToVoter {}

    /**
     * The response to {@link MembershipRequest} from a node that runs a member of the controller's
     * Raft group.
     *
     * @param memberNumber the node's member number
     * @param voterSetVersion the version of the voter set that the node has stored durably
     * @param isSettled whether the node has been using that set for longer than the duration of a
     *     lease promise
     */
    record MembershipResponse(int memberNumber, long voterSetVersion, boolean isSettled)
            implements ToVoter {}

    /**
     * A node's periodic notice to its peers that it has no controller state. The initial voters
     * create the controller once all peers have sent it.
     */
    record EmptyNodeNotice() implements ToVoter {}

    /** A node's periodic notice to every voter that its replica of a group cannot be opened. */
    record ReplicaUnavailable(GroupName group) implements ToVoter {}

    /** A request for the whole controller state, which a joining node of 1.2.0 sends. */
    record StateRequest(long number) implements ToVoter {}

    /**
     * A voter's response to {@link StateRequest}.
     *
     * @param leader the controller leader as the voter knows it, or null
     * @param replicas the replicas that the voter can currently reach
     * @param lastReports the last reports of all replicas, including unreachable ones
     */
    record StateResponse(
            long number,
            @Nullable NodeId leader,
            ControllerState state,
            List<ReplicaView> replicas,
            List<LastReplicaReport> lastReports)
            implements ToNode {}

    /**
     * A node's request to every voter for the controller state, without the key-values that the
     * node has already.
     *
     * @param known the version of the node's copy of the key-values
     */
    record StateDeltaRequest(long number, KeyValues.Version known) implements ToVoter {}

    /**
     * A voter's response to {@link StateDeltaRequest}.
     *
     * @param response the state, with empty key-values
     * @param keyValues null unless the voter is the leader
     */
    record StateDeltaResponse(StateResponse response, @Nullable KeyValueDelta keyValues)
            implements ToNode {}

    /**
     * A request to a master's node to hand over to another replica, sent for an operator or by the
     * controller leader.
     *
     * @param version the group version for which the request is valid; 0 for a group that elects
     *     its own master
     */
    record HandOverRequest(GroupName group, long version, NodeId candidate) implements ToNode {}

    /**
     * A replica's periodic status report and request for its desired state, sent to every voter if
     * the replica's group elects its own master.
     *
     * @param members the group's members if the replica is master; otherwise empty
     * @param options the replica's effective options, as in {@link ReplicaView}
     */
    record DesiredStateRequest(GroupName group, List<NodeId> members, Map<String, String> options)
            implements ToVoter {
        /** The key under which {@code options} carries the log end. It is not a real option. */
        private static final String END = "logEnd";

        DesiredStateRequest withEnd(LogEnd end) {
            Map<String, String> all = new TreeMap<>(options);
            all.put(END, end.index() + " " + end.term().value() + " " + end.position());
            return new DesiredStateRequest(group, members, all);
        }

        /** Returns the end of the replica's log. */
        LogEnd end() {
            String[] parts = options.getOrDefault(END, "0 0 0").split(" ", -1);
            return new LogEnd(
                    Long.parseLong(parts[0]),
                    new Term(Long.parseLong(parts[1])),
                    Long.parseLong(parts[2]));
        }

        /** Returns the options without the log end. */
        Map<String, String> effectiveOptions() {
            Map<String, String> effective = new TreeMap<>(options);
            effective.remove(END);
            return effective;
        }
    }

    /**
     * The leader's response to {@link DesiredStateRequest}. Voters also send it when a group's
     * strategy epoch changes.
     */
    record DesiredStateResponse(GroupName group, GroupWish desiredState) implements ToNode {}

    /**
     * The leader's notification of a group's members. It is sent to a member whose replica is not
     * reporting to the leader, and to a node that hosts a replica but is not a member.
     */
    record PlacementUpdate(Placement placement) implements ToNode {}
}
