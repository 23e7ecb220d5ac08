package io.waystation.launcher.cli.lifecycle.setup;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.apiclient.ApiException;
import io.waystation.launcher.home.ConfigurationException;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The answers that configure the whole cluster. They apply with the first account, and later only
 * if their variables {@linkplain ChangedValues change}, so that no start undoes an operator's
 * change. Applying them is idempotent.
 *
 * @param answers all answers of the set-up, by key
 */
record InitialValues(Map<String, String> answers) {
    static final String ACCESS_KEY = "client.accessKey";
    static final String SECRET_KEY = "client.secretKey";
    static final String FAILURE_DETECTION = "cluster.failureDetectionMs";
    static final String PUBLISHED_ADDRESS = "published.address";
    static final String TRUSTED_PROXIES = "trusted.proxies";
    static final String PASSPHRASE = "recovery.passphrase";
    static final List<String> KEYS =
            List.of(
                    ACCESS_KEY,
                    SECRET_KEY,
                    FAILURE_DETECTION,
                    PUBLISHED_ADDRESS,
                    TRUSTED_PROXIES,
                    PASSPHRASE,
                    ChosenProtocols.KEY);

    List<String> given() {
        return KEYS.stream().filter(answers::containsKey).toList();
    }

    /**
     * Returns the fields with which {@code POST /set-up} turns access control on. It does so
     * together with the first account, which other nodes take as the sign that the set-up is done.
     */
    Map<String, String> clientKeys() {
        return answers.containsKey(ACCESS_KEY)
                ? Map.of("accessKey", value(ACCESS_KEY), "secretKey", value(SECRET_KEY))
                : Map.of();
    }

    /** Applies the values through an administrator's session, access control first. */
    void apply(ApiClient administrator) {
        if (answers.containsKey(ACCESS_KEY)
                && !administrator.get("/access-control").path("on").asBoolean()) {
            requireKeys(administrator);
        }
        if (answers.containsKey(TRUSTED_PROXIES)) {
            trustProxies(administrator);
        }
        if (answers.containsKey(PASSPHRASE)) {
            JsonNode _ =
                    administrator.put(
                            "/secrets/passphrase", Map.of("passphrase", value(PASSPHRASE)));
        }
        configure(administrator);
        protocols().install(administrator);
    }

    ChosenProtocols protocols() {
        return ChosenProtocols.of(value(ChosenProtocols.KEY));
    }

    void trustProxies(ApiClient administrator) {
        JsonNode _ =
                administrator.post("/settings", Map.of("TRUSTED_PROXIES", value(TRUSTED_PROXIES)));
    }

    /** Applies the values that an operator may change. An empty one restores the default. */
    void configure(ApiClient operator) {
        Map<String, String> changes = new TreeMap<>();
        if (answers.containsKey(FAILURE_DETECTION)) {
            changes.put(FAILURE_DETECTION, value(FAILURE_DETECTION));
        }
        if (answers.containsKey(PUBLISHED_ADDRESS)) {
            changes.put(
                    "group." + onlyGroup(operator) + ".publishedAddress", value(PUBLISHED_ADDRESS));
        }
        if (!changes.isEmpty()) {
            operator.configure(changes);
        }
    }

    /** Completes an interrupted set-up that has created only the account. */
    private void requireKeys(ApiClient administrator) {
        try {
            JsonNode _ =
                    administrator.post(
                            "/client-users",
                            Map.of(
                                    "accessKey", value(ACCESS_KEY),
                                    "secretKey", value(SECRET_KEY),
                                    "topics", Map.of("*", "PUB|SUB"),
                                    "groups", Map.of("*", "SUB")));
        } catch (ApiException e) {
            // An interrupted set-up, or that of another node, has created the user.
            if (!e.isConflict()) {
                throw e;
            }
        }
        JsonNode _ = administrator.post("/access-control", Map.of("on", true));
    }

    private static String onlyGroup(ApiClient administrator) {
        List<String> groups =
                administrator
                        .get("/broker-groups")
                        .valueStream()
                        .map(group -> group.path("name").asText())
                        .toList();
        if (groups.size() != 1) {
            throw new ConfigurationException(
                    List.of(
                            PUBLISHED_ADDRESS
                                    + " needs a cluster with one broker group, but this has "
                                    + groups));
        }
        return groups.getFirst();
    }

    private String value(String key) {
        return answers.getOrDefault(key, "");
    }
}
