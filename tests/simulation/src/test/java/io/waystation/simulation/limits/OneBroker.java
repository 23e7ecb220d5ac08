package io.waystation.simulation.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.lifecycle.GroupStatus;
import io.waystation.broker.node.Broker;
import io.waystation.broker.node.NodeServices;
import io.waystation.broker.node.NodeThreads;
import io.waystation.broker.remoting.BrokerOptions;
import io.waystation.broker.single.SingleReplicationStrategy;
import io.waystation.internal.access.OpenAccess;
import io.waystation.internal.env.ThreadEnvironment;
import io.waystation.internal.mastership.NoController;
import io.waystation.internal.route.ClientZones;
import io.waystation.internal.route.RouteRegistry;
import io.waystation.internal.route.ZoneNetworks;
import io.waystation.internal.transport.StandaloneTransport;
import io.waystation.nameserver.LocalNameServer;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.store.lmdb.LmdbGroupStoreProvider;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.TextTable;
import io.waystation.wire.message.StoredMessage;
import io.waystation.wire.net.IoThreads;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RemotingClient;
import io.waystation.wire.net.RemotingOptions;
import io.waystation.wire.net.RequestRouter;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** A standalone broker on a real store, with a name server and one client connection. */
public final class OneBroker implements AutoCloseable {
    /**
     * How long a test waits for any response or expected condition. The limit only prevents a
     * failing test from hanging.
     */
    static final int TIMEOUT_MS = Integer.getInteger("limits.timeoutMs", 120_000);

    /** Exceptions that escaped from the broker's tasks. */
    final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

    /** The bodies of the offset reset requests that the broker has sent to the client. */
    final Queue<String> resets = new ConcurrentLinkedQueue<>();

    /** The cluster features of the broker. A change takes effect at the next {@link #reopen}. */
    ClusterFeatures features;

    private static final GroupSetup.Topics DEFAULT_RULES = new GroupSetup.Topics(true, 4);

    private final GroupSetup.Topics rules;
    private final Path directory;
    private final LocalNameServer nameServer = new LocalNameServer();
    private final NodeThreads threads;
    private final IoThreads clientThreads = new IoThreads("limits-client", 1);
    private final RemotingClient client =
            new RemotingClient(
                    clientThreads,
                    new RequestRouter()
                            .on(
                                    RequestCode.RESET_CONSUMER_CLIENT_OFFSET,
                                    (channel, request) ->
                                            resets.add(
                                                    request.body()
                                                            .toString(StandardCharsets.UTF_8))),
                    new RemotingOptions());
    private Broker broker;
    private RemotingChannel connection;

    public OneBroker(Path directory) {
        this(directory, new NodeThreads());
    }

    OneBroker(Path directory, NodeThreads threads) {
        this(directory, threads, DEFAULT_RULES, ClusterFeatures.latest());
    }

    OneBroker(
            Path directory,
            NodeThreads threads,
            GroupSetup.Topics rules,
            ClusterFeatures features) {
        this.rules = rules;
        this.features = features;
        this.directory = directory;
        this.threads = threads;
        open();
        attach();
    }

    private void open() {
        Map<String, Object> smallFiles =
                Map.of(
                        "store.state.bytesMax",
                        64L << 20,
                        "store.journal.firstFileBytes",
                        1L << 20,
                        "store.journal.fileBytes",
                        8L << 20);
        broker =
                new Broker(
                        options(directory, rules),
                        new NodeServices(
                                new LmdbGroupStoreProvider(smallFiles),
                                nameServer.registry(),
                                new ClientZones("", () -> ZoneNetworks.NONE),
                                new OpenAccess(),
                                new StandaloneTransport(new NodeId("n1")),
                                NoController.INSTANCE,
                                new ThreadEnvironment(
                                        (name, failure) -> failures.add(failure), features),
                                threads));
        connection = connect();
    }

    static BrokerOptions options(Path directory) {
        return options(directory, DEFAULT_RULES);
    }

