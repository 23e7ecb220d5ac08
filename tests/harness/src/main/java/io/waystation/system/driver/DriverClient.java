package io.waystation.system.driver;

import io.waystation.system.client.Admin;
import io.waystation.system.client.Identity;
import io.waystation.system.client.LiteConsumer;
import io.waystation.system.client.Outcome;
import io.waystation.system.client.Producer;
import io.waystation.system.client.ProducerOptions;
import io.waystation.system.client.PullConsumer;
import io.waystation.system.client.PushConsumer;
import io.waystation.system.client.PushOptions;
import io.waystation.system.client.QueueRef;
import io.waystation.system.client.Received;
import io.waystation.system.client.RocketClient;
import io.waystation.system.client.TransactionProducer;

import org.apache.rocketmq.acl.common.AclUtils;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.impl.factory.MQClientInstance;
import org.apache.rocketmq.remoting.RPCHook;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Makes clients of the version that this class was loaded with. */
final class DriverClient implements RocketClient {
    /** Quicker than the clients' 30 s: tests wait for routes and subscriptions to be known. */
    private static final int REFRESH_MS = 1000;

    /** Longer than the clients' 3 to 6 s: a slow test machine is no fault. */
    static final int TIMEOUT_MS = 30_000;

    private final String nameServer;
    private final Identity identity;
    private final @Nullable RPCHook hook;
    private final List<AutoCloseable> opened = new ArrayList<>();

    DriverClient(String nameServer, Identity identity) {
        this.nameServer = nameServer;
        this.identity = identity;
        hook = hook(identity);
    }

    private static @Nullable RPCHook hook(Identity identity) {
        if (!identity.keys().isEmpty()) {
            return AclUtils.getAclRPCHook(identity.keys());
        }
        return identity.zone().isEmpty() ? null : new DeclaredZone(identity.zone());
    }

    /** Says with each request where the client is, as 5.x does by itself for a whole process. */
    private record DeclaredZone(String name) implements RPCHook {
        @Override
        public void doBeforeRequest(String address, RemotingCommand request) {
            request.addExtField("__ZONE_NAME", name);
        }

        @Override
        public void doAfterResponse(
                String address, RemotingCommand request, RemotingCommand response) {
            // It says nothing about zones.
        }
    }

    /** Settings that all share; each client is an instance, with connections, of its own. */
    static void configure(ClientConfig client, String nameServer) {
        client.setNamesrvAddr(nameServer);
        client.setInstanceName(UUID.randomUUID().toString());
        client.setPollNameServerInterval(REFRESH_MS);
        client.setHeartbeatBrokerInterval(REFRESH_MS);
        client.setMqClientApiTimeout(TIMEOUT_MS);
    }

    /** Questions for queues and offsets; a client has to be started before. */
    static void askPatiently(MQClientInstance client) {
        client.getMQAdminImpl().setTimeoutMillis(TIMEOUT_MS);
    }

    @Override
    public Producer producer(ProducerOptions options) {
        return opened(new DriverProducer(nameServer, hook, options));
    }

    @Override
    public TransactionProducer transactionProducer(
            String group, Function<Received, Outcome> check) {
        return opened(new DriverTransactionProducer(nameServer, hook, group, check));
    }

    @Override
    public PushConsumer pushConsumer(PushOptions options, Predicate<Received> handler) {
        return opened(new DriverPushConsumer(nameServer, hook, options, 0, handler));
    }

    @Override
    public PushConsumer popConsumer(
            PushOptions options, long invisibleMs, Predicate<Received> handler) {
        return opened(new DriverPushConsumer(nameServer, hook, options, invisibleMs, handler));
    }

    @Override
    public PushConsumer replier(String group, String topic, UnaryOperator<String> answer) {
        return opened(new DriverReplier(nameServer, hook, group, topic, answer));
    }

    @Override
    public PullConsumer pullConsumer(String group) {
        return opened(new DriverPullConsumer(nameServer, hook, group));
    }

    @Override
    public LiteConsumer subscribed(String group, String topic, String expression) {
        return opened(DriverLiteConsumer.subscribed(nameServer, hook, group, topic, expression));
    }

    @Override
    public LiteConsumer assigned(String group, List<QueueRef> queues, String expression) {
        return opened(DriverLiteConsumer.assigned(nameServer, hook, group, queues, expression));
    }

    @Override
    public Admin admin() {
        return opened(new DriverAdmin(nameServer, hook));
    }

    /** All at a time: the shutdown of each waits for threads that sleep for seconds. */
    @Override
    public String mqadmin(String... command) {
        return Mqadmin.run(nameServer, hook, identity.keys(), command);
    }

    @Override
    public synchronized void close() {
        try (ExecutorService executor = Executors.newCachedThreadPool()) {
            CompletableFuture.allOf(
                            opened.stream()
                                    .map(it -> (Runnable) () -> Calls.run(it::close))
                                    .map(it -> CompletableFuture.runAsync(it, executor))
                                    .toArray(CompletableFuture[]::new))
                    .join();
        }
        opened.clear();
    }

    private synchronized <T extends AutoCloseable> T opened(T made) {
        opened.add(made);
        return made;
    }
}
