package io.waystation.management.acl;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.acl.StoredClientUsers.Secret;
import io.waystation.management.state.SecretFile;
import io.waystation.spi.access.ClientKeys;

import java.util.HashMap;
import java.util.Map;

/**
 * What is to be written into what the consoles share, by what stands there, so that client users
 * change. Stateless.
 */
final class ClientUserChanges {

    private ClientUserChanges() {}

    /**
     * @throws ManagementException INVALID when there can be nobody like this, CONFLICT when there
     *     is one of that name
     */
    static Map<String, String> add(Map<String, String> seen, ClientUser wanted, String secretKey) {
        wanted.check();
        ClientUser.checkKey(() -> ClientKeys.checkSecretKey(secretKey));
        if (StoredClientUsers.find(seen, wanted.accessKey()).isPresent()) {
            throw Rejection.ALREADY_EXISTS.exception(wanted.accessKey());
        }
        return withNode(seen, StoredClientUsers.put(new Secret(wanted, secretKey)));
    }

    /** The nodes have keys of their own before anybody could need them. */
    static Map<String, String> withNode(Map<String, String> seen, Map<String, String> changes) {
        if (StoredClientUsers.find(seen, StoredClientUsers.NODE).isPresent()) {
            return changes;
        }
        Map<String, String> all = new HashMap<>(changes);
        ClientUser node = new ClientUser(StoredClientUsers.NODE, true, Map.of(), Map.of());
        all.putAll(StoredClientUsers.put(new Secret(node, SecretFile.random())));
        return all;
    }

    /**
     * @param shown what the operator saw
     * @throws ManagementException INVALID, NOT_FOUND, or CONFLICT when he is no longer that
     */
    static Map<String, String> change(
            Map<String, String> seen, ClientUser shown, ClientUser wanted) {
        wanted.check();
        Secret now = existing(seen, wanted.accessKey());
        if (!now.user().equals(shown)) {
            throw Rejection.MODIFIED.exception(now.user().describe());
        }
        return StoredClientUsers.put(new Secret(wanted, now.secretKey()));
    }

    /**
     * @throws ManagementException NOT_FOUND, or INVALID when nobody could do anything any more
     */
    static Map<String, String> remove(Map<String, String> seen, String accessKey) {
        Secret gone = existing(seen, accessKey);
        if (StoredClientUsers.isOn(seen) && StoredClientUsers.shown(seen).size() == 1) {
            throw Rejection.LAST_CLIENT_USER.exception();
        }
        return StoredClientUsers.remove(gone.user().accessKey());
    }

    private static Secret existing(Map<String, String> seen, String accessKey) {
        return StoredClientUsers.find(seen, accessKey)
                .filter(found -> !accessKey.equals(StoredClientUsers.NODE))
                .orElseThrow(
                        () ->
                                new ManagementException(
                                        Reason.NOT_FOUND, "There is no client user " + accessKey));
    }

    /**
     * Switches access control.
     *
     * @throws ManagementException INVALID when nobody could do anything any more
     */
    static Map<String, String> control(Map<String, String> seen, boolean isOn) {
        if (isOn && StoredClientUsers.shown(seen).isEmpty()) {
            throw Rejection.NO_CLIENT_USERS.exception();
        }
        return StoredClientUsers.control(isOn);
    }
}
