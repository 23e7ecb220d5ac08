package io.waystation.system.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.system.drill.KillDrill.Report;
import io.waystation.system.server.MessageServer;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.ServerSettings;
import io.waystation.system.wire.RawConnection;

import org.junit.jupiter.api.Test;

import java.io.UncheckedIOException;
import java.util.List;

/**
 * Stops a node with SIGTERM while clients send and receive. The harness checks the node's exit
 * code.
 */
final class StopUnderLoadTest {
    private static final int ACKNOWLEDGED = 1000;

    @Test
    void keepsAcknowledgedMessagesAndClosesItsPorts() {
        try (MessageServer server = ServerKind.chosen().create(ServerSettings.defaults())) {
            server.start();
            KillDrill drill = new KillDrill(server, 3, () -> assertPortsAreClosed(server));
            Report report =
                    drill.during(() -> {
                        drill.awaitAcknowledged(ACKNOWLEDGED);
                        drill.stopAndRestart();
                        drill.awaitAcknowledged(ACKNOWLEDGED);
                    });
            assertEquals(List.of(), report.violations(), server::logTail);
        }
    }

    private static void assertPortsAreClosed(MessageServer server) {
        for (String address : List.of(server.nameServer(), server.brokerAddress())) {
            assertThrows(UncheckedIOException.class, () -> RawConnection.open(address));
        }
    }
}
