package io.waystation.system.drill;

import io.waystation.client.Admin;
import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
import io.waystation.internal.call.PreviousRelease;

import org.awaitility.Awaitility;

import java.time.Duration;
import java.util.Set;
import java.util.function.Function;

/**
 * Waits until name servers return routes to the current masters. Routes are updated some time after
 * a start or an election, so tests must wait for them before they create a topic or send a first
 * message.
 */
public final class MasterRoutes {
    private MasterRoutes() {}

    /**
     * Waits until each name server routes to the masters of {@code groups} broker groups. Connects
     * without TLS or credentials.
     */
    public static void await(String nameServers, int groups) {
        await(nameServers, ClientOptions::of, groups);
    }

    /**
     * Waits until each name server routes to the masters of {@code groups} broker groups.
     *
     * @param options returns the client options for a name server's address
     */
    public static void await(
            String nameServers, Function<String, ClientOptions> options, int groups) {
        for (String nameServer : nameServers.split(";", -1)) {
            try (Waystation client = Waystation.connect(options.apply(nameServer))) {
                await(client, groups);
            }
        }
    }

    /**
     * Waits until the client has routes to the masters of at least {@code groups} broker groups,
     * and each of those brokers confirms that it is the master.
     */
    public static void await(Waystation client, int groups) {
        Awaitility.await("routes to the masters of " + groups + " groups")
                .atMost(TestCluster.LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(250))
                .ignoreExceptionsInstanceOf(WaystationException.class)
                .until(() -> areCurrent(client.admin(), groups));
    }

    private static boolean areCurrent(Admin admin, int groups) {
        Set<String> masters = admin.cluster().masters();
        return masters.size() >= groups
                && masters.stream().allMatch(address -> isMaster(admin, address));
    }

    private static boolean isMaster(Admin admin, String address) {
        return PreviousRelease.status(admin.brokerRuntime(address)).role().equals("master");
    }
}
