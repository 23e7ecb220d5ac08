package io.waystation.simulation.restore;

import static io.waystation.simulation.site.SiteNodes.assertRefused;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.internal.transport.NodeTransport;
import io.waystation.simulation.embedded.ApiPort;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedCluster.Shape;
import io.waystation.simulation.embedded.EmbeddedNode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** Tests which join tokens admit a node. */
@Tag("full")
@Tag("simulation")
@Execution(ExecutionMode.CONCURRENT)
final class JoinTokensTest {
    private static final String REFUSED = "has expired, was revoked";

    @Test
    void aTokenAdmitsUntilItExpiresIsRevokedOrTheSecretIsRotated(@TempDir Path directory)
            throws Exception {
        try (EmbeddedCluster cluster =
                new EmbeddedCluster(directory, Shape.JOINED, 1, Map.of("tls.mode", "permissive"))) {
            EmbeddedNode member = cluster.nodes.getFirst();
            EmbeddedNode fresh = cluster.addStandalone(Map.of("broker.group", "own"));
            String secret = secretOf(member);
            assertRefused("1 to 43200", () -> create(member, 0));
            String revoked = create(member, 60);
            member.api()
                    .delete(
                            "/join-tokens/"
                                    + member.api().get("/join-tokens").at("/0/id").asText());
            assertRefused(REFUSED, () -> join(fresh, revoked));

            String brief = create(member, 1);
            String lasting = create(member, 60);
            assertFalse(decode(lasting).contains(secret));
            String altered =
                    Base64.getUrlEncoder()
                            .encodeToString(
                                    decode(lasting)
                                            .replace("\"key\":\"", "\"key\":\"x")
                                            .getBytes(UTF_8));
            assertRefused(REFUSED, () -> join(fresh, altered));
            member.stop();
            assertRefused("could check", () -> join(fresh, lasting));
            member.setClockOffset(Duration.ofMinutes(2));
            cluster.start(0);
            cluster.send("restarted");
            assertRefused(REFUSED, () -> join(fresh, brief));

            try (ApiPort _ = new ApiPort(member)) {
                assertRefused(
                        "belongs to another cluster",
                        () ->
                                member.execute(
                                        "join-token",
                                        "redeem",
                                        Base64.getUrlEncoder()
                                                .encodeToString(
                                                        decode(lasting)
                                                                .replace(
                                                                        "\"cluster\":\"",
                                                                        "\"cluster\":\"x")
                                                                .getBytes(UTF_8))));
                member.execute("secrets", "rotate-cluster-secret");
                assertFalse(
                        decode(member.execute("node", "join-token").strip())
                                .contains(secretOf(member)));
            }
            assertRefused(REFUSED, () -> join(fresh, lasting));

            assertEquals("***", join(fresh, create(member, 60)).path("cluster.secret").asText());
            fresh.stop();
            cluster.start(1);
            cluster.await(
                    "the new node", () -> member.api().get("/topology").path("nodes").size() == 2);
            assertEquals(
                    List.of("", fresh.id().value()),
                    member.api().get("/join-tokens").findValuesAsText("lastUsedBy"));
        }
    }

    private static String create(EmbeddedNode member, int minutes) {
        return member.api()
                .post("/join-tokens", Map.of("minutes", minutes))
                .path("joinToken")
                .asText();
    }

    private static JsonNode join(EmbeddedNode node, String token) {
        return node.api().post("/node-setup", Map.of("invitation", token));
    }

    private static String decode(String token) {
        return new String(Base64.getUrlDecoder().decode(token), UTF_8);
    }

    private static String secretOf(EmbeddedNode node) {
        return node.service(NodeTransport.class).orElseThrow().acceptedSecrets().getFirst();
    }
}
