package io.waystation.migration.state;

import io.waystation.management.ManagementException.Reason;
import io.waystation.wire.net.Addresses;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * How to reach the RocketMQ cluster.
 *
 * @param accessKey empty if RocketMQ has no access control
 * @param authorities the trusted CA certificates as PEM; empty for those of the JVM
 * @param routeRefreshSeconds the longest interval at which an application polls its name server
 */
public record Source(
        List<String> nameServers,
        String accessKey,
        String secretKey,
        boolean tls,
        String authorities,
        int routeRefreshSeconds) {

    public static final int REFRESH_SECONDS_DEFAULT = 30;
    public static final int REFRESH_SECONDS_MAX = 3_600;
    private static final int NAME_SERVERS_MAX = 16;
    private static final int KEY_CHARS_MAX = 256;
    private static final int PEM_CHARS_MAX = 16_000;

    /** Allows for a change to reach all name servers, and for a send that is in flight. */
    private static final Duration MARGIN = Duration.ofSeconds(5);

    /** Splits a list of addresses, as RocketMQ's clients accept it. */
    public static List<String> addresses(String list) {
        return Stream.of(list.split("[;,\\s]+"))
                .filter(each -> !each.isEmpty())
                .distinct()
                .toList();
    }

    /** Returns this source, or throws INVALID for the first field that is not valid. */
    public Source checked() {
        if (nameServers.isEmpty()
                || nameServers.size() > NAME_SERVERS_MAX
                || !nameServers.stream().allMatch(Source::isAddress)) {
            throw Reason.INVALID
                    .because(
                            "MIGRATION_ADDRESSES",
                            "Specify 1 to {0} name servers of RocketMQ as HOST:PORT, separated by"
                                    + " semicolons",
                            NAME_SERVERS_MAX)
                    .at("from");
        }
        if (accessKey.isEmpty() != secretKey.isEmpty()
                || Math.max(accessKey.length(), secretKey.length()) > KEY_CHARS_MAX) {
            throw Reason.INVALID
                    .because(
                            "MIGRATION_KEYS",
                            "Specify both the access key and the secret key, with up to {0}"
                                    + " characters each, or neither",
                            KEY_CHARS_MAX)
                    .at("secretKey");
        }
        if (authorities.length() > PEM_CHARS_MAX || (!tls && !authorities.isBlank())) {
            throw Reason.INVALID
                    .because(
                            "MIGRATION_AUTHORITIES",
                            "CA certificates require TLS, and can have up to {0} characters",
                            PEM_CHARS_MAX)
                    .at("authorities");
        }
        if (routeRefreshSeconds < 1 || routeRefreshSeconds > REFRESH_SECONDS_MAX) {
            throw Reason.INVALID
                    .because(
                            "MIGRATION_REFRESH",
                            "The route refresh interval must be 1 to {0} seconds",
                            REFRESH_SECONDS_MAX)
                    .at("routeRefreshSeconds");
        }
        return this;
    }

    private static boolean isAddress(String text) {
        try {
            return Addresses.parse(text).getHostString().matches("[\\w.:-]{1,253}");
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Returns how long a client may act on a route after it has changed. */
    public Duration routeLifetime() {
        return MARGIN.plusSeconds(routeRefreshSeconds);
    }

    /** Omits the keys. */
    @Override
    public String toString() {
        return String.join(";", nameServers);
    }
}
