package io.waystation.benchmark;

import io.waystation.system.server.Locations;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.nio.file.Path;

/** The {@code store} command. */
@Command(
        name = "store",
        mixinStandardHelpOptions = true,
        description =
                "Measures the node's store alone, beside commits to LMDB alone, and writes store.md"
                    + " and store.json. About 4 minutes; nothing else should run on the machine.")
final class StoreBenchmark implements Runnable {
    @Option(names = "--quick", description = "Shows that it works, without meaningful figures.")
    private boolean quick;

    @Option(
            names = "--out",
            description = "Directory for the report. Default: the module's target.")
    private Path out = Locations.root().resolve("tests/benchmark/target");

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new StoreBenchmark()).execute(arguments));
    }

    @Override
    public void run() {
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
}
