package io.waystation.management.core.audit;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;

import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.ManagementException;
import io.waystation.management.core.state.JsonMappers;
import io.waystation.spi.NodeId;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Replicates audit logs between nodes. Each node advertises the last record number of its own log;
 * a peer that is behind requests records from a given number and receives one page. Thread-safe;
 * incoming messages are processed on the given executor.
 */
public final class AuditExchange implements ChannelListener, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(AuditExchange.class);
    private static final String CHANNEL = "audit";

    /**
     * Maximum number of audit records per message. In the worst case (maximum-length fields, three
     * bytes per character) such a message takes 9 MiB.
     */
    private static final int PAGE = 100;

    /**
     * Maximum number of queued incoming messages. Further ones are dropped, which is safe because
     * each node periodically advertises its log again.
     */
    private static final int QUEUED_MAX = 16;

    private final NodeTransport transport;
    private final AuditStore store;
    private final Executor executor;
    private final NodeChannel channel;
    private final AtomicInteger queued = new AtomicInteger();
    private volatile boolean isClosed;

    /**
     * A message of the audit log exchange. It is either an offer, which advertises the sender's
     * log, or a request for records. The {@link ResultCodes} of its records follow it as JSON
     * strings.
     *
     * @param number in an offer, the sequence number of the log's last record; in a request, the
     *     sequence number of the first requested record
     * @param isWanted whether the message is a request
     * @param records the requested records if this offer responds to a request; otherwise empty
     */
    record Message(String log, long number, boolean isWanted, List<AuditRecord> records) {}

    public AuditExchange(NodeTransport transport, AuditStore store, Executor executor) {
        this.transport = transport;
        this.store = store;
        this.executor = executor;
        channel = transport.open(CHANNEL, this);
    }

    /** Advertises this node's log to all connected nodes. Must be called periodically. */
    public void offer() {
        store.last(store.own())
                .ifPresent(last ->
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
        if (queued.incrementAndGet() > QUEUED_MAX) {
            queued.decrementAndGet();
            return;
        }
        byte[] bytes = new byte[message.remaining()];
        message.get(bytes);
        executor.execute(() -> {
            queued.decrementAndGet();
            if (!isClosed) {
                handle(from, bytes);
            }
        });
    }

    private void handle(NodeId from, byte[] bytes) {
        try (JsonParser in = JsonMappers.STRICT.createParser(bytes)) {
            Message message = in.readValueAs(Message.class);
            if (message.isWanted()) {
                long last = store.last(store.own()).map(AuditRecord::number).orElse(0L);
                offer(from, last, store.ownFrom(message.number(), PAGE));
            } else {
                handleOffer(from, message, in);
            }
        } catch (IOException | ManagementException e) {
            LOG.warn("Failed to copy the audit log of node {}: {}", from, e.getMessage());
        }
    }

    private void handleOffer(NodeId from, Message offered, JsonParser codes) throws IOException {
        boolean isOfSender =
                offered.log().startsWith(from + "#")
                        && offered.records().stream().allMatch(r -> r.log().equals(offered.log()));
        if (!isOfSender) {
            LOG.warn("Node {} offers the audit log {}, which is not its own", from, offered.log());
            return;
        }
        if (!offered.records().isEmpty()) {
            store.copy(offered.records());
            for (AuditRecord record : offered.records()) {
                store.codes().put(record, Objects.requireNonNullElse(codes.nextTextValue(), ""));
            }
        }
        long lastCopied = store.last(offered.log()).map(AuditRecord::number).orElse(0L);
        if (lastCopied < offered.number()) {
            send(from, new Message(offered.log(), lastCopied + 1, true, List.of()));
        }
    }

    private void send(NodeId to, Message message) {
        try {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            out.writeBytes(JsonMappers.STRICT.writeValueAsBytes(message));
            for (AuditRecord record : message.records()) {
                out.writeBytes(JsonMappers.STRICT.writeValueAsBytes(store.codes().of(record)));
            }
            // If the send fails, the next periodic offer restarts the exchange.
            boolean _ = channel.send(to, ByteBuffer.wrap(out.toByteArray()));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void disconnected(NodeId peer) {
        // There is no per-peer state to clear. After reconnecting, the peer requests the records
        // that it lacks.
    }

    /** Closes the channel and discards the messages that are still queued. */
    @Override
    public void close() {
        isClosed = true;
        channel.close();
    }
}
