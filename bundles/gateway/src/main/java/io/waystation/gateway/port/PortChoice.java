package io.waystation.gateway.port;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * Decides where a protocol listens. Immutable.
 *
 * @param configured the entries of {@code protocol.ports}
 * @param sharesHost whether other nodes are expected on the same address, so that defaults would
 *     collide
 */
public record PortChoice(InetAddress bind, List<String> configured, boolean sharesHost) {
    /** Returns at least one address. Their number does not depend on the default port. */
    List<InetSocketAddress> addresses(String protocol, int defaultPort) {
        String prefix = protocol + "@";
        List<InetSocketAddress> listed =
                configured.stream()
                        .filter(entry -> entry.startsWith(prefix))
                        .map(entry -> Integer.parseInt(entry.substring(prefix.length())))
                        .distinct()
                        .map(port -> new InetSocketAddress(bind, port))
                        .toList();
        return listed.isEmpty()
                ? List.of(new InetSocketAddress(bind, sharesHost ? 0 : defaultPort))
                : listed;
    }
}
