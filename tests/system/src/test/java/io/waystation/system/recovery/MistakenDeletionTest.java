package io.waystation.system.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.ClientTest;
import io.waystation.system.DedicatedServer;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.PullConsumer;
import io.waystation.system.client.QueueRef;
import io.waystation.system.client.RocketClient;
import io.waystation.system.drill.Runbook;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.MessageServer;
import io.waystation.system.server.ServerSettings;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the runbook's remedy for a topic and a consumer group that {@code mqadmin} has deleted. */
@Tag("full")
@Tag("recovery")
final class MistakenDeletionTest extends ClientTest {

    private final DedicatedServer server = new DedicatedServer(ServerSettings.defaults());

    @Override
    protected MessageServer server() {
        return server.get();
    }

    @AfterEach
    void stop() {
        closeClients();
        server.close();
    }

    @Test
    void messagesAndOffsetsReturnAfterAKill() {
        RocketClient client = connect(ClientVersion.V5_5_0);
        QueueRef queue = emptyQueue(client);
        fill(client, queue, "tag", 5);
        PullConsumer before = client.pullConsumer(group);
        before.commit(queue, 2);
        await().until(() -> before.committed(queue) == 2);
        closeClients();
        RocketClient tool = connect(ClientVersion.V5_5_0);
        mqadmin(tool, "deleteSubGroup", "-c", "DefaultCluster", "-g", group, "-r", "true");
        mqadmin(tool, "deleteTopic", "-c", "DefaultCluster", "-t", topic);
        killServer();
        await().until(() ->
                CommandLine.runOnNode(server().directory(), "undelete", "topic").code() == 0);

        undelete("topic", topic);
        undelete("group", group);

        PullConsumer after = connect(ClientVersion.V5_5_0).pullConsumer(group);
        assertEquals(5, after.maxOffset(queue));
        assertEquals(2, after.committed(queue));
    }

    private void undelete(String kind, String name) {
        CommandLine.Outcome outcome =
                CommandLine.runOnNode(
                        server().directory(), Runbook.command("deleted by mistake", kind, name));
        assertTrue(outcome.out().contains("RESTORED"), outcome::toString);
    }
}
