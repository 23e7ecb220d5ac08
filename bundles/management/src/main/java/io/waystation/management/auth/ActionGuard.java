package io.waystation.management.auth;

import io.waystation.client.WaystationException;
import io.waystation.management.Action;
import io.waystation.management.Change;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.Role;
import io.waystation.management.audit.AuditEntry;
import io.waystation.management.audit.AuditStore;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What every action goes through: is the session still good, is its role enough; and for a change,
 * the record of what became of it. Any thread.
 */
public final class ActionGuard {

    private static final Logger LOG = LoggerFactory.getLogger(ActionGuard.class);
    public static final String DONE = "done";

    private final AuditStore audit;
    private final Accounts accounts;
    private final SessionRegistry sessions;
    private final InstantSource clock;

    public ActionGuard(
            AuditStore audit, Accounts accounts, SessionRegistry sessions, InstantSource clock) {
        this.audit = audit;
        this.accounts = accounts;
        this.sessions = sessions;
        this.clock = clock;
    }

    /** Does what changes nothing. */
    public <T> T read(Session session, Action action, Supplier<T> work) {
        check(session, action, action.least());
        return carryOut(work);
    }

    /** Works out what an action would do; only those can be asked that say who may. */
    public <T> T preview(Session session, Action action, Supplier<T> work) {
        check(session, action, action.leastToPreview().orElseThrow());
        return carryOut(work);
    }

    /** Does what changes something, and records it: also when it was refused or failed. */
    public <T> T change(Session session, Action action, Change change, Supplier<T> work) {
        String result = DONE;
        try {
            check(session, action, action.least());
            return carryOut(work);
        } catch (ManagementException e) {
            result = e.reason() + ": " + e.getMessage();
            throw e;
        } finally {
            record(session.who(), session.from(), action.name(), change, result);
        }
    }

    /** Writes a record, for what is done before anybody is signed in. */
    public void record(String who, String from, String action, Change change, String result) {
        LOG.info("{} from {}: {} {}: {}", who, from, action, change.target(), result);
        audit.append(
                new AuditEntry(
                        clock.millis(),
                        who,
                        from,
                        action,
                        change.target(),
                        change.before(),
                        change.after(),
                        result));
    }

    /** Whether the session may do it now. */
    public boolean allows(Session session, Action action) {
        return permits(session, action, action.least());
    }

    /**
     * The role that the session's account has now; the node's own user runs the cluster, and does
     * not say who may do what.
     *
     * @throws ManagementException NOT_SIGNED_IN if the session is over
     */
    public Role role(Session session) {
        sessions.check(session);
        if (session.isLocal()) {
            return Role.OPERATOR;
        }
        return account(session)
                .map(Account::role)
                .or(session::tokenRole)
                .orElseThrow(
                        () ->
                                new ManagementException(
                                        Reason.NOT_SIGNED_IN,
                                        "The session has ended; sign in again"));
    }

    /** Whether what a session stands on is still as it was when it began. */
    boolean isGood(Session session) {
        return session.isLocal() || account(session).isPresent();
    }

    /**
     * Whose session it is; empty when their role or password has changed since, or they are gone.
     */
    public Optional<Account> account(Session session) {
        return accounts.find(session.who())
                .filter(account -> account.secretsVersion() == session.secretsVersion());
    }

    private boolean permits(Session session, Action action, Role least) {
        return role(session).includes(least)
                || (session.isLocal() && action.isAllowedForLocalUser());
    }

    private void check(Session session, Action action, Role least) {
        sessions.use(session);
        if (!permits(session, action, least)) {
            throw Rejection.ROLE_REQUIRED.exception(least);
        }
    }

    /** What the cluster says comes out as one of our own exceptions. */
    private static <T> T carryOut(Supplier<T> work) {
        try {
            return work.get();
        } catch (WaystationException e) {
            Reason reason =
                    switch (e.failure()) {
                        case NOT_FOUND -> Reason.NOT_FOUND;
                        default -> Reason.FAILED;
                    };
            throw new ManagementException(reason, String.valueOf(e.getMessage()), e);
        } catch (IllegalArgumentException e) {
            throw new ManagementException(Reason.INVALID, String.valueOf(e.getMessage()), e);
        }
    }
}
