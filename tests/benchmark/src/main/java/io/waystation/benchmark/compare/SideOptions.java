package io.waystation.benchmark.compare;

import io.waystation.benchmark.load.Mode;
import io.waystation.benchmark.load.SendLoad;
import io.waystation.benchmark.load.Workload;
import io.waystation.benchmark.servers.Layout;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The command-line options of one side: its servers, its client and its profile. */
@Command(sortOptions = false, showDefaultValues = true)
final class SideOptions {
    /** In AMQP 1.0, its queues have no transactions or selectors. */
    private static final Set<Mode> RABBITMQ_MODES =
            Set.of(
                    Mode.SYNC_1,
                    Mode.SYNC_16,
                    Mode.SYNC_64,
                    Mode.PIPELINED,
                    Mode.PIPELINED_4096,
                    Mode.AUTO_1,
                    Mode.AUTO_8,
                    Mode.AUTO_RECEIVE,
                    Mode.CLIENT_ACK,
                    Mode.DUPS_OK,
                    Mode.IDLE);

    @Mixin Layout layout = new Layout();

    @Option(names = "--client", description = "${COMPLETION-CANDIDATES}.")
    Client client = Client.ROCKETMQ;

    @Option(names = "--connections", description = "Of the 8 sessions in DUPS_OK and AUTO_8.")
    int connections = 1;

    @Option(names = "--body-bytes", description = "Body size with a queue client, 1 to 1048576.")
    int bodyBytes = SendLoad.BODY_BYTES;

    @Option(names = "--listeners", description = "Listeners in LISTENERS, 1 to 50000.")
    int listeners = 10;

    @Option(names = "--depth", description = "Waiting messages in REPLY, 0 to 1000000.")
    int depth;

    @Option(
            names = "--pull-batch-size",
            description = "Of RocketMQ's client in CONSUME, 1 to 1024.")
    int pullBatchSize = 32;

    @Option(names = "--url-options", description = "Options of the JMS client's URL, joined by &.")
    String urlOptions = "";

    @Option(
            names = "--profile",
            paramLabel = "EVENT",
            description =
                    "Profile the servers and the client in this side's turns: cpu, wall, alloc or"
                            + " lock, and any options of async-profiler, as in wall,threads.")
    @Nullable String profile;

    /** Parses and checks a side. A later option overrides an earlier one. */
    static SideOptions parse(List<String> arguments, Set<Mode> modes) {
        SideOptions side = new SideOptions();
        var parsed =
                new CommandLine(side)
                        .setCaseInsensitiveEnumValuesAllowed(true)
                        .setOverwrittenOptionsAllowed(true)
                        .setAllowOptionsAsOptionParameters(true)
                        .parseArgs(arguments.toArray(String[]::new));
        side.layout.validate();
        Compare.requireRange("--connections", side.connections, 1, 8);
        Compare.requireRange("--listeners", side.listeners, 1, 50_000);
        Compare.requireRange("--depth", side.depth, 0, Workload.BACKLOG_MAX);
        Compare.requireRange("--pull-batch-size", side.pullBatchSize, 1, 1_024);
        Compare.requireRange("--body-bytes", side.bodyBytes, 1, 1 << 20);
        if (side.bodyBytes != SendLoad.BODY_BYTES && !side.client.hasBodySizes()) {
            throw new IllegalArgumentException("--client " + side.client + " sends only 1 KiB");
        }
        Map.of(
                        "--pull-batch-size", List.of(Mode.CONSUME),
                        "--connections", List.of(Mode.DUPS_OK, Mode.AUTO_8),
                        "--listeners", List.of(Mode.LISTENERS),
                        "--depth", List.of(Mode.REPLY))
                .forEach((option, its) -> {
                    if (parsed.hasMatchedOption(option) && Collections.disjoint(modes, its)) {
                        String names =
                                its.stream().map(Mode::name).collect(Collectors.joining(" or "));
                        throw new IllegalArgumentException(option + " is for mode " + names);
                    }
                });
        if (!side.client.supports(side.layout)) {
            throw new IllegalArgumentException(
                    "--client " + side.client + " cannot run on " + String.join(" ", arguments));
        }
        for (Mode mode : modes) {
            if (!side.client.supports(mode)) {
                throw new IllegalArgumentException(
                        "--client " + side.client + " has no mode " + mode);
            }
            if (side.layout.product() == Layout.Product.RABBITMQ
                    && !RABBITMQ_MODES.contains(mode)) {
                throw new IllegalArgumentException("rabbitmq has no mode " + mode);
            }
        }
        return side;
    }
}
