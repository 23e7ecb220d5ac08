package io.waystation.client;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.BrokerData;
import io.waystation.wire.body.ClusterInfo;
import io.waystation.wire.body.QueueData;
import io.waystation.wire.body.TopicRouteData;
import io.waystation.wire.header.RouteRequestHeader;
import io.waystation.wire.message.Names;
import io.waystation.wire.net.IoThreads;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RemotingOptions;
import io.waystation.wire.net.RemotingServer;
import io.waystation.wire.net.RequestRouter;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** A fake name server with {@link FakeBroker}s, and a factory for clients that connect to them. */
final class FakeCluster implements AutoCloseable {

    static final String TOPIC = "T";
    static final int QUEUES = 2;
    private static final long WAIT_S = 180;
    private static final long POLL_NS = 100_000;

    final List<FakeBroker> brokers = new CopyOnWriteArrayList<>();
    final AtomicInteger routeRequests = new AtomicInteger();
    private final IoThreads threads = new IoThreads("fake", 2);
    private final RemotingServer nameServer;
    private final List<Waystation> clients = new ArrayList<>();
    private final List<FakeBroker> replaced = new ArrayList<>();
    private final Set<RemotingChannel> watchers = ConcurrentHashMap.newKeySet();
    private volatile boolean isWithoutMasters;

    /**
     * If true, the name server serves a route for the auto-create template topic. It never serves a
     * route for the topics that are auto-created from it.
     */
    volatile boolean autoCreatesTopics;

    /** The published address of the brokers; empty if they have none. */
    volatile String balancer = "";

    /** Route requests get their responses once this is complete. */
    volatile CompletableFuture<Void> routeDelay = CompletableFuture.allOf();

    FakeCluster(int brokerCount) {
        for (int i = 0; i < brokerCount; i++) {
            brokers.add(new FakeBroker("broker-" + (char) ('a' + i), threads));
        }
        RequestRouter router =
                new RequestRouter()
                        .on(RequestCode.GET_ROUTEINFO_BY_TOPIC, this::routeAfterDelay)
                        .on(RequestCode.GET_BROKER_CLUSTER_INFO, this::cluster);
        try {
            nameServer =
                    RemotingServer.start(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                            threads,
                            router,
                            new RemotingOptions());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void routeAfterDelay(RemotingChannel channel, RemotingCommand request) {
        var _ = routeDelay.thenRun(() -> route(channel, request));
    }

    private void route(RemotingChannel channel, RemotingCommand request) {
        routeRequests.incrementAndGet();
        String topic = request.requiredText("topic");
        if (request.optionalBoolean("watch", false)) {
            watchers.add(channel);
        }
        boolean known =
                topic.equals(TOPIC)
                        || topic.startsWith(Names.RETRY_PREFIX)
                        || (autoCreatesTopics && topic.equals(Names.AUTO_CREATE_TOPIC));
        if (!known) {
            channel.respond(request.response(ResponseCode.TOPIC_NOT_EXIST, "no " + topic));
            return;
        }
        List<QueueData> queueDatas = new ArrayList<>();
        int queues = Names.isRetryTopic(topic) ? 1 : QUEUES;
        for (FakeBroker broker : brokers) {
            queueDatas.add(new QueueData(broker.name, queues, queues, 6, 0));
        }
        channel.respond(
                request.response(0)
                        .withBody(new TopicRouteData(masters(), queueDatas, null).encode()));
    }

    private void cluster(RemotingChannel channel, RemotingCommand request) {
        channel.respond(request.response(0).withBody(new ClusterInfo(masters()).encode()));
    }

    private List<BrokerData> masters() {
        List<BrokerData> masters = new ArrayList<>();
        for (FakeBroker broker : brokers) {
            long id = isWithoutMasters ? 1 : 0;
            BrokerData group = new BrokerData("C", broker.name, Map.of(id, broker.address()), null);
            masters.add(balancer.isEmpty() ? group : group.withPublishedAddress(balancer));
        }
        return masters;
    }

    /** Adds a broker to the routes and notifies the watching clients. */
    FakeBroker addBroker() {
        FakeBroker added = new FakeBroker("broker-" + (char) ('a' + brokers.size()), threads);
        brokers.add(added);
        for (RemotingChannel watcher : watchers) {
            watcher.sendOneWay(
                    RemotingCommand.request(RouteRequestHeader.CHANGED).add("topic", TOPIC));
        }
        return added;
    }

    /**
     * Replaces the first broker in the routes with a new one of the same name at another address.
     */
    FakeBroker failOver() {
        FakeBroker next = new FakeBroker(broker().name, threads);
        replaced.add(broker());
        brokers.set(0, next);
        return next;
    }

    /** Sets whether the routes list all brokers as slaves instead of masters. */
    void withoutMasters(boolean without) {
        isWithoutMasters = without;
    }

    void moveTopicToNewBroker() {
        replaced.add(brokers.set(0, new FakeBroker("broker-z", threads)));
    }

    FakeBroker broker() {
        return brokers.get(0);
    }

    String nameServer() {
        return "127.0.0.1:" + nameServer.address().getPort();
    }

    /**
     * Creates a client whose timeouts are long enough not to expire on an overloaded test machine.
     */
    Waystation client() {
        int timeoutMs = (int) TimeUnit.SECONDS.toMillis(WAIT_S);
        return client(
                ClientOptions.of(nameServer())
                        .connectTimeoutMs(timeoutMs)
                        .callTimeoutMs(timeoutMs));
    }

    Waystation client(ClientOptions options) {
        Waystation client = Waystation.connect(options);
        clients.add(client);
        return client;
    }

    static ProducerOptions producer() {
        return ProducerOptions.group("PG").timeoutMs(170_000).attemptTimeoutMs(160_000);
    }

    static ConsumerOptions consumer(String group) {
        return ConsumerOptions.group(group)
                .subscribe(TOPIC)
                .startFrom(StartFrom.earliest())
                .rebalanceMs(100)
                .commitMs(20)
                .redeliverMs(20)
                .threads(4);
    }

    static void await(String description, BooleanSupplier condition) {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_S);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadlineNs > 0) {
                throw new AssertionError("not in time: " + description);
            }
            // Park instead of spinning, so that the threads under test get the CPU.
            LockSupport.parkNanos(POLL_NS);
        }
    }

    @Override
    public void close() {
        clients.forEach(Waystation::close);
        brokers.forEach(FakeBroker::close);
        replaced.forEach(FakeBroker::close);
        nameServer.close();
        threads.close();
    }
}
