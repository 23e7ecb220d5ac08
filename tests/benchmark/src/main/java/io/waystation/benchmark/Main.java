package io.waystation.benchmark;

import io.waystation.system.server.Locations;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.ServerSettings.Flush;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;

/** The benchmark's command line. */
@Command(
        name = "run",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description =
                "Runs a RocketMQ 5.5.0 and a Waystation node in turn under the same client, load"
                        + " on 127.0.0.1 only, and writes benchmark.md and benchmark.json. About 40"
                        + " minutes; nothing else should run on the machine.")
final class Main implements Callable<Integer> {

    @Option(names = "--quick", description = "A minute or two: shows that it works, no figures.")
    private boolean quick;

    @Option(
            names = "--servers",
            split = ",",
            defaultValue = "ROCKETMQ,WAYSTATION",
            description = "Servers to run: ${COMPLETION-CANDIDATES}. Default: both.")
    private List<ServerKind> servers = List.of();

    @Option(
            names = "--flush",
            split = ",",
            defaultValue = "SYNC,ASYNC",
            description = "Flush modes: ${COMPLETION-CANDIDATES}. Default: both.")
    private List<Flush> flushes = List.of();

    @Option(
            names = "--modes",
            split = ",",
            description = "Measurements to run: ${COMPLETION-CANDIDATES}. Default: all.")
    private Set<Mode> modes = EnumSet.allOf(Mode.class);

    @Option(
            names = "--store",
            description =
                    "Instead of servers, the node's store alone, beside commits to LMDB alone:"
                            + " store.md and store.json. About 4 minutes.")
    private boolean storeOnly;

    @Option(names = "--rounds", description = "Number of rounds. Default: 3, quick 1.")
    private int rounds;

    @Option(
            names = "--no-footprint",
            description = "Leaves out the idle server and the restart with a backlog.")
    private boolean noFootprint;

    @Option(
            names = "--out",
            description = "Directory for the report. Default: the module's target.")
    private Path out = Locations.root().resolve("tests/benchmark/target");

    public static void main(String[] arguments) {
        CommandLine command = new CommandLine(new Main()).setCaseInsensitiveEnumValuesAllowed(true);
        System.exit(command.execute(arguments));
    }

    @Override
    public Integer call() {
        if (storeOnly) {
            measureStore();
        } else {
            measureServers();
        }
        System.out.println("written to " + out);
        return 0;
    }

    private void measureStore() {
        StoreReport report = new StoreReport();
        new StoreRun(
                        quick,
                        figure -> {
                            System.out.println(figure);
                            report.add(figure);
                            report.write(out);
                        })
                .run();
        System.out.println(report.markdown());
    }

    private void measureServers() {
        Plan chosen = quick ? Plan.quick() : Plan.full();
        Plan plan = rounds > 0 ? chosen.rounds(rounds) : chosen;
        Report report = new Report();
        for (int round = 1; round <= plan.rounds(); round++) {
            for (Flush flush : flushes) {
                for (ServerKind server : round % 2 == 1 ? servers : servers.reversed()) {
                    System.out.println("round " + round + ", " + server + ", flush " + flush);
                    Session session =
                            new Session(server, flush, round, plan, EnumSet.copyOf(modes));
                    report.add(session.run(!noFootprint));
                    report.write(out);
                }
            }
        }
        System.out.println(report.markdown());
    }
}
