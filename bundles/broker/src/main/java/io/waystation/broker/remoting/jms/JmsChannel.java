package io.waystation.broker.remoting.jms;

import io.netty.buffer.PooledByteBufAllocator;
import io.waystation.broker.jms.request.ClientLink;
import io.waystation.broker.rate.RateLimits;
import io.waystation.broker.remoting.session.ClientProfile;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.net.AcceptedConnection;
import io.waystation.wire.net.NumberReader;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/** Adapts a client's socket to the JMS service's {@link ClientLink}. Thread-safe. */
final class JmsChannel implements ClientLink {
    /** The total size of in-flight requests above which reading from the socket is paused. */
    private static final long PAUSE_BYTES = 4 << 20;

    private final RemotingChannel channel;
    private final JmsPacer pacer;
    private final AtomicReference<@Nullable Runnable> onWritable = new AtomicReference<>();
    private volatile boolean isClosed;
    private volatile boolean isRemote;
    private volatile @Nullable NumberReader acknowledged;
    private long unansweredBytes;
    private boolean isPaused;

    private JmsChannel(RemotingChannel channel, RateLimits limits) {
        this.channel = channel;
        pacer = new JmsPacer(limits, this::addUnanswered);
        channel.onClose(pacer::flush);
    }

    /**
     * Returns the {@code JmsChannel} of a client connection, creating it on first use. Must be
     * called on the connection's I/O thread.
     */
    static JmsChannel of(RemotingChannel channel, RateLimits limits) {
        JmsChannel link = channel.attribute(JmsChannel.class);
        if (link == null) {
            link = new JmsChannel(channel, limits);
            channel.attach(JmsChannel.class, link);
        }
        return link;
    }

    JmsPacer pacer() {
        return pacer;
    }

    /**
     * Adds the size of a request to the in-flight total, and applies back pressure. A negative size
     * accounts for a completed request.
     */
    synchronized void addUnanswered(long bytes) {
        channel.flow().addRequestBytes(bytes);
        unansweredBytes += bytes;
        if (!isPaused && unansweredBytes > PAUSE_BYTES) {
            isPaused = true;
            channel.pauseReading();
        } else if (isPaused && unansweredBytes <= PAUSE_BYTES / 2) {
            isPaused = false;
            channel.resumeReading();
        }
    }

    @Override
    public void deliver(JmsFields deliveries) {
        if (isOpen()) {
            channel.sendOneWay(
                    JmsOperation.DELIVER.request(deliveries, PooledByteBufAllocator.DEFAULT));
        }
    }

    @Override
    public boolean isWritable() {
        return channel.flow().hasRoom();
    }

    @Override
    public void whenWritable(Runnable task) {
        if (onWritable.getAndSet(task) == null
                && !channel.flow().defer(JmsChannel::runNow, this::becameWritable)) {
            // The client has queued too many other requests. Maintenance resumes its deliveries.
            onWritable.set(null);
        }
    }

    private void becameWritable() {
        Objects.requireNonNull(onWritable.getAndSet(null)).run();
    }

    private static boolean runNow(Runnable task) {
        task.run();
        return true;
    }

    /** Makes this an acknowledgement socket. Must be called on the connection's I/O thread. */
    void readAcknowledged() {
        acknowledged = ((AcceptedConnection) channel).readNumbers();
    }

    @Override
    public long[] takeAcknowledged() {
        return Objects.requireNonNull(acknowledged).take();
    }

    void setRemote(boolean isRemote) {
        this.isRemote = isRemote;
    }

    @Override
    public boolean isRemote() {
        return isRemote;
    }

    @Override
    public String address() {
        return channel.remoteAddress().getHostString() + ":" + channel.remoteAddress().getPort();
    }

    @Override
    public void identify(String clientId) {
        ClientProfile.identify(channel, clientId);
    }

    @Override
    public boolean isOpen() {
        return !isClosed && channel.isOpen();
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            channel.close();
        }
    }
}
