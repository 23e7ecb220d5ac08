package io.waystation.management.security.acl;

import io.waystation.launcherapi.PendingSetup;
import io.waystation.launcherapi.PendingSetup.Protection;
import io.waystation.management.core.auth.Accounts;
import io.waystation.spi.alarm.ReplicaAlarm;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps clients out of a node that was asked to set up access control or TLS, until that set-up has
 * succeeded once. The evidence is the cluster's first account, which is created together with
 * {@link InitialAccess}. So a node whose set-up has succeeded, also under an earlier release, is
 * not closed again, and one with a new disk opens as soon as it has the cluster's documents. After
 * a failure the account may have come from elsewhere, so access control itself must be in force.
 *
 * <p>Thread-safe, if only one thread at a time calls {@link #update}.
 */
final class SetupGuard {
    private static final Logger LOG = LoggerFactory.getLogger(SetupGuard.class);

    private static final String NO_ACCESS_CONTROL =
            "The cluster has an account, but client.accessKey was not applied. Correct the"
                    + " variables and restart the node, or create a client user and turn access"
                    + " control on in the console";

    private final Path home;
    private final Protection protection;
    private volatile boolean isClosed;
    private volatile String failure = "";
    private boolean hasFailed;

    /** Whether the node started with client users; null before the first update. */
    private @Nullable Boolean hadUsers;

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
        hasFailed |= pending.filter(PendingSetup::hasFailed).isPresent();
        if (hadUsers == null) {
            hadUsers = !StoredClientUsers.isEmpty(documents);
        }
        if (isDone(documents, pending.isPresent())) {
            open();
            return;
        }
        String cause = pending.map(PendingSetup::failure).orElse("");
        if (Accounts.existIn(documents) && lacksAccessControl(documents)) {
            cause = NO_ACCESS_CONTROL;
        }
        boolean isNew = !cause.isEmpty() && !cause.equals(failure);
        failure = cause;
        if (isNew) {
            LOG.error("{}", reason().orElseThrow());
        }
    }

    private boolean isDone(Map<String, String> documents, boolean isPending) {
        if (!isPending && protection != Protection.ACCESS_CONTROL) {
            return true;
        }
        boolean hasValuesToApply =
                isPending && Files.exists(home.resolve(PendingSetup.INITIAL_VALUES_FILE));
        return Accounts.existIn(documents) && !hasValuesToApply && !lacksAccessControl(documents);
    }

    private boolean lacksAccessControl(Map<String, String> documents) {
        boolean isInForce =
                StoredClientUsers.isOn(documents) && !StoredClientUsers.isEmpty(documents);
        return protection == Protection.ACCESS_CONTROL
                && hasFailed
                && !isInForce
                && !Boolean.TRUE.equals(hadUsers);
    }

    /**
     * If an operator has completed a failed set-up, the health check must not report it for ever.
     */
    private void open() {
        try {
            if (!failure.isEmpty()) {
                Files.deleteIfExists(home.resolve(PendingSetup.FILE));
            }
        } catch (IOException e) {
            LOG.warn("Failed to delete {}: {}", PendingSetup.FILE, e.toString());
        }
        failure = "";
        isClosed = false;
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
                                + " failed: "
                                + cause);
    }

    /** Returns why the set-up has failed; empty while it runs, and once the node is open. */
    String failure() {
        return failure;
    }

    /**
     * Returns the alarm for a failed set-up, or for a later value that was not applied.
     *
     * @param hasHadUsers whether the cluster has ever had a client user
     */
    Optional<ReplicaAlarm> alarm(boolean hasHadUsers) {
        String cause = failure;
        if (!cause.isEmpty()) {
            return Optional.of(new ReplicaAlarm("SETUP_FAILED", "", 0, cause));
        }
        if (isClosed) {
            return Optional.empty();
        }
        return protection == Protection.ACCESS_CONTROL && !hasHadUsers
                ? Optional.of(
                        new ReplicaAlarm(
                                "SETUP_KEYS_UNUSED",
                                "",
                                0,
                                "client.accessKey was not applied, because the cluster already had"
                                        + " an account; access control is off"))
                : PendingSetup.read(home)
                        .map(PendingSetup::failure)
                        .filter(text -> !text.isEmpty())
                        .map(text -> new ReplicaAlarm("SETUP_VALUE_UNUSED", "", 0, text));
    }
}
