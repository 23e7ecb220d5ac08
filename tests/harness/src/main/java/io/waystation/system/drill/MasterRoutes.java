package io.waystation.system.drill;

import io.waystation.client.Admin;
import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
import io.waystation.spi.status.BrokerStatus;

import org.awaitility.Awaitility;

import java.time.Duration;
import java.util.Set;
import java.util.function.Function;

/**
 * Waits until name servers route to the current masters. Routes lag behind a start or an election,
 * so this is the precondition of creating a topic and of a first send.
 */
public final class MasterRoutes {
    private MasterRoutes() {}

    /** Waits for each of the name servers, which require neither TLS nor credentials. */
    public static void await(String nameServers, int groups) {
        await(nameServers, ClientOptions::of, groups);
    }

    /** Waits for each of the name servers, with the client options for its address. */
    public static void await(
            String nameServers, Function<String, ClientOptions> options, int groups) {
        for (String nameServer : nameServers.split(";", -1)) {
            try (Waystation client = Waystation.connect(options.apply(nameServer))) {
                await(client, groups);
            }
        }
    }

    /** Waits until the client finds at least this many masters, and each confirms its role. */
    public static void await(Waystation client, int groups) {
        Awaitility.await("routes to the masters of " + groups + " groups")
                .atMost(ThreeNodes.LIMIT)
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
        return BrokerStatus.decode(admin.brokerRuntime(address)).role().equals("master");
    }
}
