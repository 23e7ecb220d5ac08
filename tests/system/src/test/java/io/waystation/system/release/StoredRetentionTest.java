package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.client.Waystation;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.ServerKind;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Tests that an upgrade deletes no message that the earlier release's limits have kept. */
@Tag("full")
@Tag("upgrade")
@DisabledIfSystemProperty(named = "server", matches = "rocketmq")
final class StoredRetentionTest {
    private static final String HOURS = "broker.retention.hours";
    private static final String LONGEST = "87600";
    private static final String TOPIC = "Orders";

    /** In {@link Released#THIRD} the master's own file decides, and only one keeps the backlog. */
    @Test
    void nodesWhoseFilesDisagreeKeepTheLongestRetention() throws Exception {
        Fixture fixture = new Fixture(Released.THIRD, "sync");
        try (Deployment nodes =
                fixture.deploy(Release.CURRENT, ServerKind.WAYSTATION.newDirectory())) {
            int stored = fixture.unpack(nodes.directory()).data().messages().size();
            replaceHours(nodes, "n1", HOURS + " = 24");
            replaceHours(nodes, "n2", "");
            replaceHours(nodes, "n3", HOURS + " = " + LONGEST);
            nodes.reopen();
            nodes.start();
            resumeRetention(nodes);
            assertEquals(stored, storedAfterRetention(nodes));

            nodes.finalizeUpgrade(Deployment.FIRST);
            for (String node : nodes.nodes()) {
                nodes.makeMaster(Deployment.GROUP, node);
                assertEquals(stored, storedAfterRetention(nodes), node);
                Deployment.eventually()
                        .untilAsserted(() -> assertEquals(Set.of(LONGEST), hoursAt(nodes, node)));
            }
            assertAnAgeDeletesTheBacklog(nodes);
        }
    }

    /** Release 1.2.0 has stored its default of 72 hours, and applies it to all messages. */
    @Test
    void aClusterWithTheFormerDefaultKeepsUnreadMessages() throws Exception {
        Path directory = ServerKind.WAYSTATION.newDirectory();
        try (Deployment nodes = new Deployment(Released.SIXTH.installed(), "sync", 1, directory)) {
            for (String node : nodes.nodes()) {
                replaceHours(nodes, node, "");
            }
            nodes.start();
            try (Waystation client = nodes.connect()) {
                SampleTopic.create(client, TOPIC).send(List.of("unread"));
            }
            for (String node : nodes.nodes()) {
                nodes.install(node, Release.CURRENT);
            }

            nodes.cluster().stop();
            nodes.startWithClockOffset(Duration.ofDays(4));
            resumeRetention(nodes);
            assertEquals(1, storedAfterRetention(nodes));
            assertAnAgeDeletesTheBacklog(nodes);
        }
    }

    private static void replaceHours(Deployment nodes, String node, String line)
            throws IOException {
        Path settings = nodes.cluster().home(node).resolve("etc/waystation.properties");
        Files.writeString(settings, Files.readString(settings).replaceAll(HOURS + ".*", line));
    }

    private static Set<String> hoursAt(Deployment nodes, String node) throws Exception {
        String json = nodes.runAt(node, "settings", "show", HOURS, "--json");
        return Set.copyOf(TestCluster.JSON.readTree(json).findValuesAsText("effective"));
    }

    /** A long downtime pauses retention. */
    private static void resumeRetention(Deployment nodes) throws Exception {
        nodes.awaitWritable();
        nodes.run("retention", "resume", Deployment.GROUP, "--yes");
    }

    /** Shows that only the limits have kept the backlog. */
    private static void assertAnAgeDeletesTheBacklog(Deployment nodes) throws Exception {
        nodes.run("config", "set", "group.g1.retentionHours=72", "--yes");
        Deployment.eventually().until(() -> storedAfterRetention(nodes) == 0);
    }

    private static int storedAfterRetention(Deployment nodes) {
        nodes.applyRetention();
        try (Waystation client = nodes.connect()) {
            return new SampleTopic(client, TOPIC).messages().size();
        }
    }
}
