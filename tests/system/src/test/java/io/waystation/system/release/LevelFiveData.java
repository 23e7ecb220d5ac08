package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import java.util.List;
import java.util.Map;

/**
 * What feature level 5 added to any installation: {@link DuplicateData}, the record of the purge in
 * {@link SparseData}, the plugin for HTTP, and the plugins and the audit log in a backup.
 */
record LevelFiveData(Deployment nodes) {

    /** The request for the audit record of {@link LimitedRoleData}, which precedes any backup. */
    static final String AUDIT = "/audit?words=PUT_ROLE";

    static final String REMOVALS = "/topics/Purged/removals";

    void write(ConsoleApi api) throws Exception {
        new DuplicateData(nodes, "").write(api);
        api.put("/optional-plugins/protocol-http", Map.of());
        nodes.awaitProtocolPorts(api, "http");
    }

    void verify(ConsoleApi api) throws Exception {
        new DuplicateData(nodes, "").verify(api);
        JsonNode removals = api.get(REMOVALS).required("removals");
        assertEquals(List.of("OPERATOR"), removals.findValuesAsText("cause"));
        assertEquals(SparseData.PURGED_MESSAGES, removals.get(0).required("messages").asInt());
        // With two sites, only the first one has the plugin.
        try (ConsoleApi first = nodes.api()) {
            first.signIn();
            nodes.awaitProtocolPorts(first, "http");
        }
    }

    /**
     * Checks that a restore has brought back the audit log.
     *
     * @param recorded the response to {@link #AUDIT} from the release that wrote the backup
     */
    static void verifyRestoredAuditLog(ConsoleApi api, JsonNode recorded) {
        assertEquals(1, recorded.size(), recorded::toString);
        Deployment.eventually()
                .until(() -> api.get(AUDIT), actual -> Fixture.contains(actual, recorded));
        assertTrue(api.get("/audit/verify").required("intact").asBoolean());
    }
}
