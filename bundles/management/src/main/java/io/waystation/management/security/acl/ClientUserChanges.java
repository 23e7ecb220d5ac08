package io.waystation.management.security.acl;

import io.waystation.internal.access.ClientKeys;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.core.state.SecretFile;
import io.waystation.management.security.acl.StoredClientUsers.PreviousKey;
import io.waystation.management.security.acl.StoredClientUsers.UserWithSecret;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.spi.text.Text;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Computes the updates to the shared key-value store that add, change or remove client users.
 * Stateless.
 */
final class ClientUserChanges {

    /**
     * A request for a new secret key.
     *
     * @param expiresAtMs when the previous key becomes invalid; 0 if it is valid until retired
     * @param replace whether a rotation in progress is redone: its new key is discarded and its
     *     previous key is kept
     */
    record Rotation(String accessKey, String secretKey, long expiresAtMs, boolean replace) {
        @Override
        public String toString() {
            return "Rotation[" + accessKey + "]";
        }
    }

    private ClientUserChanges() {}

    /**
     * Returns the updates that add users.
     *
     * @throws ManagementException INVALID if a user is invalid or there is no room, CONFLICT if an
     *     access key is in use
     */
    static Map<String, String> add(
            Map<String, String> stored, List<NewClientUser> users, ClusterFeatures features) {
        Map<String, String> changes = new HashMap<>();
        for (NewClientUser each : users) {
            String accessKey = each.user().accessKey();
            Map<String, String> entries =
                    users.size() == 1 ? entries(each, features) : entriesOfMany(each, features);
            if (!StoredClientUsers.text(stored, accessKey).isEmpty()
                    || !StoredClientUsers.text(changes, accessKey).isEmpty()) {
                throw Rejection.ALREADY_EXISTS.exception(accessKey);
            }
            changes.putAll(entries);
        }
        if (StoredClientUsers.count(stored) + users.size() > ClientUsers.USERS_MAX) {
            throw Rejection.TOO_MANY_CLIENT_USERS.exception(ClientUsers.USERS_MAX);
        }
        return withNode(stored, changes);
    }

    private static Map<String, String> entries(NewClientUser desired, ClusterFeatures features) {
        check(desired.user(), features);
        checkSecretKey(desired.secretKey());
        return StoredClientUsers.put(new UserWithSecret(desired.user(), desired.secretKey()));
    }

    /** Returns the entries of one user among many, and names that user in an error. */
    private static Map<String, String> entriesOfMany(
            NewClientUser desired, ClusterFeatures features) {
        try {
            return entries(desired, features);
        } catch (ManagementException | IllegalArgumentException e) {
            throw new ManagementException(
                    Reason.INVALID, Text.concat(desired.user().accessKey(), ": ", Text.of(e)), e);
        }
    }

    private static void check(ClientUser user, ClusterFeatures features) {
        user.check();
        if (user.hasJmsRules() && !features.isEnabled(FeatureLevel.V7)) {
            throw new ManagementException(
                    Reason.INVALID,
                    features.obstacle(FeatureLevel.V7, "A permission for JMS queues or topics"));
        }
    }

    private static void checkSecretKey(String secretKey) {
        ClientUser.checkKey(() -> ClientKeys.checkSecretKey(secretKey));
    }

    /**
     * Returns the updates that give a user a new secret key.
     *
     * @throws ManagementException INVALID, NOT_FOUND, or CONFLICT if a previous key is still valid
     */
    static Map<String, String> rotate(Map<String, String> stored, Rotation rotation, long nowMs) {
        UserWithSecret current = keyHolder(stored, rotation.accessKey);
        checkSecretKey(rotation.secretKey);
        PreviousKey previous = current.previousAt(nowMs);
        boolean keepsPrevious = rotation.expiresAtMs == 0 || rotation.expiresAtMs > nowMs;
        if (keepsPrevious && previous != null && !rotation.replace) {
            throw Rejection.ROTATION_IN_PROGRESS.exception(rotation.accessKey);
        }
        String kept = previous == null ? current.secretKey() : previous.secretKey();
        if (rotation.secretKey.equals(kept) || rotation.secretKey.equals(current.secretKey())) {
            throw Rejection.SAME_SECRET_KEY.exception();
        }
        return StoredClientUsers.put(
                new UserWithSecret(
                        current.user(),
                        rotation.secretKey,
                        keepsPrevious ? new PreviousKey(kept, rotation.expiresAtMs) : null));
    }

