package io.waystation.management.acl;

import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The HTTP routes for client users and access control. */
public record ClientUsersApi(ClientUsers users) {

    record ClientKeys(String accessKey, String secretKey) {}

    @Endpoint(
            route = "GET /client-users",
            action = "SEE_CLIENT_USERS",
            summary = "Lists the client users and their permissions")
    List<ClientUser> list() {
        return users.list();
    }

    @Endpoint(
            route = "POST /client-users",
            action = "ADD_CLIENT_USER",
            summary = "Creates a client user and returns its secret key, once",
            lenient = true)
    ClientKeys add(
            @Default("") String accessKey,
            @Default("") String secretKey,
            @Default("false") boolean administrator,
            @Default("") Map<String, String> topics,
            @Default("") Map<String, String> groups) {
        ClientUser user =
                new ClientUser(
                        accessKey, administrator, merge(Map.of(), topics), merge(Map.of(), groups));
        return new ClientKeys(user.accessKey(), users.add(user, secretKey));
    }

    @Endpoint(
            route = "POST /client-users/{name}",
            action = "CHANGE_CLIENT_USER",
            summary = "Changes the named permissions; an empty string removes one",
            lenient = true)
    ClientUser change(
            String name,
            @Nullable Boolean administrator,
            @Default("") Map<String, String> topics,
            @Default("") Map<String, String> groups) {
        ClientUser seen =
                users.list().stream()
                        .filter(user -> user.accessKey().equals(name))
                        .findFirst()
                        .orElseThrow(() -> ManagementException.notFound("client user", name));
        ClientUser wanted =
                new ClientUser(
                        name,
                        Objects.requireNonNullElse(administrator, seen.administrator()),
                        merge(seen.topics(), topics),
                        merge(seen.groups(), groups));
        users.change(seen, wanted);
        return wanted;
    }

    @Endpoint(
            route = "DELETE /client-users/{name}",
            action = "REMOVE_CLIENT_USER",
            summary = "Deletes a client user",
            lenient = true)
    void remove(String name) {
        users.remove(name);
    }

    @Endpoint(
            route = "GET /access-control",
            action = "SWITCH_ACCESS_CONTROL",
            summary = "Returns whether access control is on, and which clients it would reject")
    AccessControl accessControl() {
        return users.accessControl();
    }

    @Endpoint(
            route = "POST /access-control",
            action = "SWITCH_ACCESS_CONTROL",
            summary = "Enables or disables access control on all nodes",
            lenient = true)
    AccessControl switchAccessControl(boolean on) {
        users.switchAccessControl(on);
        return users.accessControl();
    }

    private static Map<String, String> merge(
            Map<String, String> permissions, Map<String, String> changes) {
        Map<String, String> all = new TreeMap<>(permissions);
        all.putAll(changes);
        all.values().removeIf(String::isEmpty);
        return all;
    }
}
