package io.waystation.system.release;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The exit codes of commands that succeed, fail and are misused, on a standalone node. */
final class ExitCodes {

    static final Path GOLDEN = Release.RECORDED.resolve("exit-codes.txt");

    private static final List<String> RUNNING =
            List.of(
                    "status",
                    "start",
                    "topic create Codes --timeout 60",
                    "topic create Codes --queues 0",
                    "topic delete Missing",
                    "group show Missing",
                    "group reset Missing Codes --to never",
                    "node list",
                    "broker-group show missing",
                    "client-user list",
                    "config set group.g1.minInSync=0");

    private static final List<String> STOPPED =
            List.of(
                    "version",
                    "--help",
                    "missing",
                    "topic",
                    "status",
                    "stop",
                    "setup-code",
                    "run -D no.such=1",
                    "node list",
                    "node list --user alone",
                    "quarantine remove 1",
                    "backup verify missing");

    private ExitCodes() {}

    /** Runs each command and returns one line for it. */
    static List<String> describe(Release release, Deployment nodes)
            throws IOException, InterruptedException {
        List<String> lines = new ArrayList<>();
        for (String command : RUNNING) {
            lines.add(
                    release.exitCode(
                                    nodes.folder().resolve(Deployment.FIRST),
                                    command.split(" ", -1))
                            + " running: "
                            + command);
        }
        for (String command : STOPPED) {
            lines.add(
                    release.exitCode(nodes.folder().resolve("stopped"), command.split(" ", -1))
                            + " stopped: "
                            + command);
        }
        return lines;
    }
}
