package io.waystation.launcher.node;

import io.waystation.launcher.config.Settings;
import io.waystation.launcher.home.Role;
import io.waystation.launcher.home.StartException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.security.Security;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Copes with DNS records that appear late or change, as those of containers do. Stateless. */
public final class HostNames {
    private static final Logger LOG = LoggerFactory.getLogger(HostNames.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final int POLLS_PER_WARNING = 60;

    /** How long changed settings may wait for a name before they are rolled back. */
    private static final Duration TRIAL_TIMEOUT = Duration.ofSeconds(15);

    private HostNames() {}

    /**
     * Shortens the JVM's DNS cache, unless the operator has configured it. Call it before the first
     * lookup.
     */
    public static void shortenCache() {
        if (Security.getProperty("networkaddress.cache.ttl") == null
                && System.getProperty("sun.net.inetaddr.ttl") == null) {
            Security.setProperty("networkaddress.cache.ttl", "2");
            Security.setProperty("networkaddress.cache.negative.ttl", "1");
            // A failing DNS server is bridged for as long as the JVM's default cache would.
            Security.setProperty("networkaddress.cache.stale.ttl", "30");
        }
    }

    /** Returns whether a name resolves to an address of this machine. Blocks for the lookup. */
    public static boolean isLocal(String host) {
        try {
            InetAddress address = InetAddress.getByName(host);
            return address.isLoopbackAddress()
                    || NetworkInterface.getByInetAddress(address) != null;
        } catch (IOException unknown) {
            return false;
        }
    }

    /**
     * Blocks until the names that the node needs for its start resolve.
     *
     * @param isTrial whether a failed start returns to the previous settings
     * @param problem receives the text for {@code waystation status}, and finally an empty one
     * @throws StartException if a trial times out
     */
    static void await(Settings settings, boolean isTrial, Consumer<String> problem)
            throws InterruptedException {
        long startNs = System.nanoTime();
        for (String key : neededKeys(settings)) {
            String host = settings.text(key);
            String cause = key + "=" + host + " cannot be resolved";
            for (int polls = 0; new InetSocketAddress(host, 0).isUnresolved(); polls++) {
                if (isTrial && System.nanoTime() - startNs > TRIAL_TIMEOUT.toNanos()) {
                    throw new StartException(settings.source(key) + ": " + cause);
                }
                if (polls % POLLS_PER_WARNING == 0) {
                    problem.accept(cause + "; waiting for its DNS record");
                    LOG.warn("{}: {}; waiting for its DNS record", settings.source(key), cause);
                }
                Thread.sleep(POLL_INTERVAL);
            }
        }
        problem.accept("");
    }

    private static List<String> neededKeys(Settings settings) {
        List<String> keys = new ArrayList<>(List.of("bind.address"));
        boolean exchangesRoutes =
                Stream.of((String[]) settings.value("nameserver.list"))
                        .anyMatch(server -> server.startsWith(settings.advertisedAddress() + ":"));
        if (exchangesRoutes || settings.roles().contains(Role.BROKER)) {
            keys.add("advertised.address");
        }
        if (settings.roles().contains(Role.CONSOLE)) {
            keys.add("console.address");
        }
        keys.removeIf(key -> settings.text(key).isEmpty());
        return keys;
    }
}
