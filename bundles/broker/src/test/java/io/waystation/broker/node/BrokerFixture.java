package io.waystation.broker.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.group.GroupEngine;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.memory.MemoryGroupStore;
import io.waystation.broker.memory.MemoryLog;
import io.waystation.broker.memory.PlainStores;
import io.waystation.broker.remoting.BrokerOptions;
import io.waystation.broker.remoting.GroupTopology;
import io.waystation.broker.single.SingleReplicationStrategy;
import io.waystation.internal.access.AccessRules;
import io.waystation.internal.access.ClientChange;
import io.waystation.internal.access.OpenAccess;
import io.waystation.internal.access.RateLimit;
import io.waystation.internal.call.BrokerCall;
import io.waystation.internal.call.CallCodec;
import io.waystation.internal.env.ThreadEnvironment;
import io.waystation.internal.mastership.NoController;
import io.waystation.internal.route.BrokerRoute;
import io.waystation.internal.route.ClientZones;
import io.waystation.internal.route.PublishedAddress;
import io.waystation.internal.route.RouteOverlay;
import io.waystation.internal.route.RouteRegistry;
import io.waystation.internal.route.TopicRoute;
import io.waystation.internal.route.ZoneNetworks;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.GroupStoreProvider;
import io.waystation.internal.transport.StandaloneTransport;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.replication.ReplicationStrategy;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.body.ConsumerData;
import io.waystation.wire.body.HeartbeatData;
import io.waystation.wire.body.SubscriptionData;
import io.waystation.wire.message.StoredMessage;
import io.waystation.wire.net.IoThreads;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RemotingClient;
import io.waystation.wire.net.RemotingOptions;
import io.waystation.wire.net.RemotingServer;

import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * A broker on a loopback port with an in-memory store, and a factory for its clients. As a JUnit
 * extension, it is closed after each test.
 */
public final class BrokerFixture implements AutoCloseable, AfterEachCallback {
    /**
     * The test settings for delayed and transactional messages. Short delays keep the tests fast.
     * The high transaction check limit keeps a slow test from losing a half message.
     */
    static final GroupSetup.Pending PENDING =
            new GroupSetup.Pending(
                    List.of(20L, 40L, 60L, 80L, 100L),
                    3_600_000,
                    new GroupSetup.Transactions(100, 200, 10_000, 3_600_000));

    /** A generous timeout that only guards against hanging tests. */
    public static final long WAIT_S = 180;

    /**
     * The longest long-poll timeout that the broker allows. Tests use it so that a poll does not
     * time out before the expected event occurs.
     */
    static final long HOLD_MS = 60_000;

    final MemoryGroupStore store;
    public final Routes routes = new Routes();
    public final Broker broker;

    /** The access rules that the broker applies. */
    public volatile AccessRules rules = AccessRules.NONE;

    /** The rate limits that the broker applies. */
    public volatile List<RateLimit> rateLimits = List.of();

    /** Whether the broker accepts SOFAMQ's signature. */
    public volatile boolean acceptsSofaMqSignature;

    /** The audit entries that the broker has written. */
    public final List<ClientChange> audited = new CopyOnWriteArrayList<>();

    /** Whether the broker group is being deleted. */
    public volatile boolean isDraining;

    private volatile boolean isHandingOver;

    volatile ZoneNetworks networks = ZoneNetworks.NONE;

    private final ReplicationStrategy strategy = new SingleReplicationStrategy();
    private final NodeThreads brokerThreads = new NodeThreads();
    private final IoThreads threads = new IoThreads("test-client", 1);
    private final List<RemotingClient> clients = new ArrayList<>();

    /** An in-memory stand-in for the name server's route table. */
    public static final class Routes implements RouteRegistry {
        final Map<String, Map<GroupName, TopicRoute>> topics = new TreeMap<>();
        final Map<NodeId, BrokerRoute> brokers = new HashMap<>();

        @Override
        public synchronized void publish(
                BrokerRoute route, String externalAddress, PublishedAddress published) {
            brokers.put(route.node(), route);
        }

