package io.waystation.controller.protocol;

import io.waystation.controller.ControllerCommand;
import io.waystation.controller.ControllerState;
import io.waystation.controller.lease.LeaseTimes;
import io.waystation.raft.RaftMember;
import io.waystation.raft.RaftMembers;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * A single voter that is always the leader. Its proposals are applied immediately, and its clocks
 * do not advance.
 */
final class SingleVoter implements VoterPorts, Membership {
    private final NodeId node;
    private final Voter voter;
    private final List<Sent> sent = new ArrayList<>();
    private ControllerState state = ControllerState.EMPTY;

    record Sent(NodeId to, Message message) {}

    /**
     * Creates a voter that seeds one group.
     *
     * @param members the group's initial members; the voter runs on the first
     */
    SingleVoter(GroupName group, List<NodeId> members) {
        node = members.getFirst();
        voter =
                new Voter(
                        new RaftMember(node, 0),
                        new VoterOptions(List.of(node), LeaseTimes.DEFAULT, Map.of(group, members)),
                        this,
                        state,
                        Map.of());
    }

    List<NodeId> membersOf(GroupName group) {
        return Objects.requireNonNull(state.group(group)).members();
    }

    ControllerState state() {
        return state;
    }

    /** Delivers a message to the voter, and returns the messages that it sends in response. */
    List<Sent> receive(NodeId from, Message.ToVoter message) {
        sent.clear();
        voter.receive(from, message);
        return List.copyOf(sent);
    }

    /** Runs one tick of the voter, and returns the messages that it sends. */
    List<Sent> tick() {
        sent.clear();
        voter.tick();
        return List.copyOf(sent);
    }

    @Override
    public void send(NodeId to, Message message) {
        sent.add(new Sent(to, message));
    }

    @Override
    public void propose(ControllerCommand command) {
        state = state.apply(command).state();
        voter.applied(state);
    }

    @Override
    public NodeId leader() {
        return node;
    }

    @Override
    public void storeAgreements(Map<GroupName, Long> agreed) {
        // These tests request no agreements, so there is nothing to store.
    }

    @Override
    public void storeLeaseExtension(long extensionNs) {
        throw new AssertionError("the lease is not extended");
    }

    @Override
    public long storedLeaseExtensionNs() {
        return 0;
    }

    @Override
    public Set<NodeId> nodes() {
        return Set.of();
    }

    @Override
    public Membership membership() {
        return this;
    }

    @Override
    public @Nullable RaftMembers members() {
        return null;
    }

    @Override
    public Set<NodeId> upToDate() {
        return Set.of();
    }

    @Override
    public void change(RaftMembers members) {
        throw new AssertionError("nobody wants that");
    }

    @Override
    public void handOver() {
        throw new AssertionError("nobody wants that");
    }

    @Override
    public long wallMs() {
        return 0;
    }

    @Override
    public long nowNs() {
        return 0;
    }
}
