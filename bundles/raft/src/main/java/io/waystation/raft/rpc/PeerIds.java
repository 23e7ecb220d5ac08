package io.waystation.raft.rpc;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.Endpoint;

import io.waystation.raft.RaftMember;
import io.waystation.raft.RaftMembers;
import io.waystation.spi.NodeId;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Converts between Raft members and SOFAJRaft's peer ids, in which the node id takes the place of
 * the host.
 */
public final class PeerIds {
    /** A placeholder port for SOFAJRaft's peer ids. Members have no port of their own. */
    private static final int PORT = 1;

    private PeerIds() {}

    public static PeerId of(RaftMember member) {
        return new PeerId(member.node().value(), PORT, member.number());
    }

    /** Returns the initial Raft configuration, in which the given nodes are the voters. */
    public static Configuration of(Collection<NodeId> voters) {
        return new Configuration(
                voters.stream().map(voter -> of(new RaftMember(voter, 0))).toList());
    }

    public static Configuration of(RaftMembers members) {
        return new Configuration(list(members.voters()), list(members.learners()));
    }

    private static List<PeerId> list(Set<RaftMember> members) {
        return members.stream().map(PeerIds::of).toList();
    }

    public static RaftMembers members(Configuration configuration) {
        return new RaftMembers(set(configuration.getPeers()), set(configuration.getLearners()));
    }

    private static Set<RaftMember> set(Collection<PeerId> peers) {
        return peers.stream().map(PeerIds::member).collect(Collectors.toSet());
    }

    private static RaftMember member(PeerId peer) {
        return new RaftMember(node(peer), peer.getIdx());
    }

    public static NodeId node(PeerId peer) {
        return node(peer.getEndpoint());
    }

    public static NodeId node(Endpoint endpoint) {
        return new NodeId(endpoint.getIp());
    }
}
