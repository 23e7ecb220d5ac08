package io.waystation.benchmark;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.benchmark.driver.Clients;
import io.waystation.benchmark.load.SendLoad;
import io.waystation.benchmark.servers.RocketMqGroup;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.CommandLine.Outcome;
import io.waystation.system.server.MessageServer;
import io.waystation.system.server.ProcessCost;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.ServerSettings;

import org.apache.rocketmq.client.producer.DefaultMQProducer;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The deployments of the {@code limits} and {@code growth} commands. */
enum ReplicationSetup {
    NODE,
    ROCKETMQ,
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

        /** Returns the combined cost of all brokers. */
        ProcessCost cost() {
            return new ProcessCost(() -> pids);
        }

        /** Creates topics with a new producer, and lets {@code action} send to them. */
        void send(List<String> topics, Consumer<SendLoad> action) {
            DefaultMQProducer producer = Clients.producer(nameServer);
            try {
                topics.forEach(topic -> Clients.createTopic(producer, topic));
                action.accept(Clients.load(producer, topics));
            } finally {
                producer.shutdown();
            }
        }

        @Override
        public void close() {
            shutdown.run();
            directories.forEach(Directories::delete);
        }
    }

    /** Starts the deployment, as a pair if it is a master with slaves. */
    Running start() throws IOException, InterruptedException {
        return start(PAIR);
    }

    /**
     * Starts the deployment with one broker group.
     *
     * @param syncReplicas the number of replicas of a master with slaves; Raft always has three
     */
    Running start(int syncReplicas) throws IOException, InterruptedException {
        ServerSettings shipped = ServerSettings.defaults().asShipped();
        return switch (this) {
            case NODE -> servers(List.of(ServerKind.WAYSTATION.create(shipped)));
            case ROCKETMQ -> servers(RocketMqGroup.create(1, false, shipped));
            case NODE_SYNC -> nodes("sync", syncReplicas);
            case NODE_RAFT -> nodes("raft", THREE);
            case ROCKETMQ_SYNC -> servers(RocketMqGroup.create(syncReplicas, false, shipped));
            case ROCKETMQ_DLEDGER -> servers(RocketMqGroup.create(THREE, true, shipped));
        };
    }

    private static Running servers(List<MessageServer> servers) {
        servers.forEach(MessageServer::start);
        return new Running(
                servers.getFirst().nameServer(),
                servers.stream().map(server -> server.pids().getLast()).toList(),
                servers.stream().map(MessageServer::directory).toList(),
                () -> servers.forEach(MessageServer::close));
    }

    /** Starts a local cluster whose nodes have the given {@code key=value} settings. */
    static Running nodes(String strategy, int count, String... settings)
            throws IOException, InterruptedException {
        Path directory = ServerKind.WAYSTATION.newDirectory();
        String[] options =
                Stream.concat(
                                Stream.of(
                                        "--nodes=" + count, "--groups=1", "--strategy=" + strategy),
                                Stream.of(settings).map("-D"::concat))
                        .toArray(String[]::new);
        String started = cluster(directory, "start", options);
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
