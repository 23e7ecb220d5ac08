package io.waystation.benchmark;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.CommandLine.Outcome;
import io.waystation.system.server.MessageServer;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.ServerSettings;
import io.waystation.system.server.ServerSettings.Flush;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The deployments that the replication benchmark compares, including a standalone node as the
 * baseline.
 */
enum ReplicationSetup {
    NODE,
    NODE_SYNC,
    ROCKETMQ_SYNC,
    NODE_RAFT,
    ROCKETMQ_DLEDGER;

    private static final int PAIR = 2;
    private static final int THREE = 3;

    /**
     * A deployment that was started with empty stores.
     *
     * @param pids the process ids of the brokers: the master, which is the busiest, and any other
     *     replicas
     */
    record Running(String nameServer, List<Long> pids, List<Path> directories, Runnable shutdown)
            implements AutoCloseable {
        @Override
        public void close() {
            shutdown.run();
            directories.forEach(Session::delete);
        }
    }

    Running start(Flush flush) throws IOException, InterruptedException {
        return switch (this) {
            case NODE -> servers(ServerKind.WAYSTATION, flush, List.of(List.of()));
            case NODE_SYNC -> nodes("sync", PAIR, flush);
            case NODE_RAFT -> nodes("raft", THREE, flush);
            case ROCKETMQ_SYNC ->
                    servers(
                            ServerKind.ROCKETMQ,
                            flush,
                            List.of(
                                    List.of("brokerRole=SYNC_MASTER", "inSyncReplicas=2"),
                                    List.of("brokerRole=SLAVE", "brokerId=1")));
            case ROCKETMQ_DLEDGER -> servers(ServerKind.ROCKETMQ, flush, dLedger());
        };
    }

    private static List<List<String>> dLedger() {
        int port = FreePorts.allocate(THREE);
        String peers =
                IntStream.range(0, THREE)
                        .mapToObj(i -> "n" + i + "-127.0.0.1:" + (port + i))
                        .collect(Collectors.joining(";"));
        return IntStream.range(0, THREE)
                .mapToObj(
                        i ->
                                List.of(
                                        "enableDLegerCommitLog=true",
                                        "dLegerGroup=broker-a",
                                        "dLegerPeers=" + peers,
                                        "dLegerSelfId=n" + i))
                .toList();
    }

    /** Starts one server for each list of settings. All servers use the first one's name server. */
    private static Running servers(ServerKind kind, Flush flush, List<List<String>> settings) {
        List<MessageServer> servers = new ArrayList<>();
        for (List<String> serverSettings : settings) {
            List<String> extra = new ArrayList<>(serverSettings);
            if (!servers.isEmpty()) {
                extra.add("namesrvAddr=" + servers.getFirst().nameServer());
            }
            MessageServer server =
                    kind.create(ServerSettings.defaults().asShipped().flush(flush).with(extra));
            servers.add(server);
            server.start();
        }
        return new Running(
                servers.getFirst().nameServer(),
                servers.stream().map(server -> server.pids().getLast()).toList(),
                servers.stream().map(MessageServer::directory).toList(),
                () -> servers.forEach(MessageServer::close));
    }

    private static Running nodes(String strategy, int count, Flush flush)
            throws IOException, InterruptedException {
        Path directory = ServerKind.WAYSTATION.newDirectory();
        String started =
                cluster(
                        directory,
                        "start",
                        "--nodes=" + count,
                        "--groups=1",
                        "--strategy=" + strategy,
                        "-Dstore.flush=" + flush.name().toLowerCase(Locale.ROOT));
        JsonNode status = new ObjectMapper().readTree(cluster(directory, "status", "--json"));
        return new Running(
                started.strip().substring(started.strip().lastIndexOf('=') + 1),
                status.findValues("pid").stream().map(JsonNode::asLong).toList(),
                List.of(directory),
                () -> stop(directory));
    }

    private static void stop(Path directory) {
        try {
            String unused = cluster(directory, "stop");
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String cluster(Path directory, String command, String... options)
            throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of("local-cluster", command, "--dir=" + directory));
        all.addAll(List.of(options));
        Outcome outcome = CommandLine.run("", all.toArray(String[]::new));
        if (outcome.code() != 0) {
            throw new IllegalStateException(all + ": " + outcome.err());
        }
        return outcome.out();
    }
}
