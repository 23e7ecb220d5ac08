package io.waystation.management.core.auth;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.Sha256;
import io.waystation.spi.cluster.FeatureLevel;

import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Stores the cluster's API tokens in the shared key-value store. An entry's key contains the
 * SHA-256 hash of the token's secret; the secret itself is not stored. Its value holds the token's
 * name, role, creator and creation time, separated by spaces. Thread-safe.
 */
public record ApiTokenStore(KeyValueCache store) {
    /** With its name, the user name of a token. */
    static final String USER_PREFIX = "token:";

    private static final int TOKENS_MAX = 50;
    private static final int SECRET_BYTES = 32;
    private static final String KEY = DocumentType.API_TOKEN.key();

    /** The prefix of tokens with limited roles. */
    private static final String LIMITED_KEY = DocumentType.LIMITED_TOKEN.key();

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,49}");

    List<ApiToken> list() {
        return tokens(store.current().values()).values().stream()
                .sorted(Comparator.comparing(ApiToken::name))
                .toList();
    }

    public Optional<ApiToken> find(String secret) {
        Map<String, String> values = store.current().values();
        String hash = hash(secret);
        return Optional.ofNullable(values.getOrDefault(KEY + hash, values.get(LIMITED_KEY + hash)))
                .map(ApiTokenStore::decode);
    }

    /** Stores a new token and returns its secret. */
    String create(ApiToken token) {
        if (!NAME.matcher(token.name()).matches()) {
            throw Rejection.TOKEN_NAME.exception();
        }
        byte[] random = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(random);
        String secret = ApiToken.PREFIX + HexFormat.of().formatHex(random);
        store.change(stored -> {
            if (keyOfName(stored.values(), token.name()).isPresent()) {
                throw Reason.CONFLICT
                        .because("TOKEN_EXISTS", "The token {0} already exists", token.name())
                        .at("name");
            }
            if (tokens(stored.values()).size() >= TOKENS_MAX) {
                throw Reason.INVALID.because(
                        "TOO_MANY_TOKENS",
                        "There are already {0} tokens; revoke one first",
                        TOKENS_MAX);
            }
            validate(token.grant(), stored);
            String prefix = token.grant().isBuiltIn() ? KEY : LIMITED_KEY;
            return Map.of(prefix + hash(secret), encode(token));
        });
        return secret;
    }

    private void validate(Grant grant, KeyValues stored) {
        if (!grant.equals(Grant.MONITOR)) {
            grant.validate(stored);
        } else if (!store.features().isEnabled(FeatureLevel.V7)) {
            throw new ManagementException(
                    Reason.CONFLICT,
                    store.features().obstacle(FeatureLevel.V7, "A token without a role"));
        }
    }

    /** Returns the changes that revoke a user's tokens, and those that were created with them. */
    static Map<String, String> revocationsOf(String user, Map<String, String> values) {
        Map<String, ApiToken> tokens = tokens(values);
        Map<String, String> changes = new TreeMap<>();
        Deque<String> creators = new ArrayDeque<>(List.of(user));
        while (!creators.isEmpty()) {
            String creator = creators.remove();
            tokens.forEach((key, token) -> {
                if (token.createdBy().equals(creator) && changes.put(key, "") == null) {
                    creators.add(USER_PREFIX + token.name());
                }
            });
        }
        return changes;
    }

    /** Returns whether a user was an account or an API token that no longer exists. */
    public static boolean isRemoved(String user, Map<String, String> values) {
        return user.startsWith(USER_PREFIX)
                ? keyOfName(values, user.substring(USER_PREFIX.length())).isEmpty()
                : Accounts.NAME.matcher(user).matches() && Account.find(values, user).isEmpty();
    }

    void revoke(String name) {
        store.change(stored -> {
            Optional<String> key = keyOfName(stored.values(), name);
            if (key.isEmpty()) {
                throw Reason.NOT_FOUND.because("NO_TOKEN", "There is no token {0}", name);
            }
            return Map.of(key.get(), "");
        });
    }

    private static Optional<String> keyOfName(Map<String, String> values, String name) {
        return tokens(values).entrySet().stream()
                .filter(entry -> entry.getValue().name().equals(name))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    static Map<String, ApiToken> tokens(Map<String, String> values) {
        return values.entrySet().stream()
                .filter(entry ->
                        entry.getKey().startsWith(KEY) || entry.getKey().startsWith(LIMITED_KEY))
                .collect(Collectors.toMap(Map.Entry::getKey, entry -> decode(entry.getValue())));
    }

    private static String hash(String secret) {
        return Sha256.hex(secret.getBytes(StandardCharsets.UTF_8));
    }

    private static String encode(ApiToken token) {
        return String.join(
                " ",
                token.name(),
                token.grant().toString(),
                token.createdBy(),
                Long.toString(token.createdMs()));
    }

    private static ApiToken decode(String value) {
        String[] parts = value.split(" ", -1);
        return ApiToken.of(parts[0], Grant.parse(parts[1]), parts[2], Long.parseLong(parts[3]));
    }
}
