package io.waystation.benchmark.grpc;

import io.waystation.benchmark.dr.Deployment;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.util.concurrent.Callable;

@Command(
        name = "grpc",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description =
                "Runs RocketMQ's gRPC client through kills of a master. Prints a Markdown table."
                        + " Nothing else should run on the machine.")
final class GrpcBenchmark implements Callable<Integer> {
    @Option(names = "--kills", defaultValue = "5", description = "Number of kills of the master.")
    private int kills;

    public static void main(String[] arguments) {
        Deployment.killNodesOnExit();
        System.exit(new CommandLine(new GrpcBenchmark()).execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        if (kills < 1) {
            System.err.println("--kills must be positive");
            return 2;
        }
        System.out.println("| Measurement | Result | Target |\n|---|---|---|");
        FailoverRun.run(kills);
        return 0;
    }
}