        @Override
        public synchronized void publishTopics(
                GroupName group, Term term, Collection<TopicRoute> changed) {
            changed.forEach(topic ->
                    topics.computeIfAbsent(
                                    topic.topic(),
                                    name -> new TreeMap<>(Comparator.comparing(GroupName::value)))
                            .put(group, topic));
        }

        @Override
        public synchronized void withdrawTopics(
                GroupName group, Term term, Collection<String> deleted) {
            deleted.stream()
                    .map(topics::get)
                    .filter(Objects::nonNull)
                    .forEach(groups -> groups.remove(group));
            topics.values().removeIf(Map::isEmpty);
        }

        @Override
        public synchronized void withdraw(GroupName group, NodeId node, Term term) {
            brokers.remove(node);
        }

        @Override
        public synchronized Collection<BrokerRoute> replicas(GroupName group) {
            return brokers.values().stream()
                    .filter(replica -> replica.group().equals(group))
                    .toList();
        }

        @Override
        public synchronized Map<GroupName, TopicRoute> queues(String topic) {
            return new LinkedHashMap<>(topics.getOrDefault(topic, Map.of()));
        }

        public synchronized boolean hasBroker() {
            return !brokers.isEmpty();
        }

        @Override
        public synchronized Set<String> localFirstTopics() {
            return topics.values().stream()
                    .flatMap(queues -> queues.values().stream())
                    .filter(TopicRoute::isLocalFirst)
                    .map(TopicRoute::topic)
                    .collect(Collectors.toSet());
        }

        @Override
        public synchronized Map<String, TopicRoute> automaticTopics() {
            Map<String, TopicRoute> automatic = new TreeMap<>();
            topics.forEach((name, queues) ->
                    queues.values().stream()
                            .filter(TopicRoute::isAutomatic)
                            .forEach(topic -> automatic.put(name, topic)));
            return automatic;
        }

        @Override
        public PublishedAddress publishedAddress(GroupName group) {
            return PublishedAddress.NONE;
        }

        @Override
        public Map<GroupName, TopicRoute> lastKnownQueues(String topic) {
            return queues(topic);
        }

        @Override
        public void setIsolated(boolean isIsolated) {}

        @Override
        public boolean isIsolated() {
            return false;
        }

        @Override
        public RouteOverlay overlay() {
            return RouteOverlay.NONE;
        }

        @Override
        public boolean isOfferedToProducers(GroupName group) {
            return true;
        }

        synchronized boolean has(String topic) {
            return topics.containsKey(topic);
        }
    }

    /** The topology of a cluster that has only this broker's group. */
    private final class OnlyGroup implements GroupTopology {
        @Override
        public List<GroupName> clusterGroups() {
            return List.of(new GroupName("broker-a"));
        }

        @Override
        public boolean isDraining() {
            return isDraining;
        }
    }

    /** A controller stub that makes no decisions, but lets a test keep a handover in progress. */
    private final class HandOverStub extends NoController {
        @Override
        public void join(LogEnd end, Consumer<GroupDecision> decisions) {
            throw new IllegalStateException("a group of one has no elections");
        }

        @Override
        public void alterInSync(GroupDecision expected, Set<NodeId> inSync) {
            throw new IllegalStateException("a group of one has no in-sync set");
        }

        @Override
        public boolean isHandingOver() {
            return isHandingOver;
        }
    }

    /**
     * A client connection, with the queue of requests that the broker has pushed to it. The test
     * must release those requests.
     */
    public record Client(RemotingChannel channel, BlockingQueue<RemotingCommand> pushed) {

        /** Sends one of management's calls, which must succeed. */
        public <Q extends Record, R extends Record> R ask(BrokerCall<Q, R> call, Q request)
                throws Exception {
            RemotingCommand response = call(BrokerFixture.call(call, request));
            assertCode(ResponseCode.SUCCESS, response);
            return CallCodec.decode(response.bodyBytes(), call.response());
        }

        public RemotingCommand call(RemotingCommand request) throws Exception {
            return start(request).get(WAIT_S, TimeUnit.SECONDS);
        }

        public CompletableFuture<RemotingCommand> start(RemotingCommand request) {
            return channel.call(request, TimeUnit.SECONDS.toMillis(WAIT_S));
        }
    }

