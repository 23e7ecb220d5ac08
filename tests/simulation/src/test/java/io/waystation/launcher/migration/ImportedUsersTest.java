package io.waystation.launcher.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.apiclient.ApiClient;
import io.waystation.importer.ImportPlan;
import io.waystation.internal.access.ClientAccess;
import io.waystation.simulation.embedded.ApiPort;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedNode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Imports RocketMQ's users into a whole node. */
@Tag("full")
@Tag("cluster")
final class ImportedUsersTest {
    private static String account(int number) {
        return "- {accessKey: u%d, secretKey: 'p@ss #word%d', topicPerms: ['%s=PUB']}\n"
                .formatted(number, number, number == 1_100 ? "a b" : "orders");
    }

    @Test
    void createsUsersInBatchesAndNamesThoseThatFail(@TempDir Path directory) throws Exception {
        String accounts =
                IntStream.range(0, 1_200)
                        .mapToObj(ImportedUsersTest::account)
                        .collect(Collectors.joining("", "accounts:\n", ""));
        ImportPlan plan =
                RocketMqFiles.read(
                        List.of(Files.writeString(directory.resolve("plain_acl.yml"), accounts)));
        try (EmbeddedCluster cluster =
                new EmbeddedCluster(directory, EmbeddedCluster.Shape.STANDALONE, 1, Map.of())) {
            EmbeddedNode node = cluster.nodes.getFirst();
            try (ApiPort _ = new ApiPort(node);
                    ApiClient api =
                            ApiClient.of(
                                    Files.readString(node.data().resolve("api-url")),
                                    "admin",
                                    "password-of-admin",
                                    Duration.ofMinutes(1))) {
                new FileImport(plan).importUsers(api);
            }

            assertEquals(1, plan.report().failures());
            assertTrue(new FileImport(plan).report().text().contains("'a b' is neither"));
            assertEquals(1_199, cluster.admin().get("/client-users").size());
            ClientAccess access = node.service(ClientAccess.class).orElseThrow();
            assertEquals(
                    "p@ss #word7",
                    Objects.requireNonNull(access.rules().users().get("u7")).secretKey());
        }
    }
}
