package io.waystation.management.security.directory;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.TestReport;
import io.waystation.management.core.auth.ExternalIdentity;
import io.waystation.management.core.auth.ExternalSignIn;
import io.waystation.management.core.auth.IdentityProvider;
import io.waystation.management.core.auth.Lockouts;
import io.waystation.management.core.auth.RoleMapping;
import io.waystation.management.core.outbound.Outbound;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.spi.text.Text;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/**
 * Authenticates users against the cluster's LDAP directory. Each sign-in and each check of a
 * session uses its own connection, so nothing runs in between. Thread-safe; calls block.
 */
public final class Directory implements IdentityProvider {
    /** Limits the request threads that sign-ins can occupy while the directory does not respond. */
    static final int SIGN_INS_MAX = 16;

    private static final Logger LOG = LoggerFactory.getLogger(Directory.class);
    private static final String ID = "ldap";
    private static final String PREFIX = ID + ":";

    private final KeyValueCache shared;
    private final InstantSource clock;
    private final Lockouts lockouts;
    private final Semaphore signIns = new Semaphore(SIGN_INS_MAX);

    /** The server that responded last. It is tried first, so that an outage costs one timeout. */
    private volatile String preferred = "";

    public Directory(KeyValueCache shared, InstantSource clock) {
        this.shared = shared;
        this.clock = clock;
        lockouts = new Lockouts(clock);
    }

    @Override
    public String id() {
        return ID;
    }

    @Override
    public Optional<RoleMapping> roles() {
        return DirectorySettings.STORED.read(shared.current()).map(DirectorySettings::roles);
    }

    public boolean isEnabled() {
        return settings().isPresent();
    }

    private Optional<DirectorySettings> settings() {
        return DirectorySettings.STORED.read(shared.current()).filter(DirectorySettings::enabled);
    }

    /**
     * Removes the prefix with which a user whose name is also an account's selects the directory.
     */
    public static String userName(String typed) {
        String name = typed.strip();
        return name.regionMatches(true, 0, PREFIX, 0, PREFIX.length())
                ? name.substring(PREFIX.length())
                : name;
    }

    /**
     * Verifies a user's password and determines the role.
     *
     * @throws ManagementException WRONG_SECRET, LOCKED, NOT_ALLOWED if the user has no role, or
     *     FAILED if no server responds. The message is meant for administrators
     */
    public ExternalSignIn signIn(String name, String password) {
        Credentials.checkName(name);
        Credentials.checkPassword(password);
        DirectorySettings settings =
                settings()
                        .orElseThrow(() ->
                                Reason.WRONG_SECRET.because("LDAP_OFF", "LDAP sign-in is off"));
        if (!signIns.tryAcquire()) {
            throw Reason.FAILED.because(
                    "LDAP_BUSY",
                    "{0} sign-ins are already waiting for the directory",
                    SIGN_INS_MAX);
        }
        try {
            return revalidated(
                    onAnyServer(
                            settings,
                            connection -> {
                                DirectoryUser user =
                                        new UserSearch(connection, settings, clock.millis())
                                                .bySignInName(name);
                                lockouts.attempt(
                                        user.subject(),
                                        () -> connection.verifyPassword(user.dn(), password));
                                return identify(connection, settings, user);
                            }));
        } finally {
            signIns.release();
        }
    }

    @Override
    public Optional<ExternalSignIn> resume(ExternalIdentity before) {
        return lookUp(before).map(this::revalidated);
    }

    private ExternalSignIn revalidated(ExternalIdentity user) {
        return new ExternalSignIn(user, () -> lookUp(user).map(ExternalIdentity::grant));
    }

    /** Returns the user as the directory has it now, or empty if it no longer has access. */
    private Optional<ExternalIdentity> lookUp(ExternalIdentity before) {
        try {
            return settings()
                    .map(settings -> lookUp(settings, before.name()))
                    .filter(now -> now.subject().equals(before.subject()));
        } catch (ManagementException e) {
            if (e.reason() == Reason.FAILED) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private ExternalIdentity lookUp(DirectorySettings settings, String name) {
        return onAnyServer(
                settings,
                connection ->
                        identify(
                                connection,
                                settings,
                                new UserSearch(connection, settings, clock.millis())
                                        .byUniqueName(name)));
    }

    private static ExternalIdentity identify(
            DirectoryConnection connection, DirectorySettings settings, DirectoryUser user) {
        return new ExternalIdentity(
                ID,
                user.name(),
                user.subject(),
                Memberships.grant(settings, Memberships.mapped(connection, settings, user)));
    }

    /** Runs the work on one server after another, until one answers. A refusal is an answer. */
    private <T> T onAnyServer(DirectorySettings settings, Function<DirectoryConnection, T> work) {
        List<String> servers = new ArrayList<>(settings.servers());
        Collections.rotate(servers, -Math.max(0, servers.indexOf(preferred)));
        Outbound outbound = Outbound.in(shared.current());
        List<Text> failures = new ArrayList<>();
        for (String server : servers) {
            try (DirectoryConnection connection =
                    DirectoryConnection.open(
                            server, settings, outbound, new TestReport.Builder())) {
                preferred = server;
                return work.apply(connection);
            } catch (ManagementException e) {
                if (e.reason() != Reason.FAILED) {
                    throw e;
                }
                LOG.warn("Directory server {} failed: {}", server, e.getMessage());
                failures.add(e.text());
            }
        }
        throw new ManagementException(Reason.FAILED, Text.join("; ", failures));
    }
}
