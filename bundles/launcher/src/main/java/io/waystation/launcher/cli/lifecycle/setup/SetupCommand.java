package io.waystation.launcher.cli.lifecycle.setup;

import io.waystation.internal.file.DurableFiles;
import io.waystation.launcher.cli.DurationIn;
import io.waystation.launcher.cli.GlobalOptions;
import io.waystation.launcher.config.SettingsFile;
import io.waystation.launcher.home.ExitCode;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.StartException;
import io.waystation.launcherapi.PendingSetup;
import io.waystation.launcherapi.PendingSetup.Protection;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;

/** The {@code waystation setup} command. */
@Command(
        name = "setup",
        description = {
            "Sets up the running node without a browser, and restarts it if its settings change.",
            "Keys: admin.name, admin.password, node.id, node.zone, advertised.address, and"
                    + " broker.strategy to found a cluster or join.token to join one.",
            "With the first account, it can also apply client.accessKey, client.secretKey,"
                    + " cluster.failureDetectionMs, published.address and trusted.proxies.",
            "client.protocols lists the clients that will connect besides RocketMQ's and"
                    + " Waystation's own, and installs their plugins: openwire, amqp, stomp, http.",
            "For a node on a network, it enforces TLS and requires keys, which it writes to"
                + " application.keys in the home. access.anonymous = true and tls.mode = disabled"
                + " choose otherwise.",
            "Give it recovery.passphrase too, which encrypts all backups and recovers the stored"
                    + " secrets.",
            "Each key is also read from the environment: node.id from WAYSTATION_NODE_ID."
        })
public final class SetupCommand implements Callable<Integer> {
    @Spec private @Nullable CommandSpec spec;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "Lines of key = value; '-' reads standard input.")
    private @Nullable Path file;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            converter = DurationIn.Seconds.class,
            defaultValue = "120",
            description = "How long to wait for each start of the node (${DEFAULT-VALUE}).")
    private int timeoutSeconds;

    @Override
    public Integer call() throws IOException {
        SetupAnswers answers = SetupAnswers.of(written(), System.getenv());
        Home home = GlobalOptions.of(spec).home();
        UnattendedSetup setup = new UnattendedSetup(home, timeoutSeconds);
        try {
            setup.run(answers);
            requireClientUsers(home);
        } catch (IOException | RuntimeException e) {
            recordFailure(home, e);
            throw e;
        }
        Files.deleteIfExists(home.pendingSetup());
        return ExitCode.OK;
    }

    /** An account that somebody else has created does not complete a set-up that has failed. */
    private static void requireClientUsers(Home home) {
        boolean areDue =
                PendingSetup.read(home.root())
                        .filter(pending -> pending.protection() == Protection.ACCESS_CONTROL)
                        .filter(PendingSetup::hasFailed)
                        .isPresent();
        if (areDue && !Files.exists(home.clientKeys())) {
            throw new StartException(
                    "The cluster has an account, but client.accessKey was never applied. In the"
                            + " console, create a client user and turn access control on");
        }
    }

    /** Tells a node that waits for its set-up why that has failed. */
    private static void recordFailure(Home home, Exception failure) {
        PendingSetup pending = PendingSetup.read(home.root()).orElse(null);
        if (pending == null) {
            return;
        }
        String cause = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
        try {
            DurableFiles.replace(
                    home.pendingSetup(),
                    new PendingSetup(pending.protection(), pending.isRetry(), cause).text());
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    private SettingsFile.Content written() throws IOException {
        if (file == null) {
            return new SettingsFile.Content(List.of(), List.of());
        }
        return file.toString().equals("-")
                ? SettingsFile.read(System.in, "standard input")
                : SettingsFile.read(file.toAbsolutePath());
    }
}