    public BrokerFixture() {
        this(new GroupSetup.Topics(true, 4));
    }

    BrokerFixture(GroupSetup.Topics topics) {
        this(topics, PENDING);
    }

    BrokerFixture(GroupSetup.Topics topics, GroupSetup.Pending pending) {
        this(topics, pending, new MemoryGroupStore());
    }

    /** Stops this broker, and starts another on its store. */
    BrokerFixture restarted() {
        broker.close();
        return new BrokerFixture(new GroupSetup.Topics(true, 4), PENDING, store);
    }

    private BrokerFixture(
            GroupSetup.Topics topics, GroupSetup.Pending pending, MemoryGroupStore store) {
        this.store = store;
        GroupStoreProvider stores =
                new PlainStores() {
                    @Override
                    public GroupStore open(GroupName group, Path folder) {
                        return store;
                    }
                };
        broker =
                new Broker(
                        new BrokerOptions(
                                new NodeId("node-1"),
                                "default",
                                "DefaultCluster",
                                new GroupName("broker-a"),
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                                "127.0.0.1",
                                Path.of("."),
                                "single",
                                BrokerOptions.Replicas.STANDALONE,
                                topics,
                                GroupSetup.Retention.FOREVER,
                                pending,
                                new OnlyGroup()),
                        new NodeServices(
                                stores,
                                routes,
                                new ClientZones("", () -> networks),
                                new OpenAccess() {
                                    @Override
                                    public AccessRules rules() {
                                        return rules;
                                    }

                                    @Override
                                    public List<RateLimit> rateLimits() {
                                        return rateLimits;
                                    }

                                    @Override
                                    public boolean acceptsSofaMqSignature() {
                                        return acceptsSofaMqSignature;
                                    }

                                    @Override
                                    public void audit(ClientChange change) {
                                        audited.add(change);
                                    }
                                },
                                new StandaloneTransport(new NodeId("node-1")),
                                NoController.INSTANCE,
                                new ThreadEnvironment((name, failure) -> failure.printStackTrace()),
                                brokerThreads));
        attach();
    }

    void attach() {
        CompletableFuture<Boolean> master = new CompletableFuture<>();
        broker.whenReady(() -> master.complete(true));
        broker.attach(strategy);
        assertEquals(true, master.completeOnTimeout(false, WAIT_S, TimeUnit.SECONDS).join());
    }

    /**
     * Simulates a mastership handover that this broker has started as master and that is still in
     * progress.
     */
    public void startHandOver() {
        detach();
        await(() -> !routes.hasBroker());
        GroupEngine engine = broker.engine();
        engine.replication().attach(strategy, NoController.PORTS.with(new HandOverStub()));
        await(() -> engine.replica().isMaster() && routes.hasBroker());
        isHandingOver = true;
    }

    /** Lets the hand-over fail, so that this broker remains master. */
    public void abandonHandOver() {
        isHandingOver = false;
    }

