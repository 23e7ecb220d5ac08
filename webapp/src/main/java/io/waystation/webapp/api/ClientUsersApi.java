package io.waystation.webapp.api;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.acl.AccessControl;
import io.waystation.management.acl.ClientUser;
import io.waystation.management.acl.ClientUsers;

import java.util.Map;
import java.util.TreeMap;

/** What the HTTP API does with client users. */
final class ClientUsersApi {

    private ClientUsersApi() {}

    /** The keys: this answer alone has the secret one. */
    static Map<String, String> add(ClientUsers users, JsonBody body) {
        ClientUser wanted =
                changed(new ClientUser(body.text("accessKey"), false, Map.of(), Map.of()), body);
        String secretKey = users.add(wanted, body.text("secretKey"));
        return Map.of("accessKey", wanted.accessKey(), "secretKey", secretKey);
    }

    /** Changes what the body names. */
    static ClientUser change(ClientUsers users, String accessKey, JsonBody body) {
        ClientUser seen =
                users.list().stream()
                        .filter(user -> user.accessKey().equals(accessKey))
                        .findFirst()
                        .orElseThrow(
                                () ->
                                        new ManagementException(
                                                Reason.NOT_FOUND,
                                                "There is no client user " + accessKey));
        ClientUser wanted = changed(seen, body);
        users.change(seen, wanted);
        return wanted;
    }

    private static ClientUser changed(ClientUser user, JsonBody body) {
        return new ClientUser(
                user.accessKey(),
                body.flag("administrator", user.administrator()),
                changed(user.topics(), body.object("topics")),
                changed(user.groups(), body.object("groups")));
    }

    /** An empty text takes a permission away. */
    private static Map<String, String> changed(Map<String, String> permissions, JsonBody changes) {
        Map<String, String> all = new TreeMap<>(permissions);
        all.putAll(changes.texts());
        all.values().removeIf(String::isEmpty);
        return all;
    }

    static AccessControl control(ClientUsers users, boolean isOn) {
        users.switchAccessControl(isOn);
        return users.accessControl();
    }
}
