package io.waystation.management.messaging.onboarding;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.management.cluster.plugin.NodePort;
import io.waystation.management.messaging.onboarding.ClientAddress.Client;
import io.waystation.management.messaging.onboarding.ClientAddress.Problem;
import io.waystation.management.messaging.onboarding.ClientAddress.State;
import io.waystation.management.messaging.onboarding.ClientAddresses.Networks;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;

final class ClientEndpointsTest {
    private static final Map<String, String> NODES =
            Map.of("n1", "mq1:7000", "n2", "mq10:7000", "broker", "mq3:7000");
    private static final List<String> SERVERS = List.of("mq1:9876", "mq10:9876");
    private static final NodePort FIRST = port("n1", "openwire", 61616);

    private static NodePort port(String node, String protocol, int port) {
        return new NodePort(node, protocol, NodePort.State.LISTENING, "0.0.0.0:" + port, 0);
    }

    private static ClientAddress openWire(boolean isInstalled, NodePort... ports) {
        ClientEndpoints endpoints = new ClientEndpoints(SERVERS, NODES, List.of(ports), false);
        return ClientAddresses.describe(
                Client.OPENWIRE, new Networks(endpoints, endpoints), isInstalled);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ' ',
            textBlock =
                    """
                    ROCKETMQ mq1:9876;mq10:9876 mq1:9876;mq10:9876
                    GRPC mq1:1 mq1:1
                    JMS waystation://mq1:9876,mq10:9876 waystation://mq1:9876,mq10:9876?tls=true
                    OPENWIRE failover:(tcp://mq1:1,tcp://mq10:2) failover:(ssl://mq1:1,ssl://mq10:2)
                    AMQP failover:(amqp://mq1:1,amqp://mq10:2) failover:(amqps://mq1:1,amqps://mq10:2)
                    STOMP mq1:1,mq10:2 mq1:1,mq10:2
                    STOMP_WS ws://mq1:1,ws://mq10:2 wss://mq1:1,wss://mq10:2
                    HTTP http://mq1:1,http://mq10:2 https://mq1:1,https://mq10:2
                    """)
    void eachClientHasItsSyntaxAndEachHostItsPort(Client client, String plain, String secure) {
        List<NodePort> ports =
                List.of(port("n1", client.protocol, 1), port("n2", client.protocol, 2));

        assertEquals(plain, new ClientEndpoints(SERVERS, NODES, ports, false).addressOf(client));
        assertEquals(secure, new ClientEndpoints(SERVERS, NODES, ports, true).addressOf(client));
    }

    @Test
    void aLoadBalancerHasThePortsOfAllNodes() {
        List<NodePort> ports = List.of(FIRST, port("n2", "openwire", 61617));

        assertEquals(
                List.of("mq:61616", "mq:61617"),
                new ClientEndpoints(List.of("mq:9876"), NODES, ports, false).of(Client.OPENWIRE));
    }

    @Test
    void aNodeThatDoesNotListenIsNamedInsteadOfListed() {
        Map<NodePort, Problem> cases =
                Map.of(
                        new NodePort("n2", "openwire", NodePort.State.FAILED, "0.0.0.0:61616", 0),
                        new Problem("n2", NodePort.State.FAILED, "0.0.0.0:61616"),
                        port("n2", "grpc", 8081),
                        new Problem("n2", NodePort.State.NONE, ""),
                        new NodePort("n2", "", NodePort.State.UNKNOWN, "", -1),
                        new Problem("n2", NodePort.State.UNKNOWN, ""));
        cases.forEach((second, problem) -> {
            assertEquals(
                    new ClientAddress(
                            Client.OPENWIRE,
                            State.PARTIAL,
                            "failover:(tcp://mq1:61616)",
                            "",
                            false,
                            List.of(problem)),
                    openWire(true, FIRST, second));
            assertEquals(State.UNAVAILABLE, openWire(true, second).state());
        });
    }

    @Test
    void onlyNameServersAndInstalledPluginsAreExpectedToListen() {
        assertEquals(
                State.READY,
                openWire(true, FIRST, new NodePort("broker", "", NodePort.State.UNKNOWN, "", -1))
                        .state());
        assertEquals(
                new ClientAddress(Client.OPENWIRE, State.NOT_INSTALLED, "", "", false, List.of()),
                openWire(false, port("n1", "grpc", 8081)));
    }
}
