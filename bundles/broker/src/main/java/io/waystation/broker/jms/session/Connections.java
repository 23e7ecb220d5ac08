package io.waystation.broker.jms.session;

import io.waystation.broker.jms.queue.Limit;
import io.waystation.broker.jms.queue.Subscription;
import io.waystation.broker.jms.request.Caller;
import io.waystation.broker.jms.request.ClientLink;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;
import io.waystation.broker.jms.store.Rows;
import io.waystation.broker.jms.store.Table;
import io.waystation.spi.env.NodeClock;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsProtocol;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Manages the lifecycle of JMS connections. It attaches them to sockets, registers their client
 * ids, and handles timeouts and lost connections.
 */
final class Connections {
    private static final int ID_CHARS_MAX = 64;
    private static final long HEARTBEAT_TIMEOUT_MS_MIN = 1_000;

    /** The holder of a connection during a takeover, which no gateway can resume. */
    private static final long NO_HOLDER = Long.MIN_VALUE;

    private static final int FORGET_SLICE = 256;
    private static final long FORGET_INTERVAL_MS = 1_000;

    private final Rows rows;
    private final NodeClock clock;
    private final RequestOutcomes outcomes;
    private final EarlyAcknowledgements early;
    private final Resources resources;
    private final Map<String, ClientConnection> byId = new LinkedHashMap<>();
    private final Map<String, ClientConnection> byClientId = new HashMap<>();
    private final Map<ClientLink, ClientConnection> byLink = new HashMap<>();

    /** The closed connections whose rows have not been deleted yet. */
    private final List<ClientConnection> closed = new ArrayList<>();

    private long nextForgetMs;

    /** Until when gateways may resume undisturbed; null before the first client has connected. */
    private @Nullable Long gatewaysDueNs;

    /**
     * Releases the resources that a JMS connection holds. The release must be idempotent, because a
     * failover can interrupt it.
     */
    interface Resources {
        /** Releases what belongs to the client's sessions, which a takeover does not keep. */
        void releaseSessions(ClientConnection connection, boolean isLost);

        void deleteTemporaries(ClientConnection connection);

        /** Returns whether the loss of the connection would roll back an XA branch. */
        boolean hasActiveBranch(ClientConnection connection);
    }

    Connections(
            Rows rows,
            NodeClock clock,
            RequestOutcomes outcomes,
            EarlyAcknowledgements early,
            Resources resources) {
        this.early = early;
        this.rows = rows;
        this.clock = clock;
        this.outcomes = outcomes;
        this.resources = resources;
    }

    ClientConnection load(Row row) {
        ClientConnection connection = ClientConnection.read(row);
        outcomes.load(connection);
        connection.deadlineNs = deadlineNs(JmsProtocol.FAILOVER_GRACE_MS);
        byId.put(connection.id, connection);
        if (!connection.clientId.isEmpty()) {
            byClientId.put(connection.clientId, connection);
        }
        return connection;
    }

    /** Returns the connection that uses a socket, or null, and resets its heartbeat timeout. */
    @Nullable ClientConnection touch(ClientLink link) {
        ClientConnection connection = byLink.get(link);
        if (connection != null) {
            connection.deadlineNs = deadlineNs(connection.heartbeatTimeoutMs);
        }
        return connection;
    }

    ClientConnection connect(ClientLink link, Caller caller, JmsFields request) {
        long attempt = request.get(JmsField.ATTEMPT);
        if (byLink.containsKey(link)) {
            throw JmsError.ILLEGAL_STATE.exception("The socket already has a connection");
        }
        deleteClosed();
        if (gatewaysDueNs == null) {
            gatewaysDueNs = deadlineNs(JmsProtocol.RECONNECT_GRACE_MS);
        }
        ClientConnection connection = findOrCreate(caller, request);
        requireOwner(caller, connection);
        if (request.get(JmsField.HOLDER, 0L) != connection.holder) {
            takeOver(connection, request);
        }
        if (attempt < connection.attempt) {
            throw JmsError.RECONNECT.exception("The connection has moved to a newer socket");
        }
        restartIfBehind(connection, request);
        if (connection.lostAtMs != 0) {
            rows.delete(Table.LOST_CONNECTION.key(connection.id));
            rows.delete(Table.LOST_BY_TIME.key(connection.lostAtMs, connection.number));
            connection.lostAtMs = 0;
        }
        closeLink(connection);
        connection.link = link;
        link.identify(connection.clientId);
        connection.attempt = attempt;
        ClientConnection origin = byId.get(request.find(JmsField.ORIGIN));
        if (origin != null && origin.user.equals(connection.user)) {
            connection.origin = origin;
        }
        connection.heartbeatTimeoutMs =
                Math.clamp(
                        request.get(JmsField.TIMEOUT_MS, JmsProtocol.HEARTBEAT_TIMEOUT_MS),
                        HEARTBEAT_TIMEOUT_MS_MIN,
                        JmsProtocol.HEARTBEAT_TIMEOUT_MS);
        connection.deadlineNs = deadlineNs(connection.heartbeatTimeoutMs);
        byId.put(connection.id, connection);
        byLink.put(link, connection);
        save(connection);
        return connection;
    }

