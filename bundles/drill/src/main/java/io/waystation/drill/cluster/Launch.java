package io.waystation.drill.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Starts node processes, and sees when they are ready.
 *
 * @param program {@code bin/waystation} of an installed tree
 * @param entrance what the command line of a node, by its name, begins with
 */
record Launch(Path program, Function<String, List<String>> entrance) {

    /** A session of its own: Ctrl-C and the end of a terminal do not reach the node. */
    private static final Path SETSID = Path.of("/usr/bin/setsid");

    private static final int LINES_SHOWN_MAX = 20;

    NodeProcess start(ClusterNode node) {
        List<String> command = new ArrayList<>(entrance.apply(node.name()));
        if (Files.isExecutable(SETSID)) {
            command.add(SETSID.toString());
        }
        command.addAll(List.of(program.toString(), "run", "--home", node.home().toString()));
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectInput(Path.of("/dev/null").toFile())
                        .redirectOutput(node.output().toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        try {
            return NodeProcess.of(builder.start());
        } catch (IOException e) {
            throw new ClusterException("Node " + node.name() + " cannot be started: " + e, e);
        }
    }

    /**
     * Whether the node has said that it is.
     *
     * @throws ClusterException with the end of its output, when it has ended instead
     */
    static boolean isReady(ClusterNode node) {
        boolean ended = !node.isRunning();
        try (Stream<String> lines = Files.lines(node.output())) {
            List<String> said = lines.toList();
            if (ended) {
                throw new ClusterException(
                        "Node "
                                + node.name()
                                + " has exited:\n"
                                + String.join(
                                        "\n",
                                        said.subList(
                                                Math.max(0, said.size() - LINES_SHOWN_MAX),
                                                said.size())));
            }
            return said.stream().anyMatch(line -> line.startsWith("READY "));
        } catch (IOException e) {
            throw new ClusterException(node.output() + " cannot be read: " + e, e);
        }
    }
}
