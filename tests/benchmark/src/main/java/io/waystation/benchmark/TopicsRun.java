package io.waystation.benchmark;

import io.waystation.benchmark.driver.Clients;
import io.waystation.benchmark.load.SendLoad;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.system.server.MessageServer;
import io.waystation.system.server.ProcessCost;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.ServerSettings;
import io.waystation.system.wire.RawConnection;
import io.waystation.system.wire.RawConnection.Response;

import org.apache.rocketmq.client.producer.DefaultMQProducer;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;

/** Benchmarks a node with many topics by sending to and pulling from every queue. */
final class TopicsRun {
    private static final int CREATE_TOPIC = 17;
    private static final int SEND_V2 = 310;
    private static final int PULL = 11;
    private static final int ROUTE = 105;
    private static final int SUCCESS = 0;
    private static final int THREADS = 8;

    private final int topics;
    private final int queues;
    private final MessageServer server =
            ServerKind.WAYSTATION.create(ServerSettings.defaults().asShipped());
    private final ProcessCost cost = new ProcessCost(server::pids);

    TopicsRun(int topics, int queues) {
        this.topics = topics;
        this.queues = queues;
    }

    /**
     * The measurements of the run.
     *
     * @param rssAnonMiB the anonymous resident memory after a send to and a pull from every queue
     * @param restartSeconds the time from kill -9 to the first acknowledged send of a running
     *     client
     * @param restartedMiB the anonymous resident memory after the restart and another pull from
     *     every queue
     */
    record Result(
            int topics,
            int queues,
            double makeSeconds,
            double sendSeconds,
            double pullSeconds,
            double rssAnonMiB,
            double restartSeconds,
            double restartedMiB) {}

    Result run() {
        server.start();
        DefaultMQProducer producer = Clients.producer(server.nameServer());
        try {
            double makeSeconds = forEachTopic(server.brokerAddress(), this::createTopic);
            forEachTopic(server.nameServer(), this::route);
            double sendSeconds = forEachTopic(server.brokerAddress(), this::send);
            double pullSeconds = forEachTopic(server.brokerAddress(), this::pull);
            double rssAnonMiB = cost.rssAnonMiB();
            server.kill();
            double restartSeconds = FirstSend.seconds(server, producer);
            forEachTopic(server.brokerAddress(), this::pull);
            forEachTopic(server.nameServer(), this::route);
            return new Result(
                    topics,
                    queues,
                    makeSeconds,
                    sendSeconds,
                    pullSeconds,
                    rssAnonMiB,
                    restartSeconds,
                    cost.rssAnonMiB());
        } finally {
            producer.shutdown();
            server.close();
            Directories.delete(server.directory());
        }
    }

    /** Runs an action for each topic on several threads and returns the elapsed time in seconds. */
    private double forEachTopic(String address, BiConsumer<RawConnection, String> action) {
        long startNs = System.nanoTime();
        List<Future<?>> running = new ArrayList<>();
        try (ExecutorService executor = Executors.newFixedThreadPool(THREADS)) {
            for (int thread = 0; thread < THREADS; thread++) {
                int first = thread;
                running.add(
                        executor.submit(() -> {
                            try (RawConnection connection = RawConnection.open(address)) {
                                for (int i = first; i < topics; i += THREADS) {
                                    action.accept(connection, "T-" + i);
                                }
                            }
                        }));
            }
            for (Future<?> thread : running) {
                thread.get();
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException(server.logTail(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return (System.nanoTime() - startNs) / 1e9;
    }

    private void createTopic(RawConnection connection, String topic) {
        Map<String, String> fields =
                Map.of(
                        "topic", topic,
                        "defaultTopic", "TBW102",
                        "readQueueNums", Integer.toString(queues),
                        "writeQueueNums", Integer.toString(queues),
                        "perm", "6",
                        "topicFilterType", "SINGLE_TAG",
                        "topicSysFlag", "0",
                        "order", "false");
        check(connection.call(CREATE_TOPIC, fields, ""));
    }

    private void route(RawConnection connection, String topic) {
        check(connection.call(ROUTE, Map.of("topic", topic), ""));
    }

    private void send(RawConnection connection, String topic) {
        String body = "x".repeat(SendLoad.BODY_BYTES);
        for (int queue = 0; queue < queues; queue++) {
            Map<String, String> fields = new HashMap<>();
            fields.putAll(Map.of("a", "P-topics", "b", topic, "c", "TBW102", "d", "8"));
            fields.putAll(Map.of("e", Integer.toString(queue), "f", "0", "h", "0", "i", ""));
            fields.putAll(Map.of("g", "0", "j", "0", "k", "false", "m", "false"));
            check(connection.call(SEND_V2, fields, body));
        }
    }

    private void pull(RawConnection connection, String topic) {
        for (int queue = 0; queue < queues; queue++) {
            Map<String, String> fields = new HashMap<>();
            fields.putAll(Map.of("consumerGroup", "G-topics", "topic", topic, "sysFlag", "4"));
            fields.putAll(Map.of("queueId", Integer.toString(queue), "queueOffset", "0"));
            fields.putAll(Map.of("maxMsgNums", "32", "commitOffset", "0", "subVersion", "0"));
            fields.putAll(Map.of("suspendTimeoutMillis", "0", "subscription", "*"));
            fields.put("expressionType", "TAG");
            check(connection.call(PULL, fields, ""));
        }
    }

    private static void check(Response response) {
        if (response.code() != SUCCESS) {
            throw new IllegalStateException(response.toString());
        }
    }
}
