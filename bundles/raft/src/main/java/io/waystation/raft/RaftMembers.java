package io.waystation.raft;

import io.waystation.spi.NodeId;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The membership of a Raft group. Each node has at most one member.
 *
 * @param voters the members that count in elections and commits
 * @param learners the members that only receive the log
 */
public record RaftMembers(Set<RaftMember> voters, Set<RaftMember> learners) {
    public RaftMembers {
        voters = Set.copyOf(voters);
        learners = Set.copyOf(learners);
    }

    public Stream<RaftMember> all() {
        return Stream.concat(voters.stream(), learners.stream());
    }

    /** Returns whether the node has a member in this group. */
    public boolean contains(NodeId node) {
        return all().anyMatch(member -> member.node().equals(node));
    }

    public RaftMembers withLearner(RaftMember member) {
        return new RaftMembers(voters, with(learners, member));
    }

    /** Returns a copy in which the given learner is promoted to a voter. */
    public RaftMembers withVoter(RaftMember member) {
        return new RaftMembers(with(voters, member), without(learners, member));
    }

    public RaftMembers without(RaftMember member) {
        return new RaftMembers(without(voters, member), without(learners, member));
    }

    @Override
    public String toString() {
        return list(voters) + (learners.isEmpty() ? "" : ", learning " + list(learners));
    }

    private static String list(Set<RaftMember> members) {
        return members.stream().map(RaftMember::toString).sorted().toList().toString();
    }

    private static Set<RaftMember> with(Set<RaftMember> members, RaftMember member) {
        Set<RaftMember> more = new LinkedHashSet<>(members);
        more.add(member);
        return more;
    }

    private static Set<RaftMember> without(Set<RaftMember> members, RaftMember member) {
        Set<RaftMember> fewer = new LinkedHashSet<>(members);
        fewer.remove(member);
        return fewer;
    }
}
