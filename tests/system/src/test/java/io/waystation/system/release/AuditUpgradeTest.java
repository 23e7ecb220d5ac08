package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.system.server.ServerKind;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

import java.util.List;
import java.util.Map;

/** Tests that nodes copy the audit records that were written while they ran different releases. */
@DisabledIfSystemProperty(named = "server", matches = "rocketmq")
@Tag("full")
@Tag("upgrade")
final class AuditUpgradeTest {
    @Test
    void theLogsCatchUpOnceTwoNodesRunOneRelease() throws Exception {
        try (Deployment nodes =
                        new Deployment(
                                Released.LATEST.installed(),
                                "sync",
                                1,
                                ServerKind.WAYSTATION.newDirectory());
                ConsoleApi first = nodes.api();
                ConsoleApi last =
                        new ConsoleApi(nodes.directory().resolve(nodes.nodes().getLast()))) {
            nodes.start();
            first.createUsers();
            nodes.install(nodes.nodes().getLast(), Release.CURRENT);
            addUser(first, "of-the-old-node");
            addUser(last, "of-the-new-node");

            nodes.install(Deployment.FIRST, Release.CURRENT);

            awaitRecord(first, "of-the-new-node");
            awaitRecord(last, "of-the-old-node");
            for (String node : nodes.nodes()) {
                assertEquals(
                        List.of(),
                        nodes.log(node).stream()
                                .filter(line ->
                                        line.contains("AuditExchange")
                                                || line.contains("call audit."))
                                .toList());
            }
        }
    }

    private static void addUser(ConsoleApi api, String name) throws Exception {
        api.signIn();
        api.post("/client-users", Map.of("accessKey", name, "secretKey", ConsoleApi.SECRET));
    }

    private static void awaitRecord(ConsoleApi api, String target) {
        api.signIn();
        Deployment.eventually()
                .until(
                        () -> api.get("/audit?words=ADD_CLIENT_USER").findValuesAsText("target"),
                        targets -> targets.contains(target));
    }
}
