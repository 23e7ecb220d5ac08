package io.waystation.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Connects to one peer, and reconnects with backoff whenever there is no connection. Confined to
 * the I/O thread.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Dialer {
    private static final int BACKOFF_MIN_MS = 20;
    private static final int BACKOFF_MAX_MS = 1_000;

    /**
     * How long a connection must stay open to count as stable. A stable connection resets the
     * reconnect backoff.
     */
    private static final long STABLE_NS = TimeUnit.SECONDS.toNanos(1);

    private static final long LOG_FAILURES_AFTER_NS = TimeUnit.SECONDS.toNanos(5);

    private final NodeId peer;
    private final Supplier<List<InetSocketAddress>> candidates;
    private final Bootstrap bootstrap;
    private final EventLoop loop;
    private final RefusalLog refusals;
    private final BooleanSupplier isConnected;
    private final int dialDelayMs;
    private @Nullable Channel channel;
    private boolean isClosed;
    private int candidate;
    private int backoffMs = BACKOFF_MIN_MS;
    private long disconnectedSinceNs = System.nanoTime();

    /**
     * Creates a dialer.
     *
     * @param candidates supplies the peer's unresolved addresses, which are empty once the peer has
     *     been removed
     * @param isConnected tests whether a connection exists, regardless of which side initiated it
     * @param dialDelayMs how long to wait for the peer to dial first, or 0 if this node is the
     *     initiator
     */
    Dialer(
            NodeId peer,
            Supplier<List<InetSocketAddress>> candidates,
            Bootstrap bootstrap,
            EventLoop loop,
            RefusalLog refusals,
            BooleanSupplier isConnected,
            int dialDelayMs) {
        this.peer = peer;
        this.candidates = candidates;
        this.bootstrap = bootstrap;
        this.loop = loop;
        this.refusals = refusals;
        this.isConnected = isConnected;
        this.dialDelayMs = dialDelayMs;
    }

    void start() {
        loop.schedule(this::dial, dialDelayMs, TimeUnit.MILLISECONDS);
    }

    /**
     * Starts a connection attempt. The host name is resolved on a separate thread, because a lookup
     * can take seconds.
     */
    private void dial() {
        List<InetSocketAddress> addresses = candidates.get();
        if (isConnected.getAsBoolean()) {
            loop.schedule(this::dial, Math.max(dialDelayMs, BACKOFF_MAX_MS), TimeUnit.MILLISECONDS);
        } else if (!isClosed && !addresses.isEmpty()) {
            InetSocketAddress next = addresses.get(Math.floorMod(candidate, addresses.size()));
            Thread.ofVirtual().name("transport-lookup-" + peer).start(() -> resolve(next));
        }
    }

    /** Makes the next attempt use the peer's other address, if it has two. */
    void skipAddress() {
        candidate++;
    }

    private void resolve(InetSocketAddress unresolved) {
        InetSocketAddress address =
                new InetSocketAddress(unresolved.getHostString(), unresolved.getPort());
        try {
            loop.execute(() -> connect(address));
        } catch (RejectedExecutionException e) {
            // The event loop has shut down, so no connection is needed.
            return;
        }
    }

    private void connect(InetSocketAddress address) {
        if (isClosed) {
            return;
        }
        if (address.isUnresolved()) {
            failed(address, "has no address");
            return;
        }
        ChannelFuture connecting = bootstrap.connect(address);
        channel = connecting.channel();
        connecting.addListener(done -> {
            if (done.isSuccess()) {
                long sinceNs = System.nanoTime();
                connecting.channel().closeFuture().addListener(end -> onDisconnected(sinceNs));
            } else {
                failed(address, "is unreachable: " + done.cause().getMessage());
            }
        });
    }

    private void onDisconnected(long sinceNs) {
        long nowNs = System.nanoTime();
        if (nowNs - sinceNs >= STABLE_NS) {
            backoffMs = BACKOFF_MIN_MS;
            disconnectedSinceNs = nowNs;
        }
        scheduleRetry();
    }

    private void failed(InetSocketAddress address, String reason) {
        skipAddress();
        if (System.nanoTime() - disconnectedSinceNs >= LOG_FAILURES_AFTER_NS) {
            refusals.add(address, peer + " " + reason);
        }
        scheduleRetry();
    }

    /** Schedules the next attempt with exponential backoff and jitter. */
    private void scheduleRetry() {
        if (!isClosed) {
            int delayMs =
                    dialDelayMs + ThreadLocalRandom.current().nextInt(backoffMs / 2, backoffMs + 1);
            backoffMs = Math.min(2 * backoffMs, BACKOFF_MAX_MS);
            loop.schedule(this::dial, delayMs, TimeUnit.MILLISECONDS);
        }
    }

    void close() {
        isClosed = true;
        if (channel != null) {
            channel.close();
        }
    }
}
