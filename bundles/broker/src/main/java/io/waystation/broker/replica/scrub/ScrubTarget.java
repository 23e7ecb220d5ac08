package io.waystation.broker.replica.scrub;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.store.GroupStore;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;

/**
 * An open replica, as the scrubber sees it.
 *
 * @param directory of the store
 * @param repair starts a rebuild from a peer; null if the group has no other replica
 */
public record ScrubTarget(
        GroupName group,
        NodeId node,
        GroupStore store,
        Path directory,
        ReplicaAlarms alarms,
        @Nullable Runnable repair) {
    /** Kind of the alarm; its subject is the damaged replica's node. */
    public static final String ALARM = "REPLICA_DAMAGED";

    /** Returns the alarm for a node's replica. */
    public static ReplicaAlarm alarm(NodeId damaged, String detail) {
        return new ReplicaAlarm(
                ALARM,
                damaged.value(),
                0,
                "The scrub found damage in the replica on node " + damaged + ". " + detail);
    }

    void reportDamage(String problem) {
        alarms.raise(
                alarm(
                        node,
                        problem
                                + (repair == null
                                        ? ". The group has no other replica: check the disk and"
                                                + " restore a backup."
                                        : ". It is rebuilt as soon as minInSync other replicas are"
                                                + " in sync. Check the disk.")));
        if (repair != null) {
            repair.run();
        }
    }
}
