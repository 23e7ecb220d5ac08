package io.waystation.benchmark.servers;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Option;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The command-line options that describe a set of servers. */
public final class Layout {
    /** Whose servers run. */
    public enum Product {
        WAYSTATION,
        ROCKETMQ,
        ARTEMIS,
        ACTIVEMQ,
        RABBITMQ,
        BASELINE
    }

    enum LinkMode {
        ASYNC,
        SYNC
    }

    @Option(
            names = "--side",
            required = true,
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description = "Begins a side: ${COMPLETION-CANDIDATES}.")
    Product product = Product.WAYSTATION;

    @Option(names = "--tree", description = "Installed tree of another build of Waystation.")
    @Nullable Path tree;

    @Option(
            names = "--nodes",
            description = "Nodes or brokers, 1 to 9. Several replicate synchronously.")
    int nodes = 1;

    @Option(names = "--raft", description = "Replicate with raft, DLedger or quorum queues.")
    boolean isRaft;

    @Option(names = "--async", description = "Replicate a Waystation cluster with async.")
    boolean isAsync;

    @Option(
            names = "--round-trip-us",
            description = "Microseconds that relays add between Waystation's nodes, 0 to 100000.")
    @Nullable Integer roundTripUs;

    @Option(names = "--groups", description = "Broker groups of a Waystation cluster, 1 to 64.")
    @Nullable Integer groups;

    @Option(
            names = "--link",
            description = "A second site at 10 ms round trip, and a witness: sync or async.")
    @Nullable LinkMode link;

    @Option(names = "--async-flush", description = "Acknowledge before fsync.")
    boolean isAsyncFlush;

    @Option(names = "--tls", description = "Connect with TLS, which Waystation then enforces.")
    boolean hasTls;

    @Option(
            names = "--access-control",
            description = "Require a client user, who is no administrator.")
    boolean hasAccessControl;

    @Option(
            names = "-D",
            paramLabel = "KEY=VALUE",
            description = "A setting of each node or broker.")
    Map<String, String> settings = new LinkedHashMap<>();

    @Option(
            names = "-J",
            paramLabel = "FLAG",
            description = "A JVM flag of each server, as in -J-Xmx1g.")
    List<String> jvmFlags = new ArrayList<>();

    /** Throws an {@link IllegalArgumentException} for options that the product cannot follow. */
    public void validate() {
        if (nodes < 1 || nodes > 9 || (groups != null && (groups < 1 || groups > 64))) {
            throw new IllegalArgumentException("--nodes must be 1 to 9, and --groups 1 to 64");
        }
        if (product != Product.WAYSTATION && (tree != null || groups != null || link != null)) {
            throw new IllegalArgumentException("--tree, --groups and --link are for waystation");
        }
        if ((isAsync || roundTripUs != null)
                && (product != Product.WAYSTATION || nodes == 1 || isRaft || link != null)) {
            throw new IllegalArgumentException(
                    "--async and --round-trip-us are for several nodes of waystation, without"
                            + " --raft and --link");
        }
        if (roundTripUs != null && (roundTripUs < 0 || roundTripUs > 100_000)) {
            throw new IllegalArgumentException("--round-trip-us must be 0 to 100000");
        }
        if (product != Product.WAYSTATION && product != Product.ROCKETMQ) {
            validatePeer();
        }
        if (link != null && isSecured()) {
            throw new IllegalArgumentException("--link excludes --tls and --access-control");
        }
        if (tree != null && !Files.isExecutable(tree.resolve("bin/waystation"))) {
            throw new IllegalArgumentException("--tree " + tree + " has no bin/waystation");
        }
    }

    private void validatePeer() {
        boolean isValid =
                switch (product) {
                    case ARTEMIS -> nodes <= 2 && !isRaft;
                    case RABBITMQ -> isRaft && jvmFlags.isEmpty();
                    default -> nodes == 1 && !isRaft;
                };
        if (!isValid || isAsyncFlush || isSecured() || !settings.isEmpty()) {
            throw new IllegalArgumentException(
                    switch (product) {
                        case ARTEMIS -> "A server option of artemis must be -J or --nodes 2";
                        case RABBITMQ -> "rabbitmq needs --raft, and otherwise takes only --nodes";
                        default ->
                                "The only server option of "
                                        + product.name().toLowerCase(Locale.ROOT)
                                        + " is -J";
                    });
        }
    }

    /**
     * Returns the servers, which have not been started.
     *
     * @param protocols the plugin protocols that clients use, such as {@code grpc}
     */
    public Servers create(List<String> protocols) {
        return switch (product) {
            case WAYSTATION -> new WaystationServers(this, protocols);
            case ROCKETMQ -> new RocketMqServers(this, protocols.contains("grpc"));
            case ARTEMIS, ACTIVEMQ -> new PeerServer(this);
            case RABBITMQ -> new RabbitMqServers(nodes);
            case BASELINE -> new BaselineServer(jvmFlags);
        };
    }

    public Product product() {
        return product;
    }

    public Optional<Path> otherTree() {
        return Optional.ofNullable(tree).map(Path::toAbsolutePath);
    }

    public boolean hasAccessControl() {
        return hasAccessControl;
    }

    public boolean isSecured() {
        return hasTls || hasAccessControl;
    }
}
