package io.waystation.management.security.acl;

import io.waystation.management.ManagementException;
import io.waystation.management.core.state.SecretFile;

import java.util.Map;

/** Checks a client user before it is stored. Stateless. */
public final class ClientUserRules {
    private ClientUserRules() {}

    /**
     * Checks that a user could be stored with a generated secret key.
     *
     * @throws ManagementException INVALID if its access key, a name or a permission is invalid
     * @throws IllegalArgumentException if it has too many permissions
     */
    public static void check(ClientUser user) {
        user.check();
        Map<String, String> _ =
                StoredClientUsers.put(
                        new StoredClientUsers.UserWithSecret(user, SecretFile.random()));
    }
}
