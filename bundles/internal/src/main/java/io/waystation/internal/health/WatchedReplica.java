package io.waystation.internal.health;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.mastership.MasterFault;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.List;
import java.util.Set;

/**
 * A local replica, as seen by the policy that replaces a failing master. The threading rules of
 * {@link DiskUser} apply.
 */
@ConsumerType
public interface WatchedReplica {
    GroupName group();

    FsyncProgress fsyncs();

    /** Returns the other in-sync replicas if this one is master, and otherwise an empty set. */
    Set<NodeId> successors();

    /** Starts a hand-over, as {@link io.waystation.spi.mastership.Mastership#resign} does. */
    void resign(List<NodeId> candidates, MasterFault fault);

    /** Sets the nodes whose disks are so much slower that commits should not wait for them. */
    void setSlowPeers(Set<NodeId> peers);
}
