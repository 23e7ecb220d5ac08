package io.waystation.management.messaging.onboarding;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.management.cluster.plugin.NodePort;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

final class ClientEndpointsTest {
    private static final Map<String, String> NODES = Map.of("n1", "mq1:7000", "n2", "mq10:7000");

    private static String openWire(String nameServers) {
        return ClientEndpoints.of(
                Application.Client.OPENWIRE,
                nameServers,
                NODES,
                () -> List.of(port("n1", 61616), port("n2", 61617)));
    }

    private static NodePort port(String node, int port) {
        return new NodePort(node, "openwire", NodePort.State.LISTENING, "0.0.0.0:" + port, 0);
    }

    @Test
    void eachHostHasItsOwnPort() {
        assertEquals("mq1:61616,mq10:61617", openWire("mq1:9876;mq10:9876"));
    }

    @Test
    void aLoadBalancerHasThePortsOfAllNodes() {
        assertEquals("mq:61616,mq:61617", openWire("mq:9876"));
    }
}
