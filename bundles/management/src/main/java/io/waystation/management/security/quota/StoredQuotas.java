package io.waystation.management.security.quota;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.internal.access.RateLimit;
import io.waystation.management.ManagementException;
import io.waystation.management.Rejection;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Encodes all quotas as one text in the shared key-value store. Quotas are separated by semicolons,
 * and their components by commas. Stateless.
 */
public final class StoredQuotas {
    /** The prefix of the key that holds the text. */
    public static final String PREFIX = "quota.";

    /** The maximum number of quotas in a cluster. */
    public static final int QUOTAS_MAX = 200;

    private static final Logger LOG = LoggerFactory.getLogger(StoredQuotas.class);
    private static final String KEY = DocumentType.QUOTAS.key();

    private StoredQuotas() {}

    /** Returns the stored quotas. A damaged one is logged and omitted. */
    public static List<Quota> read(Map<String, String> shared) {
        return Stream.of(shared.getOrDefault(KEY, "").split(";"))
                .filter(text -> !text.isEmpty())
                .flatMap(StoredQuotas::decode)
                .toList();
    }

    private static Stream<Quota> decode(String text) {
        String[] parts = text.split(",", -1);
        try {
            return Stream.of(
                    new Quota(
                            Quota.Kind.valueOf(parts[0]),
                            parts[1],
                            parts[2],
                            Integer.parseInt(parts[3]),
                            Integer.parseInt(parts[4]),
                            Integer.parseInt(parts[5])));
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            // An exception would make the node refuse all clients, as for damaged client users.
            LOG.error("The stored quota '{}' is invalid and not in force; set it again", text);
            return Stream.empty();
        }
    }

    /** Returns the limits that brokers enforce. */
    public static List<RateLimit> rateLimits(Map<String, String> shared) {
        return read(shared).stream()
                .filter(quota -> quota.messagesPerSecond() > 0)
                .map(quota ->
                        new RateLimit(
                                quota.kind().limited(),
                                quota.name(),
                                quota.topic(),
                                quota.messagesPerSecond()))
                .toList();
    }

    /**
     * Returns the updates that add a quota, or replace the one with the same key.
     *
     * @throws ManagementException INVALID if the quota is invalid or there are too many
     */
    static Map<String, String> put(KeyValues shared, Quota quota) {
        quota.check();
        Map<String, Quota> all = byKey(shared);
        if (all.put(quota.key(), quota) == null && all.size() > QUOTAS_MAX) {
            throw Rejection.TOO_MANY_QUOTAS.exception(QUOTAS_MAX);
        }
        return write(all);
    }

    /**
     * Returns the updates that delete a quota.
     *
     * @throws ManagementException NOT_FOUND if there is none with this key
     */
    static Map<String, String> delete(KeyValues shared, String key) {
        Map<String, Quota> all = byKey(shared);
        if (all.remove(key) == null) {
            throw ManagementException.notFound("quota", key);
        }
        return write(all);
    }

    static Map<String, Quota> byKey(KeyValues shared) {
        Map<String, Quota> all = new TreeMap<>();
        read(shared.values()).forEach(quota -> all.put(quota.key(), quota));
        return all;
    }

    private static Map<String, String> write(Map<String, Quota> all) {
        return Map.of(
                KEY,
                all.values().stream().map(StoredQuotas::encode).collect(Collectors.joining(";")));
    }

    static String encode(Quota quota) {
        return quota.key()
                + ","
                + quota.messagesPerSecond()
                + ","
                + quota.backlogMessages()
                + ","
                + quota.delaySeconds();
    }
}
