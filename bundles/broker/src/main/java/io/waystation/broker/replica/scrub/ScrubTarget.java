package io.waystation.broker.replica.scrub;

import io.waystation.internal.store.GroupStore;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.alarm.ReplicaAlarm;

import java.nio.file.Path;

/**
 * An open replica that the scrubber verifies.
 *
 * @param directory the store's directory
 */
public record ScrubTarget(GroupName group, GroupStore store, Path directory) {
    /** The kind of the alarm for a damaged replica. Its subject is the replica's node. */
    public static final String ALARM = "REPLICA_DAMAGED";

    /** Returns the alarm that reports the replica on the given node as damaged. */
    public static ReplicaAlarm alarm(NodeId damaged, String detail) {
        return new ReplicaAlarm(
                ALARM,
                damaged.value(),
                0,
                "The replica on node " + damaged + " is damaged. " + detail);
    }
}
