package io.waystation.broker.jms.session;

import io.waystation.broker.jms.queue.RecentProducers;
import io.waystation.broker.jms.request.ClientLink;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;
import io.waystation.wire.jms.JmsProtocol;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/** The broker's state of a JMS connection. It survives reconnects and master failovers. */
@SuppressWarnings("ReferenceEquality") // identity is meant
public final class ClientConnection {
    final long number;
    final String id;
    final String user;
    long epoch = 1;
    long attempt;
    String clientId = "";

    /**
     * The time at which the broker began to release this connection's resources; 0 while the
     * connection is active.
     */
    long lostAtMs;

    /** The gateway that holds this connection, or 0 if the client is connected directly. */
    long holder;

    /** The connection in whose name this one sends. It is named again on each socket. */
    ClientConnection origin = this;

    /** Whether the client itself redelivers after a rollback. */
    boolean redelivers;

    long heartbeatTimeoutMs = JmsProtocol.HEARTBEAT_TIMEOUT_MS;

    long lastSequence;

    /** An upper bound of the sequence numbers of the requests that failed or never arrived. */
    long lastFailure;

    /** Whether tokens must also be sought in the overflow rows, which costs a read from LMDB. */
    boolean hasDisplacedTokens;

    /** The user who last opened a consumer or granted credit; empty if access control was off. */
    String latestUser;

    final Map<Long, QueueConsumer> consumers = new LinkedHashMap<>();
    final Map<Long, QueueSet> queueSets = new LinkedHashMap<>();
    final SequencedMap<Long, Delivery> deliveries = new LinkedHashMap<>();
    final Map<Long, Work> transactions = new LinkedHashMap<>();
    final Map<Long, Uploads.Upload> uploads = new LinkedHashMap<>();
    final RecentRefusals refusals = new RecentRefusals();

    /**
     * The client's latest socket to this master; null if the client has not reconnected since the
     * failover.
     */
    @Nullable ClientLink link;

    long deadlineNs;

    /** The cached result of {@link #asProducer}, and the socket for which it holds. */
    private RecentProducers.@Nullable Producer producer;

    private @Nullable ClientLink producerLink;

    /**
     * The total size in bytes of the deliveries that have not been sent yet because they are not
     * committed.
     */
    long unsentBytes;

    ClientConnection(long number, String id, String user) {
        this.number = number;
        this.id = id;
        this.user = user;
        latestUser = user;
    }

    /** Returns whether it has no client id, and nothing that belongs to a session. */
    boolean holdsNothing() {
        return clientId.isEmpty()
                && consumers.isEmpty()
                && queueSets.isEmpty()
                && deliveries.isEmpty()
                && transactions.isEmpty()
                && uploads.isEmpty();
    }

    static ClientConnection read(Row row) {
        ClientConnection connection = new ClientConnection(row.number(), row.text(), row.text());
        connection.epoch = row.number();
        connection.attempt = row.number();
        connection.clientId = row.text();
        connection.lostAtMs = row.number();
        if (row.hasMore()) {
            connection.holder = row.number();
            connection.redelivers = row.flag();
        }
        return connection;
    }

    RowWriter toRow() {
        RowWriter row =
                new RowWriter()
                        .number(number)
                        .text(id)
                        .text(user)
                        .number(epoch)
                        .number(attempt)
                        .text(clientId)
                        .number(lostAtMs);
        return holder == 0 ? row : row.number(holder).flag(redelivers);
    }

    /**
     * Closes the socket, so that the client reconnects and grants credit again. The response to
     * that grant is the only way to tell a waiting consumer about an error.
     */
    void forceReconnect() {
        if (link != null) {
            link.close();
        }
    }

    RecentProducers.Producer asProducer() {
        if (producer == null || producerLink != link || !producer.clientId().equals(clientId)) {
            String address = link == null ? "" : link.address();
            producer =
                    new RecentProducers.Producer(
                            clientId,
                            user,
                            address.substring(0, Math.max(0, address.lastIndexOf(':'))));
            producerLink = link;
        }
        return producer;
    }

    boolean isRemote() {
        return link != null && link.isRemote();
    }

    /** Returns whether the client connected to this master and its socket has since been closed. */
    boolean isDisconnected() {
        return link != null && !link.isOpen();
    }

    /** Names the client in an alarm. */
    String describe() {
        return "the JMS client "
                + (clientId.isEmpty() ? id : clientId)
                + (link == null ? "" : " at " + link.address());
    }
}