    /** Executes {@link io.waystation.wire.jms.JmsOperation#OPEN_ACKNOWLEDGEMENTS}. */
    void openAcknowledgements(ClientLink link, Caller caller, JmsFields request) {
        ClientConnection connection = byId.get(request.get(JmsField.CONNECTION));
        if (connection == null
                || connection.attempt != request.get(JmsField.ATTEMPT)
                || byLink.containsKey(link)) {
            throw JmsError.ILLEGAL_STATE.exception("The connection is not on another socket here");
        }
        requireOwner(caller, connection);
        link.identify(connection.clientId);
        early.open(connection, link);
    }

    private static void requireOwner(Caller caller, ClientConnection connection) {
        if (!caller.mayActFor(connection.user)) {
            throw JmsError.SECURITY.exception("The connection belongs to another client user");
        }
    }

    private void takeOver(ClientConnection connection, JmsFields request) {
        long holder = request.get(JmsField.HOLDER, 0L);
        if (request.get(JmsField.EPOCH, 0L) != 0 || holder == 0 || holder == NO_HOLDER) {
            throw JmsError.CONNECTION_UNKNOWN.exception("The connection has moved to another node");
        }
        if (byId.containsKey(connection.id)) {
            closeLink(connection);
            // The release may span several log entries, and a failover may interrupt it.
            connection.holder = NO_HOLDER;
            save(connection);
            resources.releaseSessions(connection, true);
        }
        outcomes.restart(connection);
        connection.attempt = 0;
        connection.holder = holder;
        connection.redelivers = request.is(JmsField.REDELIVERS);
    }

    void setClientId(ClientConnection connection, String clientId) {
        if (!JmsAddress.isValidName(clientId)) {
            throw JmsError.INVALID_CLIENT_ID.exception(
                    "A client id must have 1 to 255 characters and no control characters");
        }
        if (clientId.equals(connection.clientId)) {
            return;
        }
        if (!connection.clientId.isEmpty()) {
            throw JmsError.ILLEGAL_STATE.exception("The connection already has a client id");
        }
        ClientConnection holder = byClientId.get(clientId);
        if (holder != null) {
            // The last acknowledgements of a killed application may still be arriving.
            boolean hasGone = holder.isDisconnected() && early.countOf(holder).isEmpty();
            if (!hasGone && !hasLostItsGateway(holder)) {
                throw JmsError.INVALID_CLIENT_ID.exception(
                        "Client id "
                                + clientId
                                + " is in use by another connection"
                                + (holder.link == null
                                        ? ", which may still resume after a failover. Try again in"
                                                + " a few seconds"
                                        : ""));
            }
            // The connection that holds this client id is disconnected. Release it now, so that a
            // restarted application does not have to wait for the reconnect grace period.
            markLost(holder);
        }
        connection.clientId = clientId;
        if (connection.link != null) {
            connection.link.identify(clientId);
        }
        byClientId.put(clientId, connection);
        save(connection);
    }

    /**
     * A gateway finds a new master at once. One that has not has probably failed with the old
     * master, and an AMQP or STOMP client can return only as a new connection.
     */
    private boolean hasLostItsGateway(ClientConnection connection) {
        return connection.holder != 0
                && connection.link == null
                && gatewaysDueNs != null
                && clock.monotonicNs() - gatewaysDueNs >= 0;
    }

    /**
     * Closes a connection. If it holds nothing that another could want, its rows are deleted with a
     * later commit. A failover before that lets it time out as lost, which an unprepared XA branch
     * would not survive.
     */
    void disconnect(ClientConnection connection) {
        byLink.remove(connection.link);
        closed.add(connection);
        if (connection.holdsNothing() && !resources.hasActiveBranch(connection)) {
            resources.deleteTemporaries(connection);
            byId.remove(connection.id);
        } else {
            deleteClosed();
        }
    }

    private void deleteClosed() {
        for (ClientConnection connection : closed) {
            end(connection, false);
            outcomes.forget(connection.number);
        }
        closed.clear();
    }

