package io.waystation.internal.alarm;

import io.waystation.spi.alarm.ReplicaAlarm;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.List;

/**
 * Supplies alarms about a node, or about a replica that clients cannot reach. Register it as an
 * OSGi service. Its alarms appear on every console and in the resilience check.
 *
 * <p>It is polled every few seconds, on any thread. It must not block, and so must not access the
 * disk.
 */
@ConsumerType
@FunctionalInterface
public interface NodeAlarmSource {
    /** Returns the active alarms. An alarm is cleared when it is no longer returned. */
    List<ReplicaAlarm> alarms();
}
