package io.waystation.management.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.launcherapi.NodeControl;
import io.waystation.launcherapi.StopCountdown;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.LocalSettings;
import io.waystation.management.core.state.Releases;
import io.waystation.spi.NodeId;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Restarts nodes. A remote node is restarted by sending a message to its coordinator. Coordinators
 * also exchange their start times, so that callers can detect when a restart has completed. Runs on
 * every node, with or without a console. Thread-safe.
 *
 * <p>A message has the format {@code "<startedMs> <user>"}. The first field is the sender's start
 * time in epoch milliseconds. The second is the user who requests the receiver's restart, or empty
 * if the message only announces the start time.
 */
@Component(service = RestartCoordinator.class, immediate = true)
public final class RestartCoordinator implements ChannelListener {

    private static final Logger LOG = LoggerFactory.getLogger(RestartCoordinator.class);
    private static final String CHANNEL = "restart";

    /**
     * Delays the local restart, so that the caller receives a response before the console stops.
     */
    private static final Executor DELAYED = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);

    private static final NodeCall<String, String> START_PROBLEM =
            new NodeCall<>("node.startProblem", String.class, String.class, Duration.ofSeconds(5))
                    .readOnly();

    private static final NodeCall<String, String> SKIP_WAIT =
            new NodeCall<>("node.skipWait", String.class, String.class, Duration.ofSeconds(5));

    private final NodeControl process;
    private final StopCountdowns countdowns;
    private final ServiceRegistration<StopCountdown> countdownListener;
    private final NodeCalls calls;
    private final NodeTransport transport;
    private final Map<NodeId, Long> startedMs = new ConcurrentHashMap<>();
    private volatile @Nullable NodeChannel channel;
    private volatile BiConsumer<String, String> announcer = (_, _) -> {};

    @Activate
    public RestartCoordinator(
            BundleContext context,
            @Reference NodeControl process,
            @Reference NodeTransport transport,
            @Reference NodeCalls calls) {
        Releases releases = new Releases();
        calls.serve(START_PROBLEM, _ -> releases.startProblem(new LocalSettings(context).saved()));
        this.calls = calls;
        this.process = process;
        this.transport = transport;
        calls.serve(
                SKIP_WAIT,
                _ -> {
                    process.skipClientWait();
                    return "";
                });
        countdowns = new StopCountdowns(transport, calls);
        countdownListener =
                context.registerService(StopCountdown.class, countdowns::announce, null);
        startedMs.put(transport.self(), Long.valueOf(context.getProperty("waystation.startedMs")));
        channel = transport.open(CHANNEL, this);
        transport.nodes().forEach(this::connected);
    }

    /** Returns a node's start time in epoch milliseconds, or 0 if the node has not reported it. */
    public long startedMs(String node) {
        return startedMs.getOrDefault(new NodeId(node), 0L);
    }

    /**
     * Sets the listener that gets the node and the user before each restart that is requested here.
     */
    public void announceTo(BiConsumer<String, String> listener) {
        announcer = listener;
    }

    /**
     * Requests a node's restart, which begins within a second.
     *
     * @param who the requesting user, for the node's log
     * @throws ManagementException FAILED if the node is not connected
     */
    public void restart(String node, String who) {
        NodeId target = new NodeId(node);
        if (target.equals(transport.self()) || isConnected(node)) {
            announcer.accept(node, who);
        }
        if (target.equals(transport.self())) {
            DELAYED.execute(process::restart);
        } else if (!send(target, who)) {
            throw Reason.FAILED.because(
                    "NODE_NOT_CONNECTED", "There is no connection to node {0} now", node);
        }
    }

    /** Like {@link #restart(String, String)}, but the node does not wait for its clients. */
    public void restartNow(String node, String who) {
        restart(node, who);
        try {
            String _ = calls.call(node, SKIP_WAIT, "");
        } catch (ManagementException e) {
            // The node may already have stopped.
            LOG.info("Node {} did not confirm that it skips its wait: {}", node, e.getMessage());
        }
    }

    /**
     * Restarts this node at once and without an announcement, which would wait for the controller.
     */
    public void restartUnannounced() {
        DELAYED.execute(process::restart);
        process.skipClientWait();
    }

    /** Returns for how many seconds a stopping node still waits for its clients, or 0. */
    public long stopsInSeconds(String node) {
        return countdowns.remainingSeconds(node);
    }

    /**
     * Checks that a node's settings file lets it start again.
     *
     * @throws ManagementException CONFLICT if it does not
     */
    void checkStartable(String node) {
        String problem;
        try {
            problem = calls.call(node, START_PROBLEM, "");
        } catch (ManagementException noResponse) {
            // An overloaded node may need a restart.
            return;
        }
        if (!problem.isEmpty()) {
            throw new ManagementException(Reason.CONFLICT, cannotStart(node, problem));
        }
    }

    /** Returns the refusal to restart a node whose settings file is invalid. */
    public static Text cannotStart(String node, String problem) {
        return Text.of(
                "RESTART_SETTINGS_INVALID",
                "Node {0} would not start again; correct its settings first: {1}",
                node,
                problem);
    }

    /** Returns whether this node is connected to the given node. */
    public boolean isConnected(String node) {
        NodeChannel open = channel;
        return open != null && open.isConnected(new NodeId(node));
    }

    private boolean send(NodeId to, String who) {
        NodeChannel open = channel;
        return open != null
                && open.send(to, UTF_8.encode(startedMs.get(transport.self()) + " " + who));
    }

    @Override
    public void connected(NodeId peer) {
        boolean _ = send(peer, "");
    }

    @Override
    public void received(NodeId from, ByteBuffer message) {
        String[] fields = UTF_8.decode(message).toString().split(" ", 2);
        startedMs.put(from, Long.parseLong(fields[0]));
        if (fields.length > 1 && !fields[1].isEmpty()) {
            LOG.info("Restart requested by {} on node {}", fields[1], from);
            process.restart();
        }
    }

    @Override
    public void disconnected(NodeId peer) {
        // Nothing needs to be cleared: the peer resends its start time when it reconnects.
    }

    @Deactivate
    public void close() {
        countdownListener.unregister();
        NodeChannel open = channel;
        if (open != null) {
            open.close();
        }
    }
}
