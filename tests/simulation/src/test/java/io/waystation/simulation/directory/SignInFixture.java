package io.waystation.simulation.directory;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.audit.AuditStore;
import io.waystation.management.auth.Accounts;
import io.waystation.management.auth.ActionGuard;
import io.waystation.management.auth.Passwords;
import io.waystation.management.auth.Session;
import io.waystation.management.auth.SessionContext;
import io.waystation.management.auth.SessionRegistry;
import io.waystation.management.directory.Directory;
import io.waystation.management.directory.LdapSignIn;
import io.waystation.management.metadata.NodeMetadata;
import io.waystation.management.state.KeyValueCache;
import io.waystation.spi.cluster.ClusterFeatures;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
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

    SignInFixture(Path data) {
        InstantSource clock = () -> Instant.ofEpochMilli(nowMs.get());
        metadata = NodeMetadata.standalone(data);
        KeyValueCache shared = metadata.store();
        audit = new AuditStore(metadata.database(), "n1", 1_000);
        sessions = new SessionRegistry(clock);
        guard =
                new ActionGuard(
                        audit, new Accounts(shared, new Passwords(10), clock), sessions, clock);
        directory = new Directory(shared, clock);
        Session root = Session.delegated("root", Role.ADMINISTRATOR, "test", nowMs.get());
        ldap = new LdapSignIn(new SessionContext(root, guard), shared, ClusterFeatures.latest());
    }

    void advance(Duration time) {
        nowMs.addAndGet(time.toMillis());
    }

    Session signIn(String name, String password) {
        return sessions.begin(directory.signIn(name, password), "test");
    }

    Role role(String name, String password) {
        return guard.role(signIn(name, password));
    }

    Reason refusal(String name, String password) {
        return assertThrows(ManagementException.class, () -> signIn(name, password)).reason();
    }

    boolean hasEnded(Session session) {
        try {
            Role unused = guard.role(session);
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
