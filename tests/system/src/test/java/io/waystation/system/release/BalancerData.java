package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.system.server.HaProxy;
import io.waystation.system.wire.RawConnection;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.BrokerData;
import io.waystation.wire.body.TopicRouteData;

import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * The published address of the broker group g1. The address is stored, so it is a fixed one on the
 * loopback interface. The nodes must have the {@link SampleData}, and no access control.
 */
record BalancerData(Deployment nodes) {
    private static final String HOST = "127.0.4.2";
    private static final String ADDRESS = HOST + ":19911";

    void write() throws Exception {
        nodes.awaitStable(Deployment.FIRST);
        nodes.run("config", "set", "group.g1.publishedAddress=" + ADDRESS);
    }

    /** Starts HAProxy as the nodes configure it, and checks that clients are routed through it. */
    void verify(ConsoleApi api) throws Exception {
        String file = api.get("/cluster/load-balancer?bind=" + HOST).required("haproxy").asText();
        try (HaProxy _ = HaProxy.generated(nodes.directory().resolve("haproxy"), file)) {
            for (String nameServer : nodes.cluster().nameServers().split(";", -1)) {
                Deployment.eventually().until(() -> master(nameServer), ADDRESS::equals);
            }
            try (RawConnection balancer = RawConnection.open(ADDRESS)) {
                RawConnection.Response response =
                        balancer.call(
                                RequestCode.GET_MAX_OFFSET,
                                Map.of("topic", "Orders", "queueId", "0"),
                                "");
                assertEquals(ResponseCode.SUCCESS, response.code(), response::toString);
            }
        }
    }

    /** Returns the address that a name server gives RocketMQ's clients for the master of g1. */
    private static String master(String nameServer) {
        try (RawConnection connection = RawConnection.open(nameServer)) {
            String route =
                    connection
                            .call(RequestCode.GET_ROUTEINFO_BY_TOPIC, Map.of("topic", "Orders"), "")
                            .body();
            BrokerData group =
                    TopicRouteData.decode(route.getBytes(StandardCharsets.UTF_8)).brokers().stream()
                            .filter(each -> each.brokerName().equals(Deployment.GROUP))
                            .findAny()
                            .orElseThrow();
            return group.addresses().getOrDefault(0L, "");
        }
    }
}