    private static BrokerOptions options(Path directory, GroupSetup.Topics rules) {
        return new BrokerOptions(
                new NodeId("n1"),
                "default",
                "DefaultCluster",
                new GroupName("broker-a"),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                "127.0.0.1",
                directory,
                "single",
                BrokerOptions.Replicas.STANDALONE,
                rules,
                GroupSetup.Retention.FOREVER,
                new GroupSetup.Pending(
                        List.of(30L), 3_600_000, new GroupSetup.Transactions(200, 100, 1, 1_000)));
    }

    /**
     * Attaches the single-replica replication strategy to the broker, and waits until the broker is
     * master.
     */
    public void attach() {
        broker.attach(new SingleReplicationStrategy());
        await("a master", this::isMaster);
    }

    /**
     * Restarts the broker. It has no replication strategy, and so is not master, until {@link
     * #attach} is called.
     */
    public void reopen() {
        broker.close();
        open();
    }

    boolean isMaster() {
        return broker.status().role() == GroupStatus.Role.MASTER;
    }

    public String nameServer() {
        return nameServer.endpoint();
    }

    RouteRegistry routes() {
        return nameServer.registry();
    }

    RemotingCommand callNameServer(RemotingCommand request) {
        RemotingCommand response =
                client.connect(addressOf(nameServer()), TIMEOUT_MS)
                        .join()
                        .call(request, TIMEOUT_MS)
                        .join();
        return response.withBody(response.bodyBytes());
    }

    InetSocketAddress address() {
        return addressOf(broker.endpoint());
    }

    private static InetSocketAddress addressOf(String endpoint) {
        return new InetSocketAddress(
                InetAddress.getLoopbackAddress(),
                Integer.parseInt(endpoint.substring(endpoint.indexOf(':') + 1)));
    }

    RemotingChannel connect() {
        return client.connect(address(), TIMEOUT_MS).join();
    }

    /** Sends a request and returns the response. The caller need not release the response. */
    RemotingCommand call(RemotingCommand request) {
        return start(request).join();
    }

    CompletableFuture<RemotingCommand> start(RemotingCommand request) {
        return connection
                .call(request, TIMEOUT_MS)
                .thenApply(response -> response.withBody(response.bodyBytes()));
    }

    void sendOneWay(RemotingCommand request) {
        connection.sendOneWay(request);
    }

    RemotingCommand expect(int code, RemotingCommand request) {
        RemotingCommand response = call(request);
        assertEquals(code, response.code(), response.remark());
        return response;
    }

    RemotingCommand ok(RemotingCommand request) {
        return expect(ResponseCode.SUCCESS, request);
    }

    /** Repeats a pull or POP request until it returns messages. */
    List<StoredMessage> receive(Supplier<RemotingCommand> request) {
        List<StoredMessage> received = new ArrayList<>();
        await(
                "messages of " + request.get().optionalText("topic"),
                () -> received.addAll(Requests.messages(call(request.get()))));
        return received;
    }

    /** Waits for the message at an offset of queue 0. */
    StoredMessage message(String topic, long offset) {
        return receive(() -> Requests.pull("reader", topic, 0, offset)).getFirst();
    }

    /**
     * Returns the subjects of the {@code SET_ASIDE} alarms, which report items that the broker
     * could not process.
     */
    List<String> setAside() {
        RemotingCommand runtime = ok(RemotingCommand.request(RequestCode.GET_BROKER_RUNTIME_INFO));
        return ReplicaAlarm.listIn(TextTable.decode(runtime.bodyBytes())).stream()
                .filter(alarm -> alarm.kind().equals("SET_ASIDE"))
                .map(ReplicaAlarm::subject)
                .toList();
    }

    void await(String description, BooleanSupplier condition) {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
        while (!condition.getAsBoolean()) {
            assertTrue(
                    System.nanoTime() - deadlineNs < 0,
                    () ->
                            "Timed out waiting for "
                                    + description
                                    + "; first failure: "
                                    + failures.peek());
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }

    @Override
    public void close() {
        client.close();
        broker.close();
        threads.close();
        clientThreads.close();
        nameServer.close();
    }
}
