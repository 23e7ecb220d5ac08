package io.waystation.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;

import org.junit.jupiter.api.Test;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;

/** Tests the parsing and validation of {@code cluster.nodes}. */
class ClusterNodesTest {
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");

    @Test
    void parsesNodesAndSelectsInitiator() {
        ClusterNodes nodes = ClusterNodes.parse(N1, null, "n2@[::1]:7002", "n1@localhost:7001");
        assertEquals(Set.of(N1, N2), nodes.all());
        assertEquals(InetSocketAddress.createUnresolved("::1", 7002), nodes.address(N2));
        assertTrue(nodes.isInitiatorFor(N2));
        assertFalse(nodes.isInitiatorFor(N1));
        nodes.checkLoopback("127.0.0.1");
    }

    @Test
    void rejectsInvalidEntries() {
        for (String[] entries :
                List.of(
                        new String[] {"n2@127.0.0.1:7002"},
                        new String[] {"n1@127.0.0.1:7001", "n1@127.0.0.1:7002"},
                        new String[] {"n1@127.0.0.1:port"},
                        new String[] {"n1"})) {
            assertThrows(WaystationException.class, () -> ClusterNodes.parse(N1, null, entries));
        }
    }

    @Test
    void requiresSecretForNonLoopbackAddresses() {
        String[] far = {"n1@127.0.0.1:7001", "n2@192.0.2.1:7002"};
        InetSocketAddress here = InetSocketAddress.createUnresolved("127.0.0.1", 0);
        WaystationException refused =
                assertThrows(
                        WaystationException.class, () -> TcpTransport.start(N1, far, here, ""));
        assertTrue(String.valueOf(refused.getMessage()).contains("cluster.secret"));
        ClusterNodes near = ClusterNodes.parse(N1, null, "n1@127.0.0.1:7001");
        assertThrows(WaystationException.class, () -> near.checkLoopback("0.0.0.0"));
    }
}
