package io.waystation.launcher.cli.node;

import io.waystation.launcher.cli.GlobalOptions;
import io.waystation.launcher.cli.LocalApi;
import io.waystation.launcher.home.ExitCode;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.NodeLock;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.node.NodeState;
import io.waystation.launcherapi.PendingSetup;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;

/** The {@code waystation health} command. */
@Command(
        name = "health",
        description = {
            "Runs the local node's readiness check, as a container's health check.",
            "Exits with 1 and the reason if it fails, or if a set-up from the environment is"
                    + " unfinished."
        })
public final class HealthCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @Spec private @Nullable CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        Home home = GlobalOptions.of(spec).home().requireAccess();
        Optional<NodeState.Phase> phase =
                NodeLock.isHeld(home)
                        ? NodeState.read(home).map(NodeState::phase)
                        : Optional.empty();
        if (phase.equals(Optional.of(NodeState.Phase.STOPPING))) {
            throw new StartException("The node is stopping");
        }
        if (!phase.equals(Optional.of(NodeState.Phase.READY))) {
            throw new StartException("The node is not ready; see 'waystation status'");
        }
        PendingSetup pending = PendingSetup.read(home.root()).orElse(null);
        if (pending != null) {
            throw new StartException(
                    pending.failure().isEmpty()
                            ? "The set-up from the environment is still running or has failed; see"
                                    + " the node's output"
                            : "The set-up from the environment has failed: " + pending.failure());
        }
        LocalApi.requireReady(home, TIMEOUT);
        System.out.println("UP");
        return ExitCode.OK;
    }
}
