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

@Command(
        name = "stop",
        description = {
            "Stops the node of this home (SIGTERM) and waits until it has ended.",
            "Where no node runs there is nothing to do, which is no failure."
        })
public final class StopCommand implements Callable<Integer> {

    @Spec private @Nullable CommandSpec spec;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "30",
            description = "How long to wait for the end (${DEFAULT-VALUE}).")
    private int timeoutSeconds;

    @Override
    public Integer call() throws Exception {
        Home home = GlobalOptions.of(spec).home().requireAccess();
        if (!NodeLock.isTaken(home)) {
            System.out.println("No node runs on " + home.root());
            return ExitCode.OK;
        }
        long endNs = System.nanoTime() + Duration.ofSeconds(timeoutSeconds).toNanos();
        ProcessHandle node =
                NodeState.read(home)
                        .flatMap(NodeState::process)
                        .orElseThrow(
                                () ->
                                        new StartException(
                                                "A node runs on "
                                                        + home.root()
                                                        + ", but "
                                                        + NodeState.file(home)
                                                        + " does not say which process it is: try"
                                                        + " again, or find it with ps"));
        node.destroy();
        while (NodeLock.isTaken(home)) {
            if (System.nanoTime() - endNs >= 0) {
                throw new StartException(
                        "The node (pid "
                                + node.pid()
                                + ") has not ended after "
                                + timeoutSeconds
                                + " s; its log says what it waits for: "
                                + home.log().resolve("waystation.log"));
            }
            LockSupport.parkNanos(Commands.POLL_INTERVAL_NS);
        }
        System.out.println("Stopped (pid " + node.pid() + ")");
        return ExitCode.OK;
    }
}
