package io.waystation.management.messaging.retention;

import io.waystation.internal.call.BrokerCall;
import io.waystation.internal.call.None;
import io.waystation.internal.call.RetentionCalls;
import io.waystation.internal.call.RetentionReport;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.Role;
import io.waystation.management.cluster.BrokerGroups;
import io.waystation.management.core.connect.Cluster;
import io.waystation.wire.body.BrokerData;

/**
 * Runs an operator's retention actions. They are sent directly to a broker group's master and do
 * not need the controller. Thread-safe. All methods throw a {@link ManagementException}: NOT_FOUND
 * for an unknown group, FAILED if it has no master or the master refuses.
 */
public final class RetentionActions {

    public static final Action RELEASE_SPACE =
            Action.of("RELEASE_SPACE", Role.OPERATOR).previewedBy(Role.VIEWER);
    public static final Action RESUME_RETENTION =
            Action.of("RESUME_RETENTION", Role.OPERATOR).previewedBy(Role.VIEWER);

    public static final Action CONFIRM_RETENTION =
            Action.of("CONFIRM_RETENTION", Role.OPERATOR).previewedBy(Role.VIEWER);

    private final ActionContext context;
    private final Cluster cluster;

    public RetentionActions(ActionContext context, Cluster cluster) {
        this.context = context;
        this.cluster = cluster;
    }

    /**
     * Returns a group's retention state, which also serves as the preview of {@link #release} and
     * {@link #resume}.
     */
    @Endpoint(
            route = "GET /broker-groups/{name}/retention",
            action = "SEE_BROKER_GROUPS",
            summary = "Returns the state of retention, and previews release and resume")
    public RetentionReport status(String group) {
        return context.read(
                BrokerGroups.SEE_BROKER_GROUPS,
                () -> call(group, RetentionCalls.STATUS, None.NONE));
    }

    /**
     * Frees disk space by deleting the oldest messages, whether consumed or not, until disk usage
     * is below the alarm threshold.
     *
     * @param position the log position beyond which nothing is deleted, taken from the previewed
     *     {@link RetentionReport#releasePosition}
     */
    @Endpoint(
            route = "POST /broker-groups/{name}/retention/release",
            action = "RELEASE_SPACE",
            summary = "Deletes the oldest messages, read or not, up to the previewed position")
    public RetentionReport release(String group, long position) {
        return context.apply(
                RELEASE_SPACE,
                new Change(group, "", "position " + position),
                () -> {
                    if (position < 0) {
                        throw Reason.INVALID
                                .because("POSITION_NEGATIVE", "The position must not be negative")
                                .at("position");
                    }
                    return call(
                            group,
                            RetentionCalls.RELEASE,
                            new RetentionCalls.Release(position, context.user()));
                });
    }

    /**
     * Confirms that the master's clock is correct. This resumes time-based retention if it was
     * paused.
     */
    @Endpoint(
            route = "POST /broker-groups/{name}/retention/resume",
            action = "RESUME_RETENTION",
            summary = "Confirms the clock and resumes age retention")
    public RetentionReport resume(String group) {
        return context.apply(
                RESUME_RETENTION,
                new Change(group, "", ""),
                () -> call(group, RetentionCalls.RESUME, new RetentionCalls.Resume()));
    }

    /** Lets limits that were lowered without a request delete unread messages. */
    @Endpoint(
            route = "POST /broker-groups/{name}/retention/confirm",
            action = "CONFIRM_RETENTION",
            summary = "Confirms retention limits that wait under the alarm RETENTION_HELD")
    public RetentionReport confirm(String group) {
        return context.apply(
                CONFIRM_RETENTION,
                new Change(group, "", ""),
                () -> call(group, RetentionCalls.CONFIRM, new RetentionCalls.Confirm()));
    }

    private <Q extends Record> RetentionReport call(
            String group, BrokerCall<Q, RetentionReport> call, Q request) {
        BrokerData broker = cluster.brokerGroups().routes().get(group);
        if (broker == null) {
            throw Rejection.NO_BROKER_GROUP.exception(group);
        }
        String master = broker.addresses().get(0L);
        if (master == null) {
            throw Rejection.NO_MASTER.exception(group);
        }
        return cluster.call(master, call, request);
    }
}
