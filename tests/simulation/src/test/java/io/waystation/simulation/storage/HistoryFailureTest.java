package io.waystation.simulation.storage;

import io.waystation.management.monitoring.prometheus.Monitoring;
import io.waystation.management.service.Management;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedNode;

import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.Map;

/** The figures of a node that cannot write the history of its charts, as on a full disk. */
@Tag("full")
@Tag("simulation")
final class HistoryFailureTest {
    @Test
    void storageFiguresStillFollowTheTopics(@TempDir Path directory) throws Exception {
        try (EmbeddedCluster cluster =
                new EmbeddedCluster(directory, EmbeddedCluster.Shape.STANDALONE, 1, Map.of())) {
            EmbeddedNode node = cluster.nodes.getFirst();
            Monitoring monitoring = node.service(Management.class).orElseThrow().monitoring();
            refuseHistoryWrites(node);

            cluster.send("first");
            cluster.await(
                    "the topic's storage",
                    () -> monitoring.scrape().contains("kind=\"topic\",name=\"orders\""));
        }
    }

    /** Joins the database that the node has open in this JVM. */
    private static void refuseHistoryWrites(EmbeddedNode node) throws Exception {
        JdbcDataSource history = new JdbcDataSource();
        history.setUser("sa");
        history.setURL(
                "jdbc:h2:retry:" + node.data().resolve("management/history").toAbsolutePath());
        try (Connection connection = history.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("alter table measured_fine add check (at_ms < 0) nocheck");
        }
    }
}
