package io.waystation.launcher.cli.lifecycle;

import io.waystation.internal.recovery.QuorumRecovery;
import io.waystation.launcher.cli.GlobalOptions;
import io.waystation.launcher.cli.SettingOptions;
import io.waystation.launcher.cli.Table;
import io.waystation.launcher.config.Settings;
import io.waystation.launcher.home.AlreadyRunningException;
import io.waystation.launcher.home.ExitCode;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.Logging;
import io.waystation.launcher.home.NodeLock;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.host.NativeLibraries;
import io.waystation.launcher.node.ClusterRecovery;
import io.waystation.launcher.node.StoredBackups;
import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/** The {@code waystation cluster recover} command. */
@Command(
        name = "recover",
        description = {
            "Continues the cluster from this stopped node after a majority of the voters has lost"
                    + " its data.",
            "Use it only if those voters cannot return. Start them on empty disks afterwards, and"
                    + " they rejoin."
        })
final class RecoverCommand implements Callable<Integer> {
    @Option(
            names = "--lost",
            paramLabel = "NODE",
            split = ",",
            description = "The nodes that have lost their data. Default: all other voters.")
    private List<String> lost = new ArrayList<>();

    @Option(
            names = "--voters-only",
            description = "Only the voters' files are lost or damaged; all replicas are intact.")
    private boolean areReplicasIntact;

    @Option(names = "--dry-run", description = "Shows what is kept and what may be lost.")
    private boolean isDryRun;

    @Option(names = "--yes", description = "Accepts the loss of what only the lost nodes had.")
    private boolean isConfirmed;

    @Option(names = "--json", description = "Prints JSON instead of a table.")
    private boolean json;

    @Mixin private SettingOptions overrides = new SettingOptions();
    @Spec private @Nullable CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        if (areReplicasIntact && !lost.isEmpty()) {
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(), "--voters-only excludes --lost");
        }
        Home home = GlobalOptions.of(spec).home().requireAccess();
        Settings settings = Settings.load(home.settings(), overrides.overrides());
        if (((String[]) settings.value("cluster.nodes")).length == 0
                || !Files.isDirectory(home.data())) {
            throw new StartException(home.root() + " is not the home of a cluster node with data");
        }
        Logging.mute();
        boolean isPreview = isDryRun || !isConfirmed;
        try (NodeLock _ =
                NodeLock.tryAcquire(home)
                        .orElseThrow(() ->
                                new AlreadyRunningException(
                                        "A node is running in "
                                                + home.root()
                                                + ": stop it first"))) {
            print(StoredBackups.reportingErrors(() -> run(home, settings, isPreview)));
        }
        if (!isPreview) {
            err().println(
                            "Recovered. Start this node, then the others; they become voters and"
                                    + " replicas again. Then run 'waystation cluster check'.");
        } else if (!isDryRun) {
            throw new StartException(
                    "Nothing was changed. If the lost nodes still have their data, start them"
                            + " instead. Add --yes to continue.");
        }
        return ExitCode.OK;
    }

    private QuorumRecovery.Plan run(Home home, Settings settings, boolean isPreview)
            throws IOException {
        NativeLibraries.chooseDirectory(home.container());
        try {
            Set<NodeId> named = lost.stream().map(NodeId::new).collect(Collectors.toSet());
            return new ClusterRecovery(home, settings)
                    .run(named.isEmpty() && !areReplicasIntact ? null : named, isPreview);
        } finally {
            NativeLibraries.cleanUp();
        }
    }

    private void print(QuorumRecovery.Plan plan) {
        Table table = new Table("group", "strategy", "survivors", "mayLose");
        for (QuorumRecovery.GroupPlan group : plan.groups()) {
            table.row(
                    group.group().value(),
                    group.strategy(),
                    names(group.survivors()),
                    group.loss());
        }
        PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
        out.print(json ? table.json() : table.text());
        out.flush();
        err().println("Lost nodes: " + (plan.lost().isEmpty() ? "none" : names(plan.lost())));
        plan.notes().forEach(err()::println);
        err().println("Groups that have lost a replica continue after an offset gap.");
    }

    private PrintWriter err() {
        return new PrintWriter(Objects.requireNonNull(spec).commandLine().getErr(), true);
    }

    private static String names(Collection<NodeId> nodes) {
        return nodes.stream().map(NodeId::value).collect(Collectors.joining(","));
    }
}
