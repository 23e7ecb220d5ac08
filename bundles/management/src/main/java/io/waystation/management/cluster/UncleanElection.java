package io.waystation.management.cluster;

import io.waystation.controller.ControllerView;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.GroupRecord.Phase;
import io.waystation.controller.Loss;
import io.waystation.controller.ReplicaView;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.connect.BrokerGroup;
import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * An election of a master that may lack messages, before it is ordered.
 *
 * @param to node that would be master; empty: none can be
 * @param missing nodes that have every committed message and cannot be reached
 * @param lostHeard so many messages more than the new master had one of them when it was last
 *     heard, at most
 * @param lostMax so many messages are lost at most, with all that the missing can have taken since
 * @param version of the group that this is about
 * @param obstacle why it cannot be, or need not, for people; empty: it can
 */
public record UncleanElection(
        String group,
        String to,
        List<String> missing,
        long lostHeard,
        long lostMax,
        long version,
        String obstacle) {
    private static final String NOT_ELECTED_HERE = "the controller does not elect its master";

    public UncleanElection {
        missing = List.copyOf(missing);
    }

    /**
     * Who could be elected now.
     *
     * @param view null on a node that is alone
     * @param record as the controller has the group; null when it does not
     * @param said by its replicas
     * @param wanted node; empty for the one that has most
     */
    static UncleanElection of(
            @Nullable ControllerView view,
            @Nullable GroupRecord record,
            BrokerGroup said,
            String wanted) {
        if (view == null || record == null) {
            return refused(said.name(), NOT_ELECTED_HERE);
        }
        List<ReplicaView> there =
                view.replicas().stream()
                        .filter(replica -> replica.group().equals(record.group()))
                        .toList();
        if (record.isSelfElected()) {
            return refused(said.name(), selfElected(record, there));
        }
        String needless = whyNeedless(record, there.stream().map(ReplicaView::node).toList());
        if (!needless.isEmpty()) {
            return refused(said.name(), needless);
        }
        return there.stream()
                .filter(replica -> wanted.isEmpty() || replica.node().value().equals(wanted))
                .max(Comparator.comparing(ReplicaView::end))
                .map(candidate -> of(view, record, said, candidate))
                .orElseGet(
                        () ->
                                refused(
                                        said.name(),
                                        "the controller receives heartbeats from no replica"
                                                + (wanted.isEmpty() ? "" : " on " + wanted)));
    }

    private static UncleanElection of(
            ControllerView view, GroupRecord record, BrokerGroup said, ReplicaView candidate) {
        String to = candidate.node().value();
        long committed =
                said.replicas().stream()
                        .filter(replica -> replica.node().equals(to))
                        .mapToLong(replica -> Math.max(0, replica.committed()))
                        .sum();
        Loss loss = Loss.of(record, view.lastWords(), candidate, committed);
        return new UncleanElection(
                said.name(),
                to,
                said.inSync().stream().filter(node -> !node.equals(to)).toList(),
                loss.messagesHeard(),
                loss.messagesMax(),
                record.version(),
                "");
    }

    /** Names the remedy for a group that elects its own master and has lost its majority. */
    private static String selfElected(GroupRecord record, List<ReplicaView> there) {
        Optional<String> survivor =
                there.stream()
                        .filter(replica -> replica.end().index() > 0)
                        .max(Comparator.comparing(ReplicaView::end))
                        .map(replica -> replica.node().value());
        if (survivor.isEmpty()) {
            return NOT_ELECTED_HERE;
        }
        String others =
                record.wanted().stream()
                        .map(NodeId::value)
                        .filter(node -> !node.equals(survivor.get()))
                        .collect(Collectors.joining(","));
        return ("a majority of its replicas elects its master, so start their nodes. If that"
                        + " majority is lost or damaged, stop node %s and run 'waystation cluster"
                        + " recover --lost %s' there")
                .formatted(survivor.get(), others);
    }

    /** Whether one will be elected, or is, with whom nothing is lost. */
    private static String whyNeedless(GroupRecord group, List<NodeId> there) {
        List<NodeId> whole = there.stream().filter(group::hasAll).toList();
        NodeId master = group.master();
        if (master != null && whole.contains(master)) {
            return master + " is master";
        }
        if (!whole.isEmpty()) {
            return whole.getFirst() + " has every message and will be elected automatically";
        }
        return group.phase() != Phase.SETTLED
                        && group.isAllBack()
                        && there.containsAll(group.inSync())
                ? "all in-sync replicas are back; the longest log is elected automatically"
                : "";
    }

    private static UncleanElection refused(String group, String why) {
        return new UncleanElection(
                group,
                "",
                List.of(),
                0,
                0,
                0,
                "No unclean election in group " + group + ": " + why);
    }

    public boolean isPossible() {
        return obstacle.isEmpty();
    }

    /**
     * @throws ManagementException INVALID with the obstacle
     */
    void check() {
        if (!isPossible()) {
            throw new ManagementException(Reason.INVALID, obstacle);
        }
    }
}
