package io.waystation.drill.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Starts node processes and detects when they are ready.
 *
 * @param program {@code bin/waystation} of an installation
 * @param commandPrefix maps a node's name to the prefix of its command line
 * @param isForTests whether the nodes serve an application's tests. They then stay in this process
 *     group, so that they end when it is killed
 */
record NodeLauncher(Path program, Function<String, List<String>> commandPrefix, boolean isForTests)
        implements NodeStarter {

    /** Such nodes start faster. */
    private static final String TEST_OPTIONS = "-XX:TieredStopAtLevel=1";

    /** Runs a node in its own session, so that neither Ctrl-C nor closing the terminal stops it. */
    private static final Path SETSID = Path.of("/usr/bin/setsid");

    private static final int LINES_SHOWN_MAX = 20;
    private static final String CONSOLE_FIELD = "console=";

    /** Returns a launcher of nodes that keep running after this process has ended. */
    static NodeLauncher detached(Path program, Function<String, List<String>> commandPrefix) {
        return new NodeLauncher(program, commandPrefix, false);
    }

    /** Returns a launcher of nodes that serve an application's tests. */
    static NodeLauncher forTests(Path program) {
        return new NodeLauncher(program, _ -> List.of(), true);
    }

    @Override
    public StartedNode start(String name, Path home, Path output) {
        List<String> command = new ArrayList<>(commandPrefix.apply(name));
        if (!isForTests && Files.isExecutable(SETSID)) {
            command.add(SETSID.toString());
        }
        command.addAll(List.of(program.toString(), "run", "--home", home.toString()));
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectInput(Path.of("/dev/null").toFile())
                        .redirectOutput(output.toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        if (isForTests) {
            builder.environment()
                    .merge("WAYSTATION_JVM_OPTIONS", TEST_OPTIONS, (own, ours) -> ours + " " + own);
        }
        try {
            return NodeProcess.of(builder.start());
        } catch (IOException e) {
            throw new ClusterException("Node " + name + " cannot be started: " + e, e);
        }
    }

    /**
     * Returns whether the node has printed its {@code READY} line.
     *
     * @throws ClusterException if the node has exited; the message contains the end of its output
     */
    static boolean isReady(ClusterNode node) {
        boolean hasExited = !node.isRunning();
        try (Stream<String> lines = Files.lines(node.output())) {
            List<String> output = lines.toList();
            if (hasExited) {
                throw new ClusterException(
                        "Node "
                                + node.name()
                                + " has exited:\n"
                                + String.join(
                                        "\n",
                                        output.subList(
                                                Math.max(0, output.size() - LINES_SHOWN_MAX),
                                                output.size())));
            }
            return output.stream().anyMatch(line -> line.startsWith("READY "));
        } catch (IOException e) {
            throw new ClusterException(node.output() + " cannot be read: " + e, e);
        }
    }

    /** Returns the console URL in a node's {@code READY} line; empty if it has no console. */
    static Optional<String> consoleUrl(Path output) {
        try (Stream<String> lines = Files.lines(output)) {
            return lines.filter(line -> line.startsWith("READY "))
                    .flatMap(line -> Stream.of(line.split(" ", -1)))
                    .filter(word -> word.startsWith(CONSOLE_FIELD))
                    .map(word -> word.substring(CONSOLE_FIELD.length()))
                    .findFirst();
        } catch (IOException e) {
            throw new ClusterException(output + " cannot be read: " + e, e);
        }
    }
}