    /**
     * Returns the updates that invalidate a user's previous secret key.
     *
     * @throws ManagementException NOT_FOUND if the user does not exist or has no previous key
     */
    static Map<String, String> retire(Map<String, String> stored, String accessKey) {
        UserWithSecret current = keyHolder(stored, accessKey);
        if (current.previous() == null) {
            throw Rejection.NO_PREVIOUS_KEY.exception(accessKey);
        }
        return StoredClientUsers.put(new UserWithSecret(current.user(), current.secretKey()));
    }

    /**
     * Extends the given updates to also create the internal node user, if it does not exist yet.
     * Nodes authenticate to brokers as that user, so it must exist before access control can be
     * enabled.
     */
    static Map<String, String> withNode(Map<String, String> stored, Map<String, String> changes) {
        if (StoredClientUsers.find(stored, StoredClientUsers.NODE).isPresent()) {
            return changes;
        }
        Map<String, String> all = new HashMap<>(changes);
        ClientUser node = new ClientUser(StoredClientUsers.NODE, true, Map.of(), Map.of());
        all.putAll(StoredClientUsers.put(new UserWithSecret(node, SecretFile.random())));
        return all;
    }

    /**
     * Returns the updates that change a user's permissions.
     *
     * @param expected the user as the operator last saw it
     * @throws ManagementException INVALID, NOT_FOUND, or CONFLICT if the user has changed since
     */
    static Map<String, String> change(
            Map<String, String> stored,
            ClientUser expected,
            ClientUser desired,
            ClusterFeatures features) {
        check(desired, features);
        UserWithSecret current = existing(stored, desired.accessKey());
        if (!current.user().equals(expected)) {
            throw Rejection.MODIFIED.exception(current.user().describe());
        }
        return StoredClientUsers.put(
                new UserWithSecret(desired, current.secretKey(), current.previous()));
    }

    /**
     * Returns the updates that remove a user.
     *
     * @throws ManagementException NOT_FOUND, or INVALID if it is the last user and access control
     *     is on
     */
    static Map<String, String> remove(Map<String, String> stored, String accessKey) {
        UserWithSecret removed = existing(stored, accessKey);
        if (StoredClientUsers.isOn(stored) && StoredClientUsers.count(stored) == 1) {
            throw Rejection.LAST_CLIENT_USER.exception();
        }
        return StoredClientUsers.remove(removed.user().accessKey());
    }

    /** Like {@link #existing}, but also finds the nodes' user, of which only the key can change. */
    static UserWithSecret keyHolder(Map<String, String> stored, String accessKey) {
        return StoredClientUsers.find(stored, accessKey)
                .orElseGet(() -> existing(stored, accessKey));
    }

    static UserWithSecret existing(Map<String, String> stored, String accessKey) {
        return StoredClientUsers.find(stored, accessKey)
                .filter(found -> !accessKey.equals(StoredClientUsers.NODE))
                .orElseThrow(() ->
                        Reason.NOT_FOUND.because(
                                "NO_CLIENT_USER", "There is no client user {0}", accessKey));
    }

    /**
     * Returns the updates that enable or disable access control.
     *
     * @throws ManagementException INVALID if access control would be enabled without any user
     */
    static Map<String, String> control(Map<String, String> stored, boolean isOn) {
        if (isOn && StoredClientUsers.isEmpty(stored)) {
            throw Rejection.NO_CLIENT_USERS.exception();
        }
        return StoredClientUsers.control(isOn);
    }
}
