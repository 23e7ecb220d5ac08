package io.waystation.broker.replica.verify;

import io.waystation.broker.group.alarm.GroupAlarms;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.lifecycle.ReplicaControl;
import io.waystation.broker.group.lifecycle.ReplicaView;

/** The parts of this node's replica that verification and repair use. All are thread-safe. */
public record VerifiedReplica(
        GroupSetup setup, ReplicaView view, ReplicaControl control, GroupAlarms alarms) {}
