package io.waystation.management.cluster;

import io.waystation.controller.GroupRecord;
import io.waystation.controller.GroupRecord.Phase;
import io.waystation.controller.admin.ControllerView;
import io.waystation.controller.admin.LossEstimate;
import io.waystation.controller.admin.ReplicaView;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.spi.NodeId;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The preview of an unclean election, which elects a master that may lack committed messages.
 *
 * @param to the node that would become master; empty if there is no candidate
 * @param missing the unreachable nodes that have every committed message
 * @param lostHeard the known message loss: how many messages the most advanced unreachable replica
 *     was ahead of the new master when it last reported
 * @param lostMax the upper bound of the message loss, including messages that the unreachable
 *     replicas may have accepted after their last report
 * @param version the version of the group's controller record on which this preview is based
 * @param obstacle why the election is impossible or unnecessary, in human-readable form; empty if
 *     it is possible
 */
public record UncleanElection(
        String group,
        String to,
        List<String> missing,
        long lostHeard,
        long lostMax,
        long version,
        Text obstacle) {
    private static final Text NOT_ELECTED_HERE =
            Text.of("ELECTION_UNMANAGED", "the controller does not elect its master");

    public UncleanElection {
        missing = List.copyOf(missing);
    }

    /**
     * Plans an unclean election from the current state.
     *
     * @param view the controller's view; null on a standalone node
     * @param record the controller's record of the group; null if it has none
     * @param reported the group as its replicas report it
     * @param requested the node to elect; empty for the replica with the longest log
     */
    static UncleanElection of(
            @Nullable ControllerView view,
            @Nullable GroupRecord record,
            BrokerGroup reported,
            String requested) {
        if (view == null || record == null) {
            return refused(reported.name(), NOT_ELECTED_HERE);
        }
        List<ReplicaView> reachable =
                view.replicas().stream()
                        .filter(replica -> replica.group().equals(record.group()))
                        .toList();
        if (record.isSelfElected()) {
            return refused(reported.name(), selfElected(record, reachable));
        }
        Text unnecessary =
                reasonUnnecessary(record, reachable.stream().map(ReplicaView::node).toList());
        if (!unnecessary.isEmpty()) {
            return refused(reported.name(), unnecessary);
        }
        return reachable.stream()
                .filter(replica -> requested.isEmpty() || replica.node().value().equals(requested))
                .max(Comparator.comparing(ReplicaView::end))
                .map(candidate -> of(view, record, reported, candidate))
                .orElseGet(() ->
                        refused(
                                reported.name(),
                                Text.plain(
                                        "the controller receives heartbeats from no replica"
                                                + (requested.isEmpty()
                                                        ? ""
                                                        : " on " + requested))));
    }

    private static UncleanElection of(
            ControllerView view, GroupRecord record, BrokerGroup reported, ReplicaView candidate) {
        String to = candidate.node().value();
        long committed =
                reported.replicas().stream()
                        .filter(replica -> replica.node().equals(to))
                        .mapToLong(replica -> Math.max(0, replica.committed()))
                        .sum();
        LossEstimate loss = LossEstimate.of(record, view.lastReports(), candidate, committed);
        return new UncleanElection(
                reported.name(),
                to,
                reported.inSync().stream().filter(node -> !node.equals(to)).toList(),
                loss.messagesReported(),
                loss.messagesMax(),
                record.version(),
                Text.EMPTY);
    }

    /**
     * Returns recovery instructions for a group whose replicas elect the master themselves and have
     * lost their majority.
     */
    private static Text selfElected(GroupRecord record, List<ReplicaView> reachable) {
        Optional<String> survivor =
                reachable.stream()
                        .filter(replica -> replica.end().index() > 0)
                        .max(Comparator.comparing(ReplicaView::end))
                        .map(replica -> replica.node().value());
        if (survivor.isEmpty()) {
            return NOT_ELECTED_HERE;
        }
        String others =
                record.desiredMembers().stream()
                        .map(NodeId::value)
                        .filter(node -> !node.equals(survivor.get()))
                        .collect(Collectors.joining(","));
        return Text.of(
                "ELECTION_BY_MAJORITY",
                "a majority of its replicas elects its master, so start their nodes. If that"
                        + " majority is lost or damaged, stop node {0} and run 'waystation cluster"
                        + " recover --lost {1}' there",
                survivor.get(),
                others);
    }

    /**
     * Returns why an unclean election is unnecessary, or an empty string if it is necessary. It is
     * necessary if no replica with all committed messages is the master or can be elected.
     */
    private static Text reasonUnnecessary(GroupRecord group, List<NodeId> reachable) {
        List<NodeId> complete = reachable.stream().filter(group::hasAllCommitted).toList();
        NodeId master = group.master();
        if (master != null && complete.contains(master)) {
            return Text.of("ELECTION_HAS_MASTER", "{0} is master", master);
        }
        if (!complete.isEmpty()) {
            return Text.of(
                    "ELECTION_AUTOMATIC",
                    "{0} has every message and will be elected automatically",
                    complete.getFirst());
        }
        return group.phase() != Phase.SETTLED
                        && group.haveAllReturned()
                        && reachable.containsAll(group.inSync())
                ? Text.of(
                        "ELECTION_REPLICAS_BACK",
                        "all in-sync replicas are back; the longest log is elected automatically")
                : Text.EMPTY;
    }

    private static UncleanElection refused(String group, Text reason) {
        return new UncleanElection(
                group,
                "",
                List.of(),
                0,
                0,
                0,
                Text.of(
                        "ELECTION_REFUSED",
                        "No unclean election in group {0}: {1}",
                        group,
                        reason));
    }

    public boolean isPossible() {
        return obstacle.isEmpty();
    }

    /**
     * Checks that the election is possible.
     *
     * @throws ManagementException INVALID with the failed precondition
     */
    void check() {
        if (!isPossible()) {
            throw new ManagementException(Reason.INVALID, obstacle);
        }
    }
}
