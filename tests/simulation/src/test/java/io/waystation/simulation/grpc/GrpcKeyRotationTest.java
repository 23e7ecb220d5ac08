package io.waystation.simulation.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.simulation.embedded.NodeApi;
import io.waystation.simulation.gateway.Gateways;

import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

/** Rotates a secret key while RocketMQ's gRPC clients for Java are connected. */
@Tag("full")
@Tag("grpc")
final class GrpcKeyRotationTest {
    private static final String USER = "/client-users/" + GrpcNode.USER;

    private static void send(Producer producer) throws ClientException {
        producer.send(JavaClients.message("orders", "body").build());
    }

    private static List<String> connections(NodeApi admin) {
        return admin.get("/connections", Map.of("filter", "grpc plaintext")).findValuesAsText("id");
    }

    @Test
    void clientsKeepSendingUntilTheirKeyIsRetired(@TempDir Path directory) throws Exception {
        AtomicReference<String> secret = new AtomicReference<>(GrpcNode.SECRET);
        try (Gateways node = GrpcNode.start(directory, true);
                JavaClients forgotten =
                        new JavaClients("127.0.0.1:" + node.port(0), false, GrpcNode.SECRET);
                JavaClients updated =
                        new JavaClients("127.0.0.1:" + node.port(0), false, secret::get)) {
            node.createTopic("orders", 1);
            Producer staying = forgotten.producer("orders");
            Producer switching = updated.producer("orders");
            send(staying);
            send(switching);
            NodeApi admin = node.administrator();

            secret.set(admin.post(USER + "/rotate-key", Map.of()).path("secretKey").asText());
            send(staying);
            send(switching);
            assertEquals(
                    List.of("127.0.0.1"),
                    admin.get(USER + "/previous-key").findValuesAsText("address"));

            List<String> before = connections(admin);
            admin.delete(USER + "/previous-key");
            send(switching);
            // The node also closes the old key's connection, which may interrupt this send.
            assertThrows(Exception.class, () -> send(staying));
            node.await("the disconnect", () -> !connections(admin).containsAll(before));
            send(switching);
            assertThrows(ClientException.class, () -> send(staying));
        }
    }
}
