package io.waystation.launcher.cli.node;

import io.waystation.drill.Drill;
import io.waystation.drill.DrillOptions;
import io.waystation.drill.DrillReport;
import io.waystation.drill.Fault;
import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.LocalCluster;
import io.waystation.drill.cluster.SiteLayout;
import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.launcher.cli.DurationIn;
import io.waystation.launcher.cli.SettingOptions;
import io.waystation.launcher.home.Installation;
import io.waystation.launcher.home.StartException;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/** The {@code waystation drill} command. */
@Command(
        name = "drill",
        description = {
            "Injects faults into a local cluster under load.",
            "Checks for lost, duplicated and reordered messages, and exits with 1 if the strategy's"
                    + " guarantees were violated."
        })
public final class DrillCommand extends LocalClusterCommand.BaseCommand {

    @Option(
            names = "--faults",
            paramLabel = "FAULT",
            split = ",",
            defaultValue = "kill",
            description = {
                "Faults to inject in turn: kill and cut (a master that is the controller leader),",
                "kill-master (any other master), kill-slave, stop, pause, stall, mute, deaf,",
                "cut-controller, flap, restart-all, kill-zone, disk-empty, disk-rollback,",
                "disk-copy, disk-damage; or, on two sites with a witness,",
                "switchover, site-kill, site-cut, link-cut, witness-cut",
                "(${DEFAULT-VALUE})."
            })
    private List<String> faults = List.of();

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "5",
            description = "Number of faults to inject (${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--minutes",
            paramLabel = "N",
            converter = DurationIn.Minutes.class,
            defaultValue = "1440",
            description = "Time after which no further fault is injected (${DEFAULT-VALUE}).")
    private int minutes;

    @Option(
            names = "--seed",
            paramLabel = "S",
            description = "Random seed, for repeating a run. The seed in use is printed.")
    private @Nullable Long seed;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "400",
            description = "Messages per second (${DEFAULT-VALUE}).")
    private int rate;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            defaultValue = "3",
            description = "Number of nodes (${DEFAULT-VALUE}).")
    private int nodes;

    @Option(
            names = "--groups",
            paramLabel = "N",
            defaultValue = "1",
            description = "Number of broker groups (${DEFAULT-VALUE}).")
    private int groups;

    @Option(
            names = "--strategy",
            paramLabel = "NAME",
            defaultValue = "sync",
            description = "Replication strategy: sync, async or raft (${DEFAULT-VALUE}).")
    private String strategy = "";

    @Option(
            names = "--apart",
            description =
                    "Runs each node in its own network namespace, so that partitions drop packets"
                            + " and affect name servers too. Linux only; prefix the command with"
                            + " 'unshare --map-root-user --net'.")
    private boolean usesNamespaces;

    @Option(
            names = "--report",
            paramLabel = "FILE",
            description = "Also writes the result to this file as JSON.")
    private @Nullable Path report;

    @Option(names = "--keep", description = "Leaves the nodes running after the drill.")
    private boolean keep;

    @Mixin private LinkModeOptions link = new LinkModeOptions();

    @Mixin private SettingOptions settings = new SettingOptions();

    @Override
    LocalCluster open() {
        if (keep && (usesNamespaces || selectedFaults().stream().anyMatch(Fault::isNetworkFault))) {
            throw new IllegalArgumentException(
                    "--keep cannot be combined with --apart or network faults");
        }
        if (hasSites()
                && (keep
                        || usesNamespaces
                        || !selectedFaults().stream().allMatch(Fault::isSiteFault))) {
            throw new IllegalArgumentException(
                    "Site faults cannot be combined with other faults, --keep or --apart");
        }
        if (link.isGiven() && !hasSites()) {
            throw new IllegalArgumentException(
                    "The --dr options need site faults, such as --faults site-kill");
        }
        Path program = Installation.find().script();
        return usesNamespaces
                ? LocalCluster.createInNamespaces(directory(), plan(), program, progress())
                : LocalCluster.create(directory(), plan(), program, progress());
    }

    private List<Fault> selectedFaults() {
        return faults.stream().map(Fault::of).toList();
    }

    private boolean hasSites() {
        return selectedFaults().stream().anyMatch(Fault::isSiteFault);
    }

    private Map<String, String> nodeSettings() {
        Map<String, String> all = link.addTo(settings.overrides(), hasSites());
        if (hasSites()) {
            // The drill of an asynchronous link measures what an automatic failover loses.
            all.putIfAbsent(SiteConfiguration.FAILOVER_LOSS, "accept");
        }
        if (selectedFaults().contains(Fault.KILL_ZONE)) {
            // The raft strategy needs replicas in three zones, because a witness node, which stores
            // no messages, has no vote in a Raft group.
            all.putIfAbsent(
                    ClusterPlan.ZONES,
                    strategy.equals("raft") ? "east,west,north" : "east,west,witness");
        }
        return all;
    }

    private ClusterPlan plan() {
        return new ClusterPlan(
                nodes,
                groups,
                strategy,
                nodeSettings(),
                hasSites() ? SiteLayout.TWO_AND_WITNESS : SiteLayout.ONE);
    }

    @Override
    void run(LocalCluster cluster) {
        long effectiveSeed = seed == null ? ThreadLocalRandom.current().nextInt(1_000_000) : seed;
        DrillOptions options =
                withLossLimit(
                        new DrillOptions(
                                plan(),
                                selectedFaults(),
                                rounds,
                                effectiveSeed,
                                rate,
                                Duration.ofMinutes(minutes)));
        progress().accept("seed " + effectiveSeed);
        try {
            DrillReport result = new Drill(options, cluster, Map.of(), progress()).run();
            out().print(result.text());
            out().flush();
            if (report != null) {
                Files.writeString(report, result.json());
            }
            if (!result.isGood()) {
                throw new StartException(
                        "The drill has failed; repeat it with --seed " + effectiveSeed);
            }
        } catch (IOException e) {
            throw new StartException("The report cannot be written: " + e, e);
        } finally {
            if (!keep) {
                cluster.stop();
            }
        }
    }

    private static DrillOptions withLossLimit(DrillOptions options) {
        Object limit =
                SettingsCatalog.find("dr.lag.bytesMax")
                        .orElseThrow()
                        .valueIn(options.plan().settings());
        return options.withSiteLossBytesMax(((Number) limit).longValue());
    }
}
