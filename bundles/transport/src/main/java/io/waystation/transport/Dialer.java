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

/** Keeps calling one peer, whenever there is no connection to it. On the I/O thread. */
@SuppressWarnings("FutureReturnValueIgnored")
final class Dialer {
    private static final int PAUSE_MIN_MS = 20;
    private static final int PAUSE_MAX_MS = 1_000;

    /** A connection that lasted as long was a good one. */
    private static final long GOOD_NS = TimeUnit.SECONDS.toNanos(1);

    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(5);

    private final NodeId peer;
    private final Supplier<List<InetSocketAddress>> candidates;
    private final Bootstrap bootstrap;
    private final EventLoop loop;
    private final RefusalLog refusals;
    private final BooleanSupplier isConnected;
    private final int patienceMs;
    private @Nullable Channel channel;
    private boolean isClosed;
    private int candidate;
    private int pauseMs = PAUSE_MIN_MS;
    private long missingSinceNs = System.nanoTime();

    /**
     * @param candidates supplies the peer's unresolved addresses; none once it is forgotten
     * @param isConnected whether there is a connection, by whoever called
     * @param patienceMs how long the peer may take to call first; 0: it does not
     */
    Dialer(
            NodeId peer,
            Supplier<List<InetSocketAddress>> candidates,
            Bootstrap bootstrap,
            EventLoop loop,
            RefusalLog refusals,
            BooleanSupplier isConnected,
            int patienceMs) {
        this.peer = peer;
        this.candidates = candidates;
        this.bootstrap = bootstrap;
        this.loop = loop;
        this.refusals = refusals;
        this.isConnected = isConnected;
        this.patienceMs = patienceMs;
    }

    void start() {
        loop.schedule(this::dial, patienceMs, TimeUnit.MILLISECONDS);
    }

    /** Looks the name up first, on a thread of its own: that can take seconds. */
    private void dial() {
        List<InetSocketAddress> addresses = candidates.get();
        if (isConnected.getAsBoolean()) {
            loop.schedule(this::dial, Math.max(patienceMs, PAUSE_MAX_MS), TimeUnit.MILLISECONDS);
        } else if (!isClosed && !addresses.isEmpty()) {
            InetSocketAddress next = addresses.get(Math.floorMod(candidate, addresses.size()));
            Thread.ofVirtual().name("transport-lookup-" + peer).start(() -> lookUp(next));
        }
    }

    /** Makes the next call go to the peer's other address, if it has two. */
    void skipAddress() {
        candidate++;
    }

    private void lookUp(InetSocketAddress unresolved) {
        InetSocketAddress address =
                new InetSocketAddress(unresolved.getHostString(), unresolved.getPort());
        try {
            loop.execute(() -> connect(address));
        } catch (RejectedExecutionException e) {
            // The transport has stopped.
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
        connecting.addListener(
                done -> {
                    if (done.isSuccess()) {
                        long sinceNs = System.nanoTime();
                        connecting.channel().closeFuture().addListener(end -> lost(sinceNs));
                    } else {
                        failed(address, "is unreachable: " + done.cause().getMessage());
                    }
                });
    }

    private void lost(long sinceNs) {
        long nowNs = System.nanoTime();
        if (nowNs - sinceNs >= GOOD_NS) {
            pauseMs = PAUSE_MIN_MS;
            missingSinceNs = nowNs;
        }
        dialAgain();
    }

    private void failed(InetSocketAddress address, String why) {
        skipAddress();
        if (System.nanoTime() - missingSinceNs >= PATIENCE_NS) {
            refusals.add(address, peer + " " + why);
        }
        dialAgain();
    }

    /** Later each time, and not at the same moment as others. */
    private void dialAgain() {
        if (!isClosed) {
            int inMs = patienceMs + ThreadLocalRandom.current().nextInt(pauseMs / 2, pauseMs + 1);
            pauseMs = Math.min(2 * pauseMs, PAUSE_MAX_MS);
            loop.schedule(this::dial, inMs, TimeUnit.MILLISECONDS);
        }
    }

    void close() {
        isClosed = true;
        if (channel != null) {
            channel.close();
        }
    }
}
