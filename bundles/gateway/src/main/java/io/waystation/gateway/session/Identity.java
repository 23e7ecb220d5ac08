package io.waystation.gateway.session;

import io.waystation.internal.access.AccessRules;
import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.access.ClientRights;
import io.waystation.internal.access.Permission;
import io.waystation.wire.Credentials;

import org.jspecify.annotations.Nullable;

import java.util.Optional;

/** Who a session acts for. Confined to the connection's thread. */
final class Identity {
    private final String clientId;
    private @Nullable ClientRights user;
    private Optional<Credentials> credentials = Optional.empty();

    /**
     * Creates an identity.
     *
     * @param user the user as it was authenticated, with the secret key that the client has used;
     *     null for an anonymous client
     */
    Identity(String clientId, @Nullable ClientRights user) {
        this.clientId = clientId;
        follow(user);
    }

    /** Follows a client that has switched to another secret key of the same user. */
    void follow(@Nullable ClientRights latest) {
        if (latest != null && (user == null || !user.secretKey().equals(latest.secretKey()))) {
            user = latest;
            credentials = Optional.of(new Credentials(latest.accessKey(), latest.secretKey()));
        }
    }

    String clientId() {
        return clientId;
    }

    @Nullable ClientRights user() {
        return user;
    }

    Optional<Credentials> credentials() {
        return credentials;
    }

    boolean isRevoked(ClientAccess access) {
        AccessRules rules = access.rules();
        if (user == null) {
            return rules.isOn();
        }
        ClientRights now = rules.users().get(user.accessKey());
        return now == null
                || !(now.secretKey().equals(user.secretKey())
                        || access.otherSecretKeys(user.accessKey()).contains(user.secretKey()));
    }

    boolean mayPublish(AccessRules rules, String topic) {
        ClientRights now = user == null ? null : rules.users().get(user.accessKey());
        return !rules.isOn()
                || (now != null
                        && (now.isAdministrator()
                                || now.topics().of(topic).includes(Permission.PUB)));
    }
}
