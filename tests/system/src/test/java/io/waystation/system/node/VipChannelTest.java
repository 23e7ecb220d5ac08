package io.waystation.system.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.system.server.MessageServer;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.ServerSettings;
import io.waystation.system.wire.RawConnection;
import io.waystation.wire.RequestCode;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.util.Map;

/**
 * Tests a broker group's VIP port. The test needs a restart, so it also checks that the name
 * server's key-value configuration survives one.
 */
final class VipChannelTest {
    @Test
    void servesTheVipPortUnlessItIsOccupied() throws IOException {
        try (MessageServer server =
                ServerKind.WAYSTATION.create(ServerSettings.defaults().withoutConsole())) {
            int vipPort = URI.create("//" + server.brokerAddress()).getPort() - 2;
            Map<String, String> entry = Map.of("namespace", "n", "key", "k", "value", "v");
            try (var _ = new ServerSocket(vipPort, 1, InetAddress.getLoopbackAddress())) {
                server.start();
                assertSucceeds(
                        server.brokerAddress(), RequestCode.GET_BROKER_RUNTIME_INFO, Map.of());
                assertSucceeds(server.nameServer(), RequestCode.PUT_KV_CONFIG, entry);
            }

            server.killAndRestart();
            assertSucceeds("127.0.0.1:" + vipPort, RequestCode.GET_BROKER_RUNTIME_INFO, Map.of());
            assertSucceeds(server.nameServer(), RequestCode.GET_KV_CONFIG, entry);
        }
    }

    private static void assertSucceeds(String address, int code, Map<String, String> fields) {
        try (RawConnection connection = RawConnection.open(address)) {
            assertEquals(0, connection.call(code, fields, "").code());
        }
    }
}
