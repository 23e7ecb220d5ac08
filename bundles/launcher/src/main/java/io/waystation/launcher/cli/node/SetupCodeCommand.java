package io.waystation.launcher.cli.node;

import io.waystation.apiclient.ApiException;
import io.waystation.launcher.cli.Commands;
import io.waystation.launcher.cli.DurationIn;
import io.waystation.launcher.cli.GlobalOptions;
import io.waystation.launcher.cli.LocalApi;
import io.waystation.launcher.home.ConfigurationException;
import io.waystation.launcher.home.ExitCode;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.Logging;
import io.waystation.launcher.home.NodeLock;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.node.NodeState;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;

/** The {@code waystation setup-code} command. */
@Command(
        name = "setup-code",
        description = {
            "Prints the code with which the console creates the first user or joins a cluster.",
            "Waits for a node that is starting. Exits with 1 if a user already exists."
        })
public final class SetupCodeCommand implements Callable<Integer> {
    /**
     * The name of the file with the setup code, which is needed to create the first console user.
     * The console writes the file to the data directory, and only the node's OS user can read it.
     */
    public static final String FILE_NAME = "setup-code";

    @Spec private @Nullable CommandSpec spec;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            converter = DurationIn.Seconds.class,
            defaultValue = "120",
            description = "How long to wait for the console (${DEFAULT-VALUE}).")
    private int timeoutSeconds;

    @Override
    public Integer call() throws IOException {
        if (timeoutSeconds < 1) {
            throw new ConfigurationException(List.of("--timeout must be positive"));
        }
        Logging.mute();
        Home home = GlobalOptions.of(spec).home().requireAccess();
        PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
        out.println(awaitCode(home, Duration.ofSeconds(timeoutSeconds)));
        out.flush();
        return ExitCode.OK;
    }

    private static String awaitCode(Home home, Duration timeout) throws IOException {
        long startNs = System.nanoTime();
        while (true) {
            Duration waited = Duration.ofNanos(System.nanoTime() - startNs);
            boolean isRunning = NodeLock.isHeld(home);
            if (isRunning && isReady(home)) {
                return fromReadyNode(home, timeout);
            }
            // A node that waits for its peers is not ready, but has a console and a code.
            Optional<String> code = read(home);
            if (code.isPresent()) {
                return code.get();
            }
            boolean isOverdue = waited.compareTo(timeout) > 0;
            boolean mayLaunch =
                    !isOverdue
                            && waited.compareTo(Commands.LAUNCH_TIMEOUT) < 0
                            && Files.notExists(home.data().resolve("management"));
            if (!isRunning && !mayLaunch) {
                throw new StartException(
                        "No node is running in "
                                + home.root()
                                + ", and there is no setup code: start the node, or name its home"
                                + " with --home");
            }
            if (isOverdue) {
                throw new StartException(
                        "The node is not ready and has no setup code yet; see 'waystation status'");
            }
            LockSupport.parkNanos(Commands.POLL_INTERVAL_NS);
        }
    }

    private static boolean isReady(Home home) throws IOException {
        try {
            return NodeState.read(home)
                    .filter(state -> state.phase() == NodeState.Phase.READY)
                    .isPresent();
        } catch (NoSuchFileException stopping) {
            return false;
        }
    }

    /** The web server starts after the node is ready, and writes the code before it responds. */
    private static String fromReadyNode(Home home, Duration timeout) throws IOException {
        try {
            LocalApi.connect(home, timeout).close();
        } catch (ApiException | StartException noResponse) {
            return read(home).orElseThrow(() -> noResponse);
        }
        return read(home)
                .orElseThrow(() ->
                        new StartException(
                                "There is no setup code, because a console user already"
                                        + " exists: sign in"));
    }

    private static Optional<String> read(Home home) throws IOException {
        try {
            return Optional.of(Files.readString(home.data().resolve(FILE_NAME)).strip());
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }
}
