package io.waystation.management.security.acl;

import io.waystation.launcherapi.PendingSetup;
import io.waystation.launcherapi.PendingSetup.Protection;
import io.waystation.management.core.auth.Accounts;
import io.waystation.spi.alarm.ReplicaAlarm;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps clients out of a node that was asked to set up access control or TLS, until that set-up has
 * succeeded once. The evidence is the cluster's first account, which is created together with
 * {@link InitialAccess}. So a node that was set up before, also by an earlier release, is never
 * closed, and one with a new disk opens as soon as it has the cluster's documents.
 *
 * <p>Thread-safe, if only one thread at a time calls {@link #update}.
 */
final class SetupGuard {
    private static final Logger LOG = LoggerFactory.getLogger(SetupGuard.class);

    private final Path home;
    private final Protection protection;
    private volatile boolean isClosed;
    private volatile String failure = "";

    SetupGuard(Path home) {
        this.home = home;
        protection = PendingSetup.read(home).map(PendingSetup::protection).orElse(Protection.NONE);
        isClosed = protection != Protection.NONE;
    }

    /** Returns whether clients are refused. Once false, it stays so until the node restarts. */
    boolean isClosed() {
        return isClosed;
    }

    /** Returns whether the node still waits for a set-up that turns access control on. */
    boolean awaitsAccessControl() {
        return isClosed && protection == Protection.ACCESS_CONTROL;
    }

    /** Opens the node if its set-up is done. Call it after the documents' rules are in force. */
    void update(Map<String, String> documents) {
        if (!isClosed) {
            return;
        }
        Optional<PendingSetup> pending = PendingSetup.read(home);
        boolean hasAccounts = Accounts.existIn(documents);
        boolean isDone =
                pending.isEmpty()
                        ? hasAccounts || protection != Protection.ACCESS_CONTROL
                        : hasAccounts
                                && !Files.exists(home.resolve(PendingSetup.INITIAL_VALUES_FILE));
        String previous = failure;
        failure = isDone ? "" : pending.map(PendingSetup::failure).orElse("");
        isClosed = !isDone;
        if (!failure.isEmpty() && !failure.equals(previous)) {
            LOG.error("{}", reason().orElseThrow());
        }
    }

    /** Returns why clients are refused, and the remedy; empty if they are not. */
    Optional<String> reason() {
        String cause = failure;
        if (!isClosed) {
            return Optional.empty();
        }
        return Optional.of(
                cause.isEmpty()
                        ? "This node refuses clients until its set-up from the environment has"
                                + " succeeded; see the node's output"
                        : "This node refuses clients, because its set-up from the environment has"
                                + " failed. Correct the variable, and restart the node. The cause: "
                                + cause);
    }

    /** Returns why the set-up has failed; empty while it runs, and once the node is open. */
    String failure() {
        return failure;
    }

    Optional<ReplicaAlarm> alarm() {
        return Optional.of(failure)
                .filter(cause -> !cause.isEmpty())
                .map(cause -> new ReplicaAlarm("SETUP_FAILED", "", 0, cause));
    }
}
