package io.waystation.management.security.syslog;

import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Body;
import io.waystation.management.Change;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.Role;
import io.waystation.management.TestReport;
import io.waystation.management.core.state.KeyValueCache;

/** Configures, tests and observes audit forwarding on behalf of one operator. Thread-safe. */
public final class AuditForwarding {
    public static final Action SEE_SYSLOG = Action.of("SEE_SYSLOG", Role.ADMINISTRATOR);
    public static final Action CHANGE_SYSLOG = Action.of("CHANGE_SYSLOG", Role.ADMINISTRATOR);
    public static final Action TEST_SYSLOG = Action.of("TEST_SYSLOG", Role.ADMINISTRATOR);

    private final ActionContext context;
    private final KeyValueCache shared;
    private final SyslogForwarder forwarder;

    public AuditForwarding(ActionContext context, KeyValueCache shared, SyslogForwarder forwarder) {
        this.context = context;
        this.shared = shared;
        this.forwarder = forwarder;
    }

    /** Returns the receiver and the state of every node. Blocks for three seconds at most. */
    @Endpoint(
            route = "GET /audit/syslog",
            action = "SEE_SYSLOG",
            summary = "Returns the syslog receiver, the backlog and the state of each node")
    public ForwardingStatus status() {
        return context.read(SEE_SYSLOG, forwarder::status);
    }

    /**
     * Stores the receiver for all nodes. It need not be reachable.
     *
     * @throws ManagementException INVALID if the request is invalid
     */
    @Endpoint(
            route = "PUT /audit/syslog",
            action = "CHANGE_SYSLOG",
            summary = "Sets the syslog receiver of the audit log, or pauses forwarding")
    public void change(@Body SyslogRequest request) {
        context.change(
                CHANGE_SYSLOG,
                describe(request),
                () -> {
                    shared.change(now -> request.resolve(SyslogTarget.in(now)).changes());
                });
        forwarder.poll();
    }

    /**
     * Sends a test message from this node, and stores nothing.
     *
     * @throws ManagementException INVALID if the request is invalid
     */
    @Endpoint(
            route = "POST /audit/syslog/test",
            action = "TEST_SYSLOG",
            summary = "Sends a test message to a syslog receiver, and reports each step")
    public TestReport test(@Body SyslogRequest request) {
        return context.apply(
                TEST_SYSLOG,
                describe(request),
                () -> forwarder.test(request.resolve(SyslogTarget.in(shared.current()))));
    }

    private Change describe(SyslogRequest request) {
        try {
            var stored = SyslogTarget.in(shared.current());
            SyslogSettings next = request.resolve(stored).settings();
            return new Change(
                    next.address(),
                    stored.map(old -> old.settings().summary()).orElse(""),
                    next.summary() + (request.resend() ? " resend=true" : ""));
        } catch (ManagementException e) {
            // The action fails with the same error, which is audited. Invalid input may be secret.
            return new Change("", "", "");
        }
    }
}
