package io.waystation.management.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.spi.NodeId;
import io.waystation.spi.transport.ChannelListener;
import io.waystation.spi.transport.NodeChannel;
import io.waystation.spi.transport.NodeTransport;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Has nodes restart: this one, and others by a word to the same part there. They also tell each
 * other since when they run, by which one sees that a restart is over. On every node, with a
 * console or without. Any thread.
 *
 * <p>A message is the time of the sender's start, in ms since 1970, and behind a blank who wants
 * the receiver to restart; nobody does where nothing follows.
 */
@Component(service = RestartCoordinator.class, immediate = true)
public final class RestartCoordinator implements ChannelListener {

    private static final Logger LOG = LoggerFactory.getLogger(RestartCoordinator.class);
    private static final String CHANNEL = "restart";

    /** What the launcher offers. */
    private static final String RESTART = "(waystation.node=restart)";

    /** So that whoever asked gets an answer before the console is stopped, too. */
    private static final Executor SOON = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);

    private final BundleContext context;
    private final NodeTransport transport;
    private final Map<NodeId, Long> startedMs = new ConcurrentHashMap<>();
    private volatile @Nullable NodeChannel channel;

    @Activate
    public RestartCoordinator(BundleContext context, @Reference NodeTransport transport) {
        this.context = context;
        this.transport = transport;
        startedMs.put(transport.self(), ManagementFactory.getRuntimeMXBean().getStartTime());
        channel = transport.open(CHANNEL, this);
        transport.nodes().forEach(this::connected);
    }

    /** When a node was started, in ms since 1970; 0 while it has not told. */
    public long startedMs(String node) {
        return startedMs.getOrDefault(new NodeId(node), 0L);
    }

    /**
     * Tells a node to restart; it begins within a second.
     *
     * @param who wants it, for its log
     * @throws ManagementException FAILED when there is no connection to it
     */
    public void restart(String node, String who) {
        NodeId wanted = new NodeId(node);
        if (wanted.equals(transport.self())) {
            SOON.execute(this::restart);
        } else if (!send(wanted, who)) {
            throw new ManagementException(
                    Reason.FAILED, "There is no connection to node " + node + " now");
        }
    }

    /** Returns whether this node has a connection to another. */
    public boolean isConnected(String node) {
        NodeChannel open = channel;
        return open != null && open.isConnected(new NodeId(node));
    }

    private void restart() {
        try {
            for (ServiceReference<Runnable> offered :
                    context.getServiceReferences(Runnable.class, RESTART)) {
                context.getService(offered).run();
            }
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private boolean send(NodeId to, String who) {
        NodeChannel open = channel;
        return open != null
                && open.send(to, UTF_8.encode(startedMs.get(transport.self()) + " " + who));
    }

    @Override
    public void connected(NodeId peer) {
        boolean unused = send(peer, "");
    }

    @Override
    public void received(NodeId from, ByteBuffer message) {
        String[] said = UTF_8.decode(message).toString().split(" ", 2);
        startedMs.put(from, Long.parseLong(said[0]));
        if (said.length > 1 && !said[1].isEmpty()) {
            LOG.info("Restart requested by {} on node {}", said[1], from);
            restart();
        }
    }

    @Override
    public void disconnected(NodeId peer) {
        // It tells again with the next connection.
    }

    @Deactivate
    public void close() {
        NodeChannel open = channel;
        if (open != null) {
            open.close();
        }
    }
}
