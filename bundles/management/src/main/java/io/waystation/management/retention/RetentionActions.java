package io.waystation.management.retention;

import io.waystation.client.Admin;
import io.waystation.management.Action;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.auth.ActionGuard;
import io.waystation.management.connect.Cluster;
import io.waystation.management.service.Operator;
import io.waystation.wire.body.BrokerData;

/**
 * An operator's retention actions. They go to a group's master and need no controller. Thread-safe.
 * All methods throw a {@link ManagementException}: NOT_FOUND for an unknown group, FAILED if it has
 * no master or the master refuses.
 */
public final class RetentionActions {
    private final Operator operator;
    private final Cluster cluster;

    public RetentionActions(Operator operator, Cluster cluster) {
        this.operator = operator;
        this.cluster = cluster;
    }

    /** Returns the current state, which is also the preview of both actions. */
    public RetentionReport status(String group) {
        return operator.read(Action.SEE_BROKER_GROUPS, () -> request(group, "status", 0));
    }

    /**
     * Deletes the oldest messages, read or not, until the disk is below the alarm threshold.
     *
     * @param position the previewed {@link RetentionReport#releasePosition}; nothing after it is
     *     deleted
     */
    public RetentionReport release(String group, long position) {
        return operator.answer(
                Action.RELEASE_SPACE,
                new ActionGuard.Change(group, "", "position " + position),
                () -> {
                    if (position < 0) {
                        throw new ManagementException(
                                Reason.INVALID, "The position must not be negative");
                    }
                    return request(group, "release", position);
                });
    }

    /** Confirms the clock, which ends a pause of age retention. */
    public RetentionReport resume(String group) {
        return operator.answer(
                Action.RESUME_RETENTION,
                new ActionGuard.Change(group, "", ""),
                () -> request(group, "resume", 0));
    }

    private RetentionReport request(String group, String action, long position) {
        Admin admin = cluster.admin();
        BrokerData broker = admin.cluster().brokers().get(group);
        if (broker == null) {
            throw new ManagementException(Reason.NOT_FOUND, "There is no broker group " + group);
        }
        String master = broker.addresses().get(0L);
        if (master == null) {
            throw new ManagementException(
                    Reason.FAILED, "Broker group " + group + " has no master");
        }
        return RetentionReport.of(group, admin.controlRetention(master, action, position));
    }
}
