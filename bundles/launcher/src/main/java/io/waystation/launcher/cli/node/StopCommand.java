package io.waystation.launcher.cli.node;

import io.waystation.launcher.cli.Commands;
import io.waystation.launcher.cli.DurationIn;
import io.waystation.launcher.cli.GlobalOptions;
import io.waystation.launcher.home.ExitCode;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.NodeLock;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.home.StopFiles;
import io.waystation.launcher.host.FileErrors;
import io.waystation.launcher.node.NodeState;
import io.waystation.launcher.osgi.ClientWait;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;

/** The {@code waystation stop} command. */
@Command(
        name = "stop",
        description = {
            "Stops the local node (SIGTERM) and waits until it has exited.",
            "A former master first forwards for up to 35 s, until RocketMQ's clients have refreshed"
                    + " their routes.",
            "Also succeeds if the node is not running."
        })
public final class StopCommand implements Callable<Integer> {

    /** The part of the timeout that is kept for the shutdown itself. */
    private static final long SHUTDOWN_NS = Duration.ofSeconds(20).toNanos();

    @Spec private @Nullable CommandSpec spec;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            converter = DurationIn.Seconds.class,
            defaultValue = "70",
            description =
                    "How long to wait for the node to exit (${DEFAULT-VALUE}). Its wait for clients"
                            + " ends 20 s earlier.")
    private int timeoutSeconds;

    @Option(
            names = "--now",
            description = "Does not wait for clients, or ends that wait. Their sends can fail.")
    private boolean isNow;

    @Override
    public Integer call() throws Exception {
        Home home = GlobalOptions.of(spec).home().requireAccess();
        if (!NodeLock.isHeld(home)) {
            System.out.println("No node is running in " + home.root());
            return ExitCode.OK;
        }
        long deadlineNs = System.nanoTime() + Duration.ofSeconds(timeoutSeconds).toNanos();
        ProcessHandle node =
                NodeState.read(home)
                        .flatMap(NodeState::process)
                        .orElseThrow(() ->
                                new StartException(
                                        "A node is running in "
                                                + home.root()
                                                + ", but "
                                                + NodeState.file(home)
                                                + " does not identify its process: try"
                                                + " again, or find it with ps"));
        node.destroy();
        StopFiles files = new StopFiles(home);
        boolean isShown = false;
        boolean isSkipped = false;
        while (NodeLock.isHeld(home)) {
            if (!isSkipped && (isNow || deadlineNs - System.nanoTime() <= SHUTDOWN_NS)) {
                isSkipped = true;
                skipWait(files);
            }
            long waitSeconds = isShown || isSkipped ? 0 : files.remainingSeconds();
            if (waitSeconds > 0) {
                isShown = true;
                System.err.println(ClientWait.describe(waitSeconds) + "; --now skips this");
            }

            if (System.nanoTime() - deadlineNs >= 0) {
                throw new StartException(
                        "The node (pid "
                                + node.pid()
                                + ") has not exited after "
                                + timeoutSeconds
                                + " s; see its log: "
                                + home.log().resolve("waystation.log"));
            }
            LockSupport.parkNanos(Commands.POLL_INTERVAL_NS);
        }
        System.out.println("Stopped (pid " + node.pid() + ")");
        return ExitCode.OK;
    }

    private static void skipWait(StopFiles files) {
        try {
            files.requestSkip();
        } catch (IOException e) {
            System.err.println(
                    "Warning: the node may still wait for clients: " + FileErrors.describe(e));
        }
    }
}
