package io.waystation.benchmark;

import io.waystation.benchmark.dr.Deployment;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The {@code limits} command, which benchmarks a node's startup time, resource use and overheads.
 */
@Command(
        name = "limits",
        subcommands = {FreshRun.class, CountsRun.class},
        mixinStandardHelpOptions = true,
        description =
                "Measures a node with its shipped flags: start time and resource use when idle,"
                    + " with a backlog, with pending messages and with many topics. Nothing else"
                    + " should run on the machine.")
final class Limits {

    public static void main(String[] arguments) {
        Deployment.killNodesOnExit();
        System.exit(new CommandLine(new Limits()).execute(arguments));
    }

    @Command(
            mixinStandardHelpOptions = true,
            description =
                    "Start to first acknowledged send with an empty store and after kill -9 with a"
                            + " backlog; idle processor time; memory by backlog. About 2 minutes a"
                            + " round.")
    int start(
            @Option(names = "--rounds", defaultValue = "3") int rounds,
            @Option(names = "--backlog", defaultValue = "1000000") int backlog,
            @Option(
                            names = "--idle",
                            defaultValue = "30",
                            description = "Seconds of idle measurement.")
                    int idle) {
        List<StartRun.Result> results = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
            results.add(new StartRun(backlog, Duration.ofSeconds(idle)).run());
            System.out.println(results.getLast());
        }
        System.out.println(StartRun.markdown(results));
        return 0;
    }

    @Command(
            mixinStandardHelpOptions = true,
            description =
                    "Topics that are each sent to and pulled from in every queue: memory, and the"
                            + " restart after kill -9.")
    int topics(
            @Option(names = "--topics", defaultValue = "10000") int topics,
            @Option(names = "--queues", defaultValue = "8") int queues) {
        System.out.println(new TopicsRun(topics, queues).run());
        return 0;
    }

    @Command(
            mixinStandardHelpOptions = true,
            description =
                    "Delayed messages years ahead and unresolved transactions: memory, the"
                            + " restart after kill -9, idle processor time.")
    int waiting(
            @Option(names = "--timers", defaultValue = "1000000") int timers,
            @Option(names = "--halves", defaultValue = "100000") int halves,
            @Option(
                            names = "--idle",
                            defaultValue = "30",
                            description = "Seconds of idle measurement.")
                    int idle) {
        System.out.println(new PendingMessagesRun(timers, halves, Duration.ofSeconds(idle)).run());
        return 0;
    }

    @Command(
            mixinStandardHelpOptions = true,
            description =
                    "The latency of another topic's sends while delayed messages that are due at"
                            + " one time are cancelled.")
    int cancel(
            @Option(names = "--timers", defaultValue = "1000000") int timers,
            @Option(names = "--cancels", defaultValue = "1000") int cancels)
            throws Exception {
        new CancelRun(timers, cancels).run();
        return 0;
    }

    @Command(
            mixinStandardHelpOptions = true,
            description = "The cost of metrics scrapes and 10,000 idle connections.")
    int overhead(@Option(names = "--seconds", defaultValue = "8") int seconds) throws Exception {
        new OverheadRun(Duration.ofSeconds(seconds)).run();
        return 0;
    }
}
