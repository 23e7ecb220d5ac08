package io.waystation.launcher.cli.node;

import io.waystation.launcher.cli.Commands;
import io.waystation.launcher.cli.GlobalOptions;
import io.waystation.launcher.home.ExitCode;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.NodeLock;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.node.NodeState;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;

/** The {@code waystation stop} command. */
@Command(
        name = "stop",
        description = {
            "Stops the local node (SIGTERM) and waits until it has exited.",
            "Also succeeds if the node is not running."
        })
public final class StopCommand implements Callable<Integer> {

    @Spec private @Nullable CommandSpec spec;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "30",
            description = "How long to wait for the node to exit (${DEFAULT-VALUE}).")
    private int timeoutSeconds;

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
                        .orElseThrow(
                                () ->
                                        new StartException(
                                                "A node is running in "
                                                        + home.root()
                                                        + ", but "
                                                        + NodeState.file(home)
                                                        + " does not identify its process: try"
                                                        + " again, or find it with ps"));
        node.destroy();
        while (NodeLock.isHeld(home)) {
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
}
