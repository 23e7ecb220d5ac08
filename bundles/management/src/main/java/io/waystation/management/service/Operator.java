package io.waystation.management.service;

import io.waystation.management.Action;
import io.waystation.management.Change;
import io.waystation.management.ManagementException;
import io.waystation.management.Rejection;
import io.waystation.management.Role;
import io.waystation.management.core.auth.Accounts;
import io.waystation.management.core.auth.ActionGuard;
import io.waystation.management.core.auth.Grant;
import io.waystation.management.core.auth.ResumeToken;
import io.waystation.management.core.auth.Session;
import io.waystation.management.core.auth.SessionContext;
import io.waystation.management.core.auth.SessionRegistry;
import io.waystation.management.core.auth.Users;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.ClusterStatus;
import io.waystation.management.core.connect.StatusReader;
import io.waystation.management.core.feature.NodeServices;
import io.waystation.management.core.feature.UserServices;
import io.waystation.management.monitoring.prometheus.Monitoring;

/**
 * A signed-in user's access to all management features. Each call checks the session and role
 * itself, and rejects what is not permitted at that time. Thread-safe.
 */
public final class Operator {

    private final Session session;
    private final SessionContext context;
    private final ActionGuard guard;
    private final NodeServices node;
    private final UserServices features;

    Operator(Session session, NodeServices node) {
        this.session = session;
        this.node = node;
        guard = node.get(ActionGuard.class);
        features = new UserServices(node, session, this);
        context = features.get(SessionContext.class);
    }

    /**
     * Returns this user's instance of a class that declares actions or routes.
     *
     * @throws IllegalStateException if no feature has registered the class
     */
    public <T> T feature(Class<T> type) {
        return features.endpoint(type);
    }

    /** Returns the account's name. */
    public String name() {
        return session.who();
    }

    /** Returns whether the user signed in through an identity provider, and so has no account. */
    public boolean isExternal() {
        return session.externalIdentity().isPresent();
    }

    /**
     * Returns the user's current roles.
     *
     * @throws ManagementException NOT_SIGNED_IN if the session has ended
     */
    public Grant grant() {
        return guard.grant(session);
    }

    /** Returns whether the user has at least this level for the whole cluster. */
    public boolean has(Role level) {
        return guard.has(session, level);
    }

    /** Checks an API request before it is read; see {@link ActionGuard#admit}. */
    public void admit(Action action, String request) {
        guard.admit(session, action, request);
    }

    /**
     * Stops reads from resetting the idle timeout, for a console whose pages refresh themselves.
     */
    public void startPolling() {
        session.startPolling();
    }

    /** Resets the session's idle timeout, as every change does. */
    public void keepAlive() {
        Grant unusedIfValid = grant();
        node.get(SessionRegistry.class).use(session);
    }

    /** Returns whether the action is currently permitted, so that a view can show or hide it. */
    public boolean may(Action action) {
        return context.may(action);
    }

    /** Returns the cluster's current status. */
    public ClusterStatus status() {
        return context.read(
                ClusterStatus.SEE_CLUSTER, () -> StatusReader.read(node.get(Cluster.class)));
    }

    /** Returns this node's metrics in the Prometheus text format. */
    public String metrics() {
        return context.read(ClusterStatus.SEE_CLUSTER, node.get(Monitoring.class)::scrape);
    }

    /** Changes this user's password. The user's other sessions end, and this one continues. */
    public void changePassword(String old, String password) {
        context.filtered()
                .change(
                        Users.CHANGE_PASSWORD,
                        new Change(session.who(), "", ""),
                        () -> {
                            if (isExternal()) {
                                throw Rejection.EXTERNAL_PASSWORD.exception();
                            }
                            session.renew(
                                    node.get(Accounts.class)
                                            .changePassword(session.who(), old, password));
                        });
    }

    /**
     * Issues a resume token for a user who is about to restart this node.
     *
     * @return a secret that signs the user in once after the restart
     * @throws ManagementException NOT_SIGNED_IN if this session has ended
     */
    public String issueResumeToken() {
        if (isExternal()) {
            Grant unusedIfValid = grant();
            return node.get(ResumeToken.class).issue(session.externalIdentity().orElseThrow());
        }
        return node.get(ResumeToken.class)
                .issue(
                        guard.account(session)
                                .orElseThrow(() -> Rejection.SESSION_ENDED.exception()));
    }

    /** Ends this session. */
    public void signOut() {
        if (!session.isEnded()) {
            node.get(SessionRegistry.class).end(session);
            guard.record(
                    session.who(),
                    session.from(),
                    ActionGuard.SIGN_OUT,
                    new Change("", "", ""),
                    ActionGuard.DONE);
        }
    }
}
