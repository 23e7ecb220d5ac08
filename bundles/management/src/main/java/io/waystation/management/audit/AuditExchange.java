package io.waystation.management.audit;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.management.ManagementException;
import io.waystation.spi.NodeId;
import io.waystation.spi.transport.ChannelListener;
import io.waystation.spi.transport.NodeChannel;
import io.waystation.spi.transport.NodeTransport;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Gives the other nodes copies of this one's audit log, and keeps copies of theirs: a node offers
 * its log, another says from where on it wants it, and gets a page. Any thread; works on the
 * executor that it is given.
 */
public final class AuditExchange implements ChannelListener, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(AuditExchange.class);
    private static final String CHANNEL = "audit";

    /** Longest texts, three bytes a character: 8 MiB. */
    private static final int PAGE = 100;

    /** Of what others say; more is left out, since it is offered again. */
    private static final int WAITING_MAX = 16;

    private static final ObjectMapper JSON = new ObjectMapper();

    private final NodeTransport transport;
    private final AuditStore store;
    private final Executor executor;
    private final NodeChannel channel;
    private final AtomicInteger waiting = new AtomicInteger();
    private volatile boolean isClosed;

    /**
     * What nodes tell each other.
     *
     * @param number of the last record that there is; or, with {@code isWanted}, of the first that
     *     is wanted
     * @param records of the log, when they were wanted
     */
    record Message(String log, long number, boolean isWanted, List<AuditRecord> records) {}

    public AuditExchange(NodeTransport transport, AuditStore store, Executor executor) {
        this.transport = transport;
        this.store = store;
        this.executor = executor;
        channel = transport.open(CHANNEL, this);
    }

    /** To be called again and again. */
    public void offer() {
        store.last(store.own())
                .ifPresent(
                        last ->
                                transport.nodes().stream()
                                        .filter(channel::isConnected)
                                        .forEach(node -> offer(node, last.number(), List.of())));
    }

    private void offer(NodeId to, long last, List<AuditRecord> records) {
        send(to, new Message(store.own(), last, false, records));
    }

    /** Returns the other nodes whose management service is connected. */
    public List<NodeId> peers() {
        return transport.nodes().stream().filter(channel::isConnected).toList();
    }

    @Override
    public void received(NodeId from, ByteBuffer message) {
        if (waiting.incrementAndGet() > WAITING_MAX) {
            waiting.decrementAndGet();
            return;
        }
        byte[] bytes = new byte[message.remaining()];
        message.get(bytes);
        executor.execute(
                () -> {
                    waiting.decrementAndGet();
                    if (!isClosed) {
                        answer(from, bytes);
                    }
                });
    }

    private void answer(NodeId from, byte[] bytes) {
        try {
            Message message = JSON.readValue(bytes, Message.class);
            if (message.isWanted()) {
                long last = store.last(store.own()).map(AuditRecord::number).orElse(0L);
                offer(from, last, store.ownFrom(message.number(), PAGE));
            } else {
                take(from, message);
            }
        } catch (IOException | ManagementException e) {
            LOG.warn("Failed to copy the audit log of node {}: {}", from, e.getMessage());
        }
    }

    private void take(NodeId from, Message offered) {
        boolean isOfSender =
                offered.log().startsWith(from + "#")
                        && offered.records().stream().allMatch(r -> r.log().equals(offered.log()));
        if (!isOfSender) {
            LOG.warn("Node {} offers the audit log {}, which is not its own", from, offered.log());
            return;
        }
        if (!offered.records().isEmpty()) {
            store.copy(offered.records());
        }
        long here = store.last(offered.log()).map(AuditRecord::number).orElse(0L);
        if (here < offered.number()) {
            send(from, new Message(offered.log(), here + 1, true, List.of()));
        }
    }

    private void send(NodeId to, Message message) {
        try {
            // What is not taken now is offered again.
            boolean unused = channel.send(to, ByteBuffer.wrap(JSON.writeValueAsBytes(message)));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void disconnected(NodeId peer) {
        // It asks again from where it is.
    }

    /** What still waits is not looked at any more. */
    @Override
    public void close() {
        isClosed = true;
        channel.close();
    }
}
