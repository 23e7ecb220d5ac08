package io.waystation.simulation.directory;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.core.audit.AuditStore;
import io.waystation.management.core.auth.Accounts;
import io.waystation.management.core.auth.ActionGuard;
import io.waystation.management.core.auth.ExternalUsers;
import io.waystation.management.core.auth.Grant;
import io.waystation.management.core.auth.LimitedRoles;
import io.waystation.management.core.auth.Passwords;
import io.waystation.management.core.auth.Session;
import io.waystation.management.core.auth.SessionContext;
import io.waystation.management.core.auth.SessionRegistry;
import io.waystation.management.core.metadata.NodeMetadata;
import io.waystation.management.core.outbound.OutboundSettings;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.security.directory.Directory;
import io.waystation.management.security.directory.LdapSignIn;
import io.waystation.management.security.oidc.OidcConfiguration;
import io.waystation.management.security.oidc.OpenIdConnect;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/** One node's sign-in components, with a clock that the test advances. */
final class SignInFixture implements AutoCloseable {
    private final AtomicLong nowMs = new AtomicLong(System.currentTimeMillis());
    private final NodeMetadata metadata;
    private final SessionRegistry sessions;
    final AuditStore audit;
    final ActionGuard guard;
    final Directory directory;
    final LdapSignIn ldap;
    final LimitedRoles roles;
    final OutboundSettings outbound;
    final OidcConfiguration oidc;
    final OpenIdConnect provider;

    SignInFixture(Path data) {
        InstantSource clock = () -> Instant.ofEpochMilli(nowMs.get());
        metadata = NodeMetadata.standalone(data);
        KeyValueCache shared = metadata.store();
        audit = new AuditStore(metadata.database(), "n1", () -> 1_000);
        sessions = new SessionRegistry(clock);
        guard =
                new ActionGuard(
                        audit, new Accounts(shared, new Passwords(10), clock), sessions, clock);
        directory = new Directory(shared, clock);
        Session root = Session.delegated("root", Grant.of(Role.ADMINISTRATOR), "test", nowMs.get());
        SessionContext context = new SessionContext(root, guard);
        ldap = new LdapSignIn(context, shared);
        outbound = new OutboundSettings(context, shared);
        oidc = new OidcConfiguration(context, shared, List::of);
        provider = new OpenIdConnect(shared::current, clock);
        roles =
                new LimitedRoles(
                        context, shared, new ExternalUsers(List.of(directory), guard, sessions));
    }

    void advance(Duration time) {
        nowMs.addAndGet(time.toMillis());
    }

    Session signIn(String name, String password) {
        return sessions.begin(directory.signIn(name, password), "test");
    }

    Role role(String name, String password) {
        return Objects.requireNonNull(guard.grant(signIn(name, password)).role());
    }

    Reason refusal(String name, String password) {
        return assertThrows(ManagementException.class, () -> signIn(name, password)).reason();
    }

    boolean hasEnded(Session session) {
        try {
            Grant _ = guard.grant(session);
            return false;
        } catch (ManagementException e) {
            return e.reason() == Reason.NOT_SIGNED_IN;
        }
    }

    @Override
    public void close() {
        metadata.close();
    }
}
