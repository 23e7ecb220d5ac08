package io.waystation.system.release;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Records the exit codes of successful, failing and invalid commands on a standalone node. */
final class ExitCodes {

    static final Path GOLDEN = Released.LATEST.recorded().resolve("exit-codes.txt");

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
                    "config set group.g1.minInSync=0",
                    "cluster status",
                    "cluster finalize-upgrade",
                    "cluster finalize-upgrade --ignore-node n9",
                    "jms list",
                    "jms browse MISSING",
                    "tls status",
                    "retention show missing",
                    "backup create --group missing --to missing",
                    "backup node-settings missing",
                    "secrets status",
                    "jms put-policy >.A deliveriesMax=1",
                    "settings set broker.retention.hours=7d --dry-run",
                    "settings set no.such=1",
                    "node reset --yes",
                    "retention list",
                    "retention set Codes --age 0",
                    "retention purge Codes",
                    "storage list",
                    "undelete topic",
                    "undelete topic Missing",
                    "operation list",
                    "operation wait missing",
                    "alarm list",
                    "role list",
                    "secrets rotate-cluster-secret",
                    "topic duplicate-window Codes 600",
                    "topic duplicate-window Codes 28801",
                    "topic duplicate-window Missing 600",
                    "retention limits Codes",
                    "retention removals Codes",
                    "retention scheduled Codes",
                    "cluster load-balancer",
                    "topic create PriorityCodes --queues 3 --priority",
                    "topic delete PriorityCodes --dry-run",
                    "topic delete Missing --dry-run",
                    "rate-limit list");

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

    /**
     * Runs a fixed list of {@code waystation} commands and returns one line for each, with its exit
     * code.
     *
     * @param release the installation that executes the commands
     */
    static List<String> describe(Release release, Deployment nodes)
            throws IOException, InterruptedException {
        List<String> lines = new ArrayList<>();
        for (String command : RUNNING) {
            lines.add(
                    release.exitCode(
                                    nodes.directory().resolve(Deployment.FIRST),
                                    command.split(" ", -1))
                            + " running: "
                            + command);
        }
        for (String command : STOPPED) {
            lines.add(
                    release.exitCode(nodes.directory().resolve("stopped"), command.split(" ", -1))
                            + " stopped: "
                            + command);
        }
        return lines;
    }
}
