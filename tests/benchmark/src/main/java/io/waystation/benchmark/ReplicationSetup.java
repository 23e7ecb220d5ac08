package io.waystation.benchmark;

import io.waystation.benchmark.dr.Deployment;
import io.waystation.benchmark.driver.Clients;
import io.waystation.benchmark.load.SendLoad;
import io.waystation.benchmark.load.Waits;
import io.waystation.benchmark.servers.RocketMqGroup;
import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.LocalCluster;
import io.waystation.drill.cluster.NodeStatus;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.system.server.MessageServer;
import io.waystation.system.server.ProcessCost;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.ServerSettings;

import org.apache.rocketmq.client.producer.DefaultMQProducer;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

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
    record Running(String nameServer, List<Long> pids, Path directory, Runnable shutdown)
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
        }
    }

    /** Starts the deployment, as a pair if it is a master with slaves. */
    Running start() {
        return start(PAIR);
    }

    /**
     * Starts the deployment with one broker group.
     *
     * @param syncReplicas the number of replicas of a master with slaves; Raft always has three
     */
    Running start(int syncReplicas) {
        ServerSettings shipped = ServerSettings.defaults().asShipped();
        return switch (this) {
            case NODE -> servers(List.of(ServerKind.WAYSTATION.create(shipped)));
            case ROCKETMQ -> servers(RocketMqGroup.create(1, false, shipped));
            case NODE_SYNC -> nodes("sync", syncReplicas, Map.of());
            case NODE_RAFT -> nodes("raft", THREE, Map.of());
            case ROCKETMQ_SYNC -> servers(RocketMqGroup.create(syncReplicas, false, shipped));
            case ROCKETMQ_DLEDGER -> servers(RocketMqGroup.create(THREE, true, shipped));
        };
    }

    private static Running servers(List<MessageServer> servers) {
        servers.forEach(MessageServer::start);
        return new Running(
                servers.getFirst().nameServer(),
                servers.stream().map(server -> server.pids().getLast()).toList(),
                servers.getFirst().directory(),
                () -> {
                    servers.forEach(MessageServer::close);
                    servers.forEach(server -> Directories.delete(server.directory()));
                });
    }

    /** Starts a local cluster with one group. */
    static Running nodes(String strategy, int count, Map<String, String> settings) {
        Deployment nodes = new Deployment(new ClusterPlan(count, 1, strategy, settings));
        LocalCluster cluster = nodes.cluster();
        cluster.start(Waits.LIMIT);
        return new Running(
                cluster.nameServers(),
                cluster.status().nodes().stream().map(NodeStatus::pid).toList(),
                nodes.directory(),
                nodes::close);
    }
}
