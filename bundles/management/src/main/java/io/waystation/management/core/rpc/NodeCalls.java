package io.waystation.management.core.rpc;

import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.core.rpc.CallMessage.Kind;
import io.waystation.management.core.rpc.NodeOutcomes.Outcome;
import io.waystation.spi.NodeId;

import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Sends and serves {@link NodeCall}s. Runs on every node. Thread-safe.
 *
 * <p>A request is delivered at most once. The transport authenticates nodes with the cluster
 * secret, and the calling node is responsible for authorizing its user. Without a secret any local
 * process could pose as a node, so only {@linkplain NodeCall#readOnly read-only} calls are served.
 */
@Component(
        service = NodeCalls.class,
        immediate = true,
        configurationPid = "io.waystation.node",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class NodeCalls implements ChannelListener, AutoCloseable {
    /**
     * The service property of components that register handlers. A request that finds no handler
     * activates these components.
     */
    public static final String HANDLER_PROPERTY = "waystation.nodeCalls=true";

    static final int CONCURRENT_REQUESTS_MAX = 32;

    private static final Logger LOG = LoggerFactory.getLogger(NodeCalls.class);

    private record Pending(NodeId node, CompletableFuture<CallMessage> response) {}

    private record Handler(boolean requiresSecret, Function<CallMessage, Object> function) {}

    /**
     * The node settings that this component reads. Declarative Services maps {@code _} in a method
     * name to {@code .} in the key.
     */
    public @interface Settings {
        String cluster_secret();
    }

    private final NodeTransport transport;
    private final boolean hasSecret;
    private final Runnable activateHandlers;
    private final Map<String, Handler> handlers = new ConcurrentHashMap<>();
    private final Map<Long, Pending> pending = new ConcurrentHashMap<>();
    private final Semaphore permits = new Semaphore(CONCURRENT_REQUESTS_MAX);

    /**
     * The next correlation id. It starts at a random value, so that a late response from before a
     * restart matches no call.
     */
    private final AtomicLong nextId = new AtomicLong(ThreadLocalRandom.current().nextLong());

    /**
     * The transport channel for node calls. It is held in a future because a request can arrive
     * before {@code transport.open} returns.
     */
    private final CompletableFuture<NodeChannel> channel = new CompletableFuture<>();

    @Activate
    public NodeCalls(
            Settings settings, BundleContext container, @Reference NodeTransport transport) {
        this(transport, !settings.cluster_secret().isEmpty(), () -> activateHandlers(container));
    }

    /** Creates an instance for use outside the OSGi container. */
    public NodeCalls(NodeTransport transport, boolean hasSecret, Runnable activateHandlers) {
        this.hasSecret = hasSecret;
        this.transport = transport;
        this.activateHandlers = activateHandlers;
        channel.complete(transport.openConfidential("management-calls", this));
    }

    /**
     * Activates the components that register call handlers. This starts the management service if
     * it is not running yet.
     */
    public static void activateHandlers(BundleContext container) {
        try {
            ServiceReference<?>[] found =
                    container.getServiceReferences((String) null, "(" + HANDLER_PROPERTY + ")");
            if (found != null) {
                Stream.of(found).forEach(container::getService);
            }
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Sets the handler of a call. Each request has its own thread, so the handler may block. */
    public <Q, R> void serve(NodeCall<Q, R> call, Function<Q, R> handler) {
        handlers.put(
                call.name(),
                new Handler(
                        call.requiresSecret(),
                        message -> handler.apply(message.read(call.request()))));
    }

    /** Removes the handler of a call. */
    public void stopServing(NodeCall<?, ?> call) {
        handlers.remove(call.name());
    }

    /**
     * Returns whether the given node can be called. This is true for the local node, and for a
     * connected node.
     */
    public boolean isReachable(String node) {
        NodeId id = new NodeId(node);
        return id.equals(transport.self()) || channel.join().isConnected(id);
    }

    /** Returns the other nodes that can be called, in the order of their names. */
    public List<String> reachablePeers() {
        return transport.nodes().stream()
                .filter(node -> !node.equals(transport.self()))
                .map(NodeId::value)
                .filter(this::isReachable)
                .sorted()
                .toList();
    }

    /**
     * Runs a call on a node, which may be this one, and waits for the response.
     *
     * @throws ManagementException whatever the handler threw; NOT_FOUND for an unknown node; FAILED
     *     if the node is unreachable, or if it does not respond, in which case the handler may have
     *     run
     */
    public <Q, R> R call(String node, NodeCall<Q, R> call, Q request) {
        NodeId target =
                transport.nodes().stream()
                        .filter(each -> each.value().equals(node))
                        .findFirst()
                        .orElseThrow(() -> Rejection.NO_NODE.exception(node));
        CallMessage message =
                CallMessage.of(Kind.REQUEST, nextId.getAndIncrement(), call.name(), request);
        CallMessage response =
                target.equals(transport.self())
                        ? handle(message, true)
                        : exchange(target, message, call.timeout());
        return response.read(call.response());
    }

    /**
     * Runs a call on every node of the cluster, including this one, in the order of their names.
     */
    public <Q, R> NodeOutcomes<R> callAll(NodeCall<Q, R> call, Q request) {
        return callAll(
                transport.nodes().stream().map(NodeId::value).sorted().toList(), call, request);
    }

    /**
     * Runs a call on several nodes at once, and waits until each has responded or failed. The wait
     * for other nodes therefore takes at most the call's timeout, however many are unreachable.
     * This node's handler runs on another thread, so the caller must hold no lock that it needs.
     */
    public <Q, R> NodeOutcomes<R> callAll(
            Collection<String> nodes, NodeCall<Q, R> call, Q request) {
        List<CompletableFuture<Outcome<R>>> outcomes = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (String node : nodes) {
                outcomes.add(
                        CompletableFuture.supplyAsync(() -> outcome(node, call, request), threads));
            }
        }
        return new NodeOutcomes<>(outcomes.stream().map(CompletableFuture::join).toList());
    }

    private <Q, R> Outcome<R> outcome(String node, NodeCall<Q, R> call, Q request) {
        try {
            return new NodeOutcomes.Responded<>(node, call(node, call, request));
        } catch (ManagementException e) {
            LOG.debug("The call {} failed on node {}: {}", call.name(), node, e.getMessage());
            return new NodeOutcomes.Unknown<>(node, e);
        }
    }

    private CallMessage exchange(NodeId node, CallMessage request, Duration timeout) {
        CompletableFuture<CallMessage> response = new CompletableFuture<>();
        pending.put(request.id(), new Pending(node, response));
        try {
            if (!channel.join().isConnected(node) || !channel.join().send(node, request.encode())) {
                throw Reason.FAILED.because(
                        "NODE_CALL_NOT_SENT", "Node {0} is unreachable or overloaded", node);
            }
            return response.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw inDoubt(node, "timed out");
        } catch (CancellationException | ExecutionException e) {
            throw inDoubt(node, "lost its connection");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw inDoubt(node, "was interrupted");
        } finally {
            pending.remove(request.id());
        }
    }

    private static ManagementException inDoubt(NodeId node, String cause) {
        return Reason.FAILED.because(
                "NODE_CALL_IN_DOUBT",
                "The request to node {0} {1}; it may have been applied",
                node,
                cause);
    }

    @Override
    public void received(NodeId from, ByteBuffer message) {
        byte[] bytes = new byte[message.remaining()];
        message.get(bytes);
        // Parse and dispatch on another thread, because the I/O thread also carries heartbeats and
        // must not be delayed.
        Thread.startVirtualThread(() -> dispatch(from, bytes));
    }

    private void dispatch(NodeId from, byte[] bytes) {
        try {
            CallMessage message = CallMessage.decode(bytes);
            Pending call = pending.get(message.id());
            if (message.kind() == Kind.REQUEST) {
                accept(from, message);
            } else if (call != null && call.node().equals(from)) {
                call.response().complete(message);
            }
        } catch (IOException e) {
            LOG.warn("Ignored a malformed management message from node {}", from);
        }
    }

    private void accept(NodeId from, CallMessage request) {
        if (!permits.tryAcquire()) {
            respond(
                    from,
                    request.error(
                            Reason.FAILED.because(
                                    "NODE_CALLS_BUSY",
                                    "Node {0} is busy; retry later",
                                    transport.self())));
            return;
        }
        try {
            respond(from, handle(request, hasSecret));
        } finally {
            permits.release();
        }
    }

    private CallMessage handle(CallMessage request, boolean isAuthenticated) {
        try {
            if (!handlers.containsKey(request.name())) {
                activateHandlers.run();
            }
            Handler handler = handlers.get(request.name());
            if (handler != null && handler.requiresSecret() && !isAuthenticated) {
                return request.error(
                        Reason.INVALID.because(
                                "CLUSTER_SECRET_MISSING",
                                "Node {0} cannot authenticate other nodes. Set cluster.secret to"
                                        + " the same value on every node",
                                transport.self()));
            }
            return handler == null
                    ? request.error(
                            Reason.FAILED.because(
                                    "NODE_CALL_UNSUPPORTED",
                                    "Node {0} is starting or does not support {1}",
                                    transport.self(),
                                    request.name()))
                    : CallMessage.of(
                            Kind.RESPONSE, request.id(), "", handler.function().apply(request));
        } catch (ManagementException e) {
            return request.error(e);
        } catch (RuntimeException | LinkageError e) {
            LOG.error("Management call {} failed", request.name(), e);
            return request.error(
                    Reason.FAILED.because(
                            "NODE_INTERNAL_ERROR",
                            "Internal error on node {0}; see its log",
                            transport.self()));
        }
    }

    private void respond(NodeId to, CallMessage response) {
        ByteBuffer bytes;
        try {
            bytes = response.encode();
        } catch (ManagementException tooLarge) {
            bytes = response.error(tooLarge).encode();
        }
        if (!channel.join().send(to, bytes)) {
            LOG.warn("Failed to send a management response to node {}", to);
        }
    }

    @Override
    public void disconnected(NodeId peer) {
        pending.values().stream()
                .filter(call -> call.node().equals(peer))
                .forEach(call -> call.response().cancel(false));
    }

    @Deactivate
    @Override
    public void close() {
        channel.join().close();
        pending.values().forEach(call -> call.response().cancel(false));
    }
}