    private static void await(BooleanSupplier condition) {
        long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_S);
        while (!condition.getAsBoolean()) {
            assertEquals(true, System.nanoTime() - endNs < 0, "timed out");
            Thread.onSpinWait();
        }
    }

    /** Detaches the replication strategy, so that the broker rejects writes. */
    public void detach() {
        broker.detach(strategy);
    }

    /** Blocks the broker's timer thread until the returned future is completed. */
    public CompletableFuture<Boolean> blockTimers() {
        CompletableFuture<Boolean> mayRun = new CompletableFuture<>();
        broker.timers().execute(mayRun::join);
        return mayRun;
    }

    /** Lowers the port's limit, which has no setting. */
    void limitConnections(int count) throws Exception {
        RemotingServer server = ((BrokerPort) fieldOf(broker, "port")).server();
        ((RemotingOptions) fieldOf(server, "options")).connectionsMax(count);
    }

    private static Object fieldOf(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    MemoryLog log() {
        return store.log();
    }

    public Client client() {
        BlockingQueue<RemotingCommand> pushed = new LinkedBlockingQueue<>();
        RemotingClient client =
                new RemotingClient(
                        threads,
                        (channel, request) -> pushed.add(request.retain()),
                        new RemotingOptions());
        clients.add(client);
        String endpoint = broker.endpoint();
        int port = Integer.parseInt(endpoint.substring(endpoint.indexOf(':') + 1));
        return new Client(
                client.connect(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                                (int) TimeUnit.SECONDS.toMillis(WAIT_S))
                        .join(),
                pushed);
    }

    public static RemotingCommand send(String topic, int queueId, String body, String properties) {
        return RemotingCommand.request(RequestCode.SEND_MESSAGE_V2)
                .add("a", "producers")
                .add("b", topic)
                .add("c", "TBW102")
                .add("d", 4)
                .add("e", queueId)
                .add("f", 0)
                .add("g", 1_700_000_000_000L)
                .add("h", 0)
                .add("i", properties)
                .add("j", 0)
                .add("m", false)
                .withBody(body.getBytes(StandardCharsets.UTF_8));
    }

    public static RemotingCommand pull(String group, String topic, int queueId, long offset) {
        return pull(group, topic, queueId, offset, 0x4, "*");
    }

    public static RemotingCommand pull(
            String group, String topic, int queueId, long offset, int sysFlag, String tags) {
        return RemotingCommand.request(RequestCode.PULL_MESSAGE)
                .add("consumerGroup", group)
                .add("topic", topic)
                .add("queueId", queueId)
                .add("queueOffset", offset)
                .add("maxMsgNums", 32)
                .add("sysFlag", sysFlag)
                .add("commitOffset", 0)
                .add("suspendTimeoutMillis", HOLD_MS)
                .add("subscription", tags)
                .add("subVersion", 0)
                .add("expressionType", "TAG");
    }

    public static RemotingCommand heartbeat(
            String clientId, String group, String topic, String tags) {
        return heartbeat(clientId, group, topic, tags, 1);
    }

    static RemotingCommand heartbeat(
            String clientId, String group, String topic, String tags, long version) {
        return RemotingCommand.request(RequestCode.HEART_BEAT)
                .withBody(
                        new HeartbeatData(
                                        clientId,
                                        List.of("producers"),
                                        List.of(
                                                new ConsumerData(
                                                        group,
                                                        "CONSUME_PASSIVELY",
                                                        "CLUSTERING",
                                                        "CONSUME_FROM_LAST_OFFSET",
                                                        List.of(
                                                                SubscriptionData.of(
                                                                        topic, tags, "TAG",
                                                                        version)))))
                                .encode());
    }

    /** Returns the message bodies in a pull response, and releases the response. */
    public static List<String> bodies(RemotingCommand response) {
        return messages(response).stream()
                .map(message -> StandardCharsets.UTF_8.decode(message.body()).toString())
                .toList();
    }

    /** Returns the messages in a pull response, and releases the response. */
    static List<StoredMessage> messages(RemotingCommand response) {
        assertCode(ResponseCode.SUCCESS, response);
        ByteBuffer in = ByteBuffer.wrap(response.bodyBytes());
        response.release();
        List<StoredMessage> messages = new ArrayList<>();
        for (int at = 0; at < in.limit(); ) {
            StoredMessage message = new StoredMessage().wrap(in, at);
            messages.add(message);
            at += message.totalSize();
        }
        return messages;
    }

    public static String property(String name, String value) {
        return name + (char) 1 + value + (char) 2;
    }

    public static <Q extends Record> RemotingCommand call(BrokerCall<Q, ?> call, Q request) {
        return RemotingCommand.request(WaystationRequestCode.CALL)
                .add(WaystationRequestCode.CALL_FIELD, call.name())
                .withBody(CallCodec.encode(request));
    }

    public static void assertCode(int expected, RemotingCommand response) {
        assertEquals(
                ResponseCode.describe(expected),
                ResponseCode.describe(response.code()),
                response.remark());
    }

    @Override
    public void afterEach(ExtensionContext context) {
        close();
    }

    @Override
    public void close() {
        clients.forEach(RemotingClient::close);
        broker.close();
        brokerThreads.close();
        threads.close();
    }
}
