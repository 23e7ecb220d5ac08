package io.waystation.management.auth;

import io.waystation.management.Action;
import io.waystation.management.auth.ActionGuard.Change;
import io.waystation.management.service.Operator;

import java.util.List;

/** Who is signed in to this node, for one operator. Any thread. */
public final class Sessions {

    private final Operator operator;
    private final Session own;
    private final ActionGuard gate;
    private final SessionRegistry registry;

    public Sessions(Operator operator, Session own, ActionGuard gate, SessionRegistry registry) {
        this.operator = operator;
        this.own = own;
        this.gate = gate;
        this.registry = registry;
    }

    /** In the order in which they began. */
    public List<OpenSession> list() {
        return operator.read(
                Action.SEE_SESSIONS,
                () -> registry.list().stream().filter(gate::isGood).map(this::seen).toList());
    }

    private OpenSession seen(Session session) {
        return new OpenSession(
                session.id(),
                session.who(),
                session.from(),
                session.sinceMs(),
                session.usedMs(),
                session == own);
    }

    /** Ends a session at once: whoever it is has to sign in again. */
    public void end(OpenSession seen) {
        operator.change(
                Action.END_SESSION,
                new Change(seen.who(), "from=" + seen.from(), ""),
                () -> registry.end(registry.find(seen.id())));
    }
}
