package io.waystation.simulation.controller;

import io.waystation.raft.RaftMember;
import io.waystation.raft.RaftMembers;
import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The membership of the idealised consensus group. Changes happen one at a time, and each requires
 * a majority.
 */
final class SimulatedMembers {
    private static final int CHANGE_MAX_NS = 300_000_000;

    private final SimulatedController controller;
    private List<NodeId> founders = List.of();
    private RaftMembers current = new RaftMembers(Set.of(), Set.of());
    private boolean isChanging;

    SimulatedMembers(SimulatedController controller) {
        this.controller = controller;
    }

    void begin(List<NodeId> first) {
        founders = List.copyOf(first);
        current =
                new RaftMembers(
                        first.stream()
                                .map(node -> new RaftMember(node, 0))
                                .collect(Collectors.toSet()),
                        Set.of());
    }

    List<NodeId> founders() {
        return founders;
    }

    /** Returns the current members, or null while a change is in progress. */
    @Nullable RaftMembers current() {
        return isChanging ? null : current;
    }

    /**
     * Starts a membership change. It completes or fails after a random delay, even if its requester
     * is no longer the leader.
     */
    void change(NodeId leader, RaftMembers next) {
        isChanging = true;
        controller
                .loop()
                .after(
                        1 + controller.random().nextInt(CHANGE_MAX_NS),
                        () -> {
                            isChanging = false;
                            if (hasMajority(leader) && isMajority(next, isReachableFrom(leader))) {
                                current = next;
                            }
                        });
    }

    /** Returns whether the node currently receives the log, as a voter or a learner. */
    boolean receivesLog(SimulatedVoter voter) {
        return current.all().anyMatch(voter.member()::equals)
                && voter.isUp()
                && isMajority(current, isReachableFrom(voter.id()));
    }

    /** Returns whether the node is a voter and can reach a majority of the voters. */
    boolean hasMajority(NodeId seenFrom) {
        SimulatedVoter voter = controller.voter(seenFrom);
        return current.voters().contains(voter.member()) && receivesLog(voter);
    }

    Set<NodeId> reachableFrom(NodeId voter) {
        return current.all()
                .filter(isReachableFrom(voter))
                .map(RaftMember::node)
                .collect(Collectors.toSet());
    }

    /**
     * Returns whether a majority of voters with intact disks would remain without this voter. This
     * must hold both for the consensus group and for the voter set that grants leases.
     */
    boolean hasMajorityWithout(NodeId voter) {
        Predicate<RaftMember> stays =
                member -> !member.node().equals(voter) && hasOriginalDisk(member);
        List<RaftMember> leaseVoters =
                controller.state().voters().members().entrySet().stream()
                        .map(each -> new RaftMember(each.getKey(), each.getValue()))
                        .toList();
        return !isChanging && isMajority(current, stays) && isMajority(leaseVoters, stays);
    }

    private Predicate<RaftMember> isReachableFrom(NodeId from) {
        return member ->
                hasOriginalDisk(member)
                        && controller.voter(member.node()).isUp()
                        && controller.network().isOpen(from, member.node());
    }

    private boolean hasOriginalDisk(RaftMember member) {
        return controller.voter(member.node()).member().equals(member);
    }

    private static boolean isMajority(RaftMembers members, Predicate<RaftMember> condition) {
        return isMajority(members.voters(), condition);
    }

    private static boolean isMajority(Collection<RaftMember> all, Predicate<RaftMember> condition) {
        return all.stream().filter(condition).count() > all.size() / 2;
    }
}
