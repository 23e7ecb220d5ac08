package io.waystation.management.acl;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.acl.StoredClientUsers.UserWithSecret;
import io.waystation.management.state.SecretFile;
import io.waystation.spi.access.ClientKeys;

import java.util.HashMap;
import java.util.Map;

/**
 * Computes the updates to the shared key-value store that add, change or remove client users.
 * Stateless.
 */
final class ClientUserChanges {

    private ClientUserChanges() {}

    /**
     * Returns the updates that add a user.
     *
     * @throws ManagementException INVALID if the user is invalid, CONFLICT if its access key is in
     *     use
     */
    static Map<String, String> add(
            Map<String, String> stored, ClientUser desired, String secretKey) {
        desired.check();
        ClientUser.checkKey(() -> ClientKeys.checkSecretKey(secretKey));
        if (StoredClientUsers.find(stored, desired.accessKey()).isPresent()) {
            throw Rejection.ALREADY_EXISTS.exception(desired.accessKey());
        }
        return withNode(stored, StoredClientUsers.put(new UserWithSecret(desired, secretKey)));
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
            Map<String, String> stored, ClientUser expected, ClientUser desired) {
        desired.check();
        UserWithSecret current = existing(stored, desired.accessKey());
        if (!current.user().equals(expected)) {
            throw Rejection.MODIFIED.exception(current.user().describe());
        }
        return StoredClientUsers.put(new UserWithSecret(desired, current.secretKey()));
    }

    /**
     * Returns the updates that remove a user.
     *
     * @throws ManagementException NOT_FOUND, or INVALID if it is the last user and access control
     *     is on
     */
    static Map<String, String> remove(Map<String, String> stored, String accessKey) {
        UserWithSecret removed = existing(stored, accessKey);
        if (StoredClientUsers.isOn(stored) && StoredClientUsers.visibleUsers(stored).size() == 1) {
            throw Rejection.LAST_CLIENT_USER.exception();
        }
        return StoredClientUsers.remove(removed.user().accessKey());
    }

    private static UserWithSecret existing(Map<String, String> stored, String accessKey) {
        return StoredClientUsers.find(stored, accessKey)
                .filter(found -> !accessKey.equals(StoredClientUsers.NODE))
                .orElseThrow(
                        () ->
                                new ManagementException(
                                        Reason.NOT_FOUND, "There is no client user " + accessKey));
    }

    /**
     * Returns the updates that enable or disable access control.
     *
     * @throws ManagementException INVALID if access control would be enabled without any user
     */
    static Map<String, String> control(Map<String, String> stored, boolean isOn) {
        if (isOn && StoredClientUsers.visibleUsers(stored).isEmpty()) {
            throw Rejection.NO_CLIENT_USERS.exception();
        }
        return StoredClientUsers.control(isOn);
    }
}
