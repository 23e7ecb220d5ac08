package io.waystation.management.security.acl;

import io.waystation.management.Default;
import io.waystation.management.Endpoint;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The HTTP routes for client users and access control. */
public record ClientUsersApi(ClientUsers users) {

    record ClientKeys(String accessKey, String secretKey) {}

    record BatchUser(
            String accessKey,
            @Default("") String secretKey,
            @Default("false") boolean administrator,
            @Default("") Map<String, String> topics,
            @Default("") Map<String, String> groups,
            @Default("") Map<String, String> queues,
            @Default("") Map<String, String> jmsTopics) {

        NewClientUser toUser() {
            return new NewClientUser(
                    new ClientUser(
                            accessKey,
                            administrator,
                            merge(Map.of(), topics),
                            merge(Map.of(), groups),
                            merge(Map.of(), queues),
                            merge(Map.of(), jmsTopics)),
                    secretKey);
        }
    }

    @Endpoint(
            route = "POST /client-users",
            action = "ADD_CLIENT_USER",
            summary = "Creates a client user and returns its secret key, once")
    ClientKeys add(
            @Default("") String accessKey,
            @Default("") String secretKey,
            @Default("false") boolean administrator,
            @Default("") Map<String, String> topics,
            @Default("") Map<String, String> groups,
            @Default("") Map<String, String> queues,
            @Default("") Map<String, String> jmsTopics) {
        ClientUser user =
                new BatchUser(
                                accessKey,
                                secretKey,
                                administrator,
                                topics,
                                groups,
                                queues,
                                jmsTopics)
                        .toUser()
                        .user();
        return new ClientKeys(user.accessKey(), users.add(user, secretKey));
    }

    @Endpoint(
            route = "POST /client-user-batches",
            action = "ADD_CLIENT_USERS",
            summary =
                    "Creates up to 1,000 client users, all or none, and returns their secret keys,"
                            + " once")
    List<ClientKeys> addAll(List<BatchUser> users) {
        return this.users.addAll(users.stream().map(BatchUser::toUser).toList()).stream()
                .map(added -> new ClientKeys(added.user().accessKey(), added.secretKey()))
                .toList();
    }

    @Endpoint(
            route = "POST /client-users/{name}/rotate-key",
            action = "ROTATE_CLIENT_KEY",
            summary =
                    "Creates a new secret key and returns it, once. The previous key stays valid"
                            + " until it is retired or its time has passed")
    ClientKeys rotate(
            String name,
            @Default("") String secretKey,
            @Nullable Long previousValidSeconds,
            @Default("false") boolean replace) {
        Duration validFor =
                previousValidSeconds == null ? null : Duration.ofSeconds(previousValidSeconds);
        return new ClientKeys(name, users.rotate(name, secretKey, validFor, replace));
    }

    @Endpoint(
            route = "POST /client-users/{name}",
            action = "CHANGE_CLIENT_USER",
            summary = "Changes the named permissions; an empty string removes one")
    ClientUser change(
            String name,
            @Nullable Boolean administrator,
            @Default("") Map<String, String> topics,
            @Default("") Map<String, String> groups,
            @Default("") Map<String, String> queues,
            @Default("") Map<String, String> jmsTopics) {
        ClientUser seen = users.get(name);
        ClientUser wanted =
                new ClientUser(
                        name,
                        Objects.requireNonNullElse(administrator, seen.administrator()),
                        merge(seen.topics(), topics),
                        merge(seen.groups(), groups),
                        merge(seen.queues(), queues),
                        merge(seen.jmsTopics(), jmsTopics));
        users.change(seen, wanted);
        return wanted;
    }

    @Endpoint(
            route = "POST /access-control",
            action = "SWITCH_ACCESS_CONTROL",
            summary = "Enables or disables access control on all nodes")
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
