package io.waystation.broker.remoting.jms;

import io.waystation.broker.jms.session.ClientLink;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.net.RemotingChannel;

/** A client's socket as the JMS service sees it. Thread-safe. */
final class JmsChannel implements ClientLink {
    /** With this much in unanswered requests, the socket is not read. */
    private static final long PAUSE_BYTES = 4 << 20;

    private final RemotingChannel channel;
    private volatile boolean isClosed;
    private volatile boolean isRemote;
    private long unansweredBytes;
    private boolean isPaused;

    private JmsChannel(RemotingChannel channel) {
        this.channel = channel;
    }

    /** Returns the link of a socket. Call on its I/O thread. */
    static JmsChannel of(RemotingChannel channel) {
        JmsChannel link = channel.attribute(JmsChannel.class);
        if (link == null) {
            link = new JmsChannel(channel);
            channel.attach(JmsChannel.class, link);
        }
        return link;
    }

    /** Counts a request, or with a negative size its response, and applies back pressure. */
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
            channel.sendOneWay(JmsOperation.DELIVER.request(deliveries));
        }
    }

    @Override
    public boolean isWritable() {
        return channel.flow().hasRoom();
    }

    void setRemote(boolean isRemote) {
        this.isRemote = isRemote;
    }

    @Override
    public boolean isRemote() {
        return isRemote;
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
