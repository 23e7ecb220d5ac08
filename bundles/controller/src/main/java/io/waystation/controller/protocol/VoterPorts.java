package io.waystation.controller.protocol;

import io.waystation.controller.ControllerCommand;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Set;

/**
 * The network, Raft group, storage and clocks that a {@link Voter} uses. Its methods are called
 * serially, on the thread that calls the voter.
 */
public interface VoterPorts {

    /**
     * Sends a message to any node, including the voter's own. The message is dropped if it cannot
     * be sent now. Never blocks.
     */
    void send(NodeId to, Message message);

    /**
     * Proposes a command to the controller's Raft group; the proposal may be lost. Never blocks.
     */
    void propose(ControllerCommand command);

    /**
     * Returns the current leader according to this voter, or null if it is unknown. Returns this
     * voter itself only after it has applied everything that earlier leaders committed.
     */
    @Nullable NodeId leader();

    /**
     * Durably stores the group versions at which this voter has agreed to an election. May block on
     * disk I/O.
     *
     * @throws io.waystation.spi.WaystationException if the write fails, in which case the voter
     *     sends no response
     */
    void storeAgreements(Map<GroupName, Long> agreed);

    /**
     * Durably stores the limit of a {@link io.waystation.controller.lease.LeaseExtension}. It
     * blocks and fails like {@link #storeAgreements}.
     */
    void storeLeaseExtension(long extensionNs);

    /** Returns the last value of {@link #storeLeaseExtension}, or 0. May block on disk I/O. */
    long storedLeaseExtensionNs();

    /** Returns all known cluster nodes, including this one. */
    Set<NodeId> nodes();

    /** Returns the membership of the controller's Raft group. */
    Membership membership();

    /** Returns the wall-clock time in milliseconds since the epoch. Leases never depend on it. */
    long wallMs();

    /** Returns the monotonic time in nanoseconds. */
    long nowNs();
}
