package io.waystation.launcher.cli.node;

import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.LocalCluster;
import io.waystation.drill.cluster.ServedCluster;
import io.waystation.launcher.home.Installation;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;

/** The {@code waystation local-cluster serve} command, which {@code waystation-test} runs. */
@Command(
        name = "serve",
        description = {
            "Runs a temporary cluster for an application's tests.",
            "Prints READY with the addresses. Then it reads the lines 'create-topic NAME', 'reset',"
                    + " 'kill-master' and 'restart', and responds to each with OK or ERROR. At the"
                    + " end of its input it kills the nodes and deletes --dir, which must be new or"
                    + " empty."
        })
final class ServeCommand extends LocalClusterCommand.StartingCommand {

    @Option(
            names = "--nodes",
            paramLabel = "N",
            defaultValue = "1",
            description = "Number of nodes (${DEFAULT-VALUE}).")
    private int nodes;

    @Override
    LocalCluster open() {
        String[] files = directory().toFile().list();
        if (files != null && files.length > 0) {
            throw new IllegalArgumentException(directory() + " is not empty");
        }
        ClusterPlan plan =
                new ClusterPlan(nodes, 1, nodes == 1 ? ClusterPlan.SINGLE : "sync", Map.of());
        return LocalCluster.create(directory(), plan, Installation.find().script(), _ -> {});
    }

    @Override
    void run(LocalCluster cluster) {
        Path installation = Installation.find().script().resolveSibling("..").normalize();
        try (ServedCluster served = new ServedCluster(cluster, directory(), timeout())) {
            // The nodes are in sessions of their own, which a signal to this process does not
            // reach.
            Runtime.getRuntime().addShutdownHook(new Thread(served::close));
            respond("READY " + served.start(installation));
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                    .lines()
                    .forEach(line -> respond(execute(served, line.strip().split(" +", 2))));
        }
    }

    private static String execute(ServedCluster served, String[] words) {
        try {
            switch (words[0]) {
                case "create-topic" -> served.createTopic(words.length == 2 ? words[1] : "");
                case "reset" -> served.reset();
                case "restart" -> served.restartKilled();
                case "kill-master" -> {
                    return "OK " + served.killMaster();
                }
                default ->
                        throw new IllegalArgumentException(
                                "The requests are create-topic NAME, reset, kill-master and"
                                        + " restart");
            }
            return "OK " + words[0];
        } catch (RuntimeException e) {
            return "ERROR " + String.valueOf(e.getMessage()).replaceAll("\\R", " ");
        }
    }

    private void respond(String line) {
        out().println(line);
        out().flush();
    }
}