    /**
     * Closes the connections that have timed out, and those whose cleanup the previous master did
     * not finish.
     */
    void expire() {
        deleteClosed();
        long nowNs = clock.monotonicNs();
        for (ClientConnection connection : List.copyOf(byId.values())) {
            if (connection.isDisconnected() && byLink.remove(connection.link) != null) {
                connection.deadlineNs = deadlineNs(JmsProtocol.RECONNECT_GRACE_MS);
            }
            if (connection.lostAtMs != 0 || nowNs - connection.deadlineNs >= 0) {
                markLost(connection);
            }
        }
        if (clock.wallMs() >= nextForgetMs) {
            nextForgetMs = clock.wallMs() + FORGET_INTERVAL_MS;
            forgetLostBefore(clock.wallMs() - JmsProtocol.OUTCOME_RETENTION_MS);
        }
    }

    /** Treats the connections that consume any of the subscriptions as lost. */
    void evictConsumersOf(Set<Subscription> subscriptions) {
        for (ClientConnection connection : List.copyOf(byId.values())) {
            if (connection.consumers.values().stream()
                    .anyMatch(consumer -> subscriptions.contains(consumer.subscription()))) {
                markLost(connection);
            }
        }
    }

    Collection<ClientConnection> all() {
        return byId.values();
    }

    void closeLinks() {
        byId.values().forEach(this::closeLink);
        early.closeLinks();
    }

    /**
     * Increments the connection's epoch and releases its resources if the broker has lost requests
     * that it had already acknowledged to the client. This can happen after an unclean election, a
     * restore or a site failover.
     */
    private void restartIfBehind(ClientConnection connection, JmsFields request) {
        rows.skipIdsTo(request.get(JmsField.LAST_DELIVERY, 0L));
        long confirmed = request.get(JmsField.SEQUENCE, 0L);
        long epoch = request.get(JmsField.EPOCH, 0L);
        if (confirmed > connection.lastSequence || epoch > connection.epoch) {
            if (connection.lostAtMs == 0) {
                markLost(connection);
            }
            connection.epoch = Math.max(connection.epoch, epoch + 1);
            outcomes.skipTo(connection, confirmed);
        }
    }

    private ClientConnection findOrCreate(Caller caller, JmsFields request) {
        String id = request.get(JmsField.CONNECTION);
        if (id.isEmpty() || id.length() > ID_CHARS_MAX) {
            throw JmsError.INVALID_REQUEST.exception(
                    "A connection id must have 1 to 64 characters");
        }
        ClientConnection connection = byId.get(id);
        if (connection != null) {
            return connection;
        }
        Limit.CONNECTIONS.check(byId.size() + 1L);
        Row lost = rows.get(Table.LOST_CONNECTION.key(id));
        if (lost != null) {
            connection = ClientConnection.read(lost);
            outcomes.load(connection);
            return connection;
        }
        if (request.get(JmsField.EPOCH, 0L) != 0) {
            throw JmsError.CONNECTION_UNKNOWN.exception(
                    "The broker no longer knows this connection");
        }
        return new ClientConnection(rows.nextId(), id, caller.user());
    }

    /**
     * Releases a lost connection's resources, but keeps its request outcomes in case the client
     * reconnects.
     */
    private void markLost(ClientConnection connection) {
        closeLink(connection);
        end(connection, true);
        connection.epoch++;
        connection.clientId = "";
        rows.put(Table.LOST_CONNECTION.key(connection.id), connection.toRow());
        rows.put(
                Table.LOST_BY_TIME.key(connection.lostAtMs, connection.number),
                new RowWriter().text(connection.id));
        rows.checkpoint();
    }

    private void end(ClientConnection connection, boolean isLost) {
        // Store the time of loss first, because releasing the resources may span several log
        // entries. After a failover, the next master sees this timestamp and finishes the release.
        connection.lostAtMs = Math.max(1, clock.wallMs());
        save(connection);
        resources.releaseSessions(connection, isLost);
        resources.deleteTemporaries(connection);
        rows.delete(Table.CONNECTION.key(connection.id));
        byId.remove(connection.id);
        byClientId.remove(connection.clientId);
    }

    private void forgetLostBefore(long timeMs) {
        for (Row row : rows.first(Table.LOST_BY_TIME.key(), FORGET_SLICE)) {
            if (row.keyPart(0) < timeMs) {
                rows.delete(row.key());
                rows.delete(Table.LOST_CONNECTION.key(row.text()));
                outcomes.forget(row.keyPart(1));
                rows.checkpoint();
            }
        }
    }

    private void closeLink(ClientConnection connection) {
        if (connection.link != null) {
            byLink.remove(connection.link);
            connection.link.close();
        }
    }

    private void save(ClientConnection connection) {
        rows.put(Table.CONNECTION.key(connection.id), connection.toRow());
    }

    private long deadlineNs(long timeoutMs) {
        return clock.monotonicNs() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    }
}
