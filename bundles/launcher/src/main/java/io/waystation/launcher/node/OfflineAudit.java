package io.waystation.launcher.node;

import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.launcher.home.Home;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.Map;

/**
 * Writes audit records for commands that run on a stopped node. The caller must hold the node's
 * lock.
 */
final class OfflineAudit {
    /**
     * The name of the file in the data directory that holds pending audit records. The node moves
     * them to its audit log after the next start.
     */
    static final String SPOOL = "client-audit.jsonl";

    private OfflineAudit() {}

    static void append(Home home, String action, String target, String details) throws IOException {
        Map<String, Object> entry =
                Map.of(
                        "atMs",
                        System.currentTimeMillis(),
                        "who",
                        "os:" + System.getProperty("user.name"),
                        "from",
                        "command line",
                        "action",
                        action,
                        "target",
                        target,
                        "before",
                        "",
                        "after",
                        details,
                        "result",
                        "done");
        Files.writeString(
                home.data().resolve(SPOOL),
                "\n" + new ObjectMapper().writeValueAsString(entry),
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND,
                StandardOpenOption.DSYNC);
    }
}
