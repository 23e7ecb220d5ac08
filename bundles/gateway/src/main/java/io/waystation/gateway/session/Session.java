package io.waystation.gateway.session;

import io.waystation.spi.Check;
import io.waystation.spi.protocol.ClientSession;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.spi.protocol.topic.TopicConsumer;
import io.waystation.spi.protocol.topic.TopicProducer;
import io.waystation.spi.protocol.topic.TopicQueues;
import io.waystation.wire.body.ConsumerData;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** One client's session. Confined to its connection's thread. */
@SuppressWarnings("FutureReturnValueIgnored")
final class Session implements ClientSession {
    private static final long EXPIRY_NS = TimeUnit.MINUTES.toNanos(2);

    private final NodeView node;
    private final Caller caller;
    private final Identity identity;
    private final CallLimit limit;
    private final Routes routes;
    private final Membership membership;
    private final MasterLinks links;
    private final Renewals renewals;
    private final Holder holder;
    private final Receives receives;
    private final Producer producer;
    private long usedNs;
    private boolean isClosed;

    Session(NodeView node, Caller caller, Identity identity, CallLimit limit) {
        this.node = node;
        this.caller = caller;
        this.identity = identity;
        this.limit = limit;
        routes = new Routes(node, caller.address().getAddress());
        membership = new Membership(identity, node.access(), caller.memory());
        links = new MasterLinks(node, caller, identity, routes, membership);
        renewals = new Renewals(links);
        holder = new Holder(identity.clientId(), links, renewals, limit);
        receives = new Receives(node, links, renewals, holder);
        producer = new Producer(this, links, node);
    }

    @Override
    public CompletionStage<List<TopicQueues>> route(String topic, long timeoutMs) {
        return run("route", () -> MasterCall.poll(links, timeoutMs, () -> routes.describe(topic)));
    }

    @Override
    public TopicProducer producer() {
        return producer;
    }

    @Override
    public TopicConsumer consumer(String group) {
        return new GroupConsumer(this, links, receives, renewals, holder, group);
    }

    /** Starts an operation within the connection's limit, and counts its outcome. */
    <T> CompletableFuture<T> run(String operation, Supplier<CompletableFuture<T>> start) {
        Check.that(
                caller.loop().inEventLoop(), "A session must be called on its connection's thread");
        caller.counts().called(operation);
        caller.meter().countRequest();
        touch();
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            if (isClosed) {
                throw new ProtocolException(Reason.UNAVAILABLE, "the client's session has ended");
            }
            limit.acquire();
        } catch (ProtocolException e) {
            fail(result, e);
            return result;
        }
        CompletableFuture<T> started;
        try {
            started = start.get();
        } catch (RuntimeException e) {
            started = CompletableFuture.failedFuture(e);
        }
        started.whenComplete((value, thrown) -> {
            limit.release();
            if (thrown == null) {
                result.complete(value);
            } else {
                fail(result, Failures.of(thrown));
            }
        });
        return result;
    }

    private void fail(CompletableFuture<?> result, ProtocolException failure) {
        caller.counts().failed(failure.reason());
        result.completeExceptionally(failure);
    }

    Identity identity() {
        return identity;
    }

    Stream<String> consumerGroups() {
        return membership.consumerGroups().stream().map(ConsumerData::groupName);
    }

    long usedNs() {
        return usedNs;
    }

    void touch() {
        usedNs = System.nanoTime();
    }

    boolean isClosed() {
        return isClosed;
    }

    void tick() {
        if (isClosed) {
            return;
        }
        long nowNs = System.nanoTime();
        if (nowNs - usedNs > EXPIRY_NS && membership.checkTopics().isEmpty()) {
            abandon();
            return;
        }
        links.tick(nowNs);
        renewals.tick(nowNs);
        holder.tick();
    }

    void responsesWritten(boolean isLast) {
        holder.confirm(usedNs, isLast);
    }

    void drain() {
        receives.drain();
    }

    /**
     * Ends the session of a client that may continue on another node, and so keeps its messages.
     */
    void abandon() {
        if (!isClosed) {
            isClosed = true;
            links.close();
            membership.close();
        }
    }

    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        abandon();
        // New connections are needed, because a long poll on the old ones could take the messages
        // again.
        MasterLinks farewell =
                new MasterLinks(
                        node,
                        caller,
                        identity,
                        routes,
                        new Membership(identity, node.access(), caller.memory()));
        renewals.giveUp(farewell).whenComplete((_, _) -> farewell.close());
    }
}
