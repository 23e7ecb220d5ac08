package io.waystation.management.lifecycle.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.util.List;

class RestartRunTest {
    /** The stored format. Later releases must read it unchanged. */
    private static final String STORED =
            """
            {"user":"admin","timeoutSeconds":300,"allowDowntime":false,\
            "nodes":[{"node":"n2","running":"1","installed":"1",\
            "startedMs":5,"routes":{},"progress":{"phase":"IDLE","message":"","timeMs":0},\
            "instance":"a","pendingSettings":["backup.keep"],"startProblem":"","refusal":"",\
            "pendingQuorum":{},"failedPlugins":[]}],\
            "stepMs":1000}\
            """;

    @Test
    void readsAndWritesTheStoredFormat() {
        RestartRun run = RestartRun.parse(STORED);
        assertEquals(List.of("backup.keep"), run.nodes().getFirst().pendingSettings());
        assertFalse(run.isExpired(601_000));
        assertTrue(run.isExpired(602_000));
        assertEquals(STORED, run.toJson());
    }
}
