package io.waystation.raft;

import io.waystation.spi.Check;
import io.waystation.spi.NodeId;

/**
 * A member of a Raft group. A node that has lost its log has also lost its votes and
 * acknowledgements, so it must rejoin as a different member.
 *
 * @param number distinguishes this member from earlier members on the same node; 0 for the group's
 *     founders
 */
public record RaftMember(NodeId node, int number) {
    public RaftMember {
        Check.input(number >= 0, "number %s of a member", number);
    }

    @Override
    public String toString() {
        return number == 0 ? node.value() : node + "#" + number;
    }
}
