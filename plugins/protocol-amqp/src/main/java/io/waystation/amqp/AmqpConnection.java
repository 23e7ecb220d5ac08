package io.waystation.amqp;

import io.waystation.internal.queue.DestinationName;
import io.waystation.spi.protocol.ClientConnection;
import io.waystation.spi.protocol.ConnectionListener;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.spi.protocol.RequestSignature;
import io.waystation.spi.protocol.queue.QueueAddress.Kind;
import io.waystation.spi.protocol.queue.QueueConnection;
import io.waystation.spi.protocol.queue.QueueListener;
import io.waystation.spi.protocol.queue.QueueLogin;

import org.apache.qpid.protonj2.engine.Connection;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One client's connection: it logs the client in, and opens and closes the connection. */
@SuppressWarnings("FutureReturnValueIgnored")
final class AmqpConnection implements ConnectionListener, QueueListener, Sasl.Login {
    private static final int CHANNEL_MAX = 4_095;

    /** How long a drained client may still get the outcomes of its sends. */
    private static final long DRAIN_MS = 1_000;

    /** Clients are asked for a frame in this time, and given up after twice as long. */
    private static final long IDLE_MS = 25_000;

    private final ClientConnection connection;
    private final Transport transport;
    private @Nullable QueueConnection queues;
    private @Nullable Endpoints endpoints;

    AmqpConnection(ClientConnection connection) {
        this.connection = connection;
        transport = new Transport(connection, new Sasl(connection, this), this::start);
    }

    private void start(Connection amqp) {
        amqp.setContainerId("waystation").setChannelMax(CHANNEL_MAX);
        amqp.openHandler(transport.guarded(this::open));
        amqp.closeHandler(transport.guarded(this::close));
        amqp.sessionOpenHandler(transport.guarded(session -> opened().begin(session)));
    }

    @Override
    public void logIn(@Nullable RequestSignature signature) {
        queues = connection.queues(new QueueLogin(null, false, true), signature, this);
    }

    @Override
    public void onRefused(String reason) {
        transport.reject(reason);
    }

    private void open(Connection amqp) {
        describeClient(Objects.requireNonNullElse(amqp.getRemoteProperties(), Map.of()));
        try {
            if (queues == null) {
                logIn(null);
            }
        } catch (ProtocolException e) {
            refuse(amqp, new ErrorCondition(AmqpError.UNAUTHORIZED_ACCESS, e.getMessage()));
            return;
        }
        Client client = new Client(connection, Objects.requireNonNull(queues), transport, amqp);
        client.answer(
                client.queues
                        .opened()
                        .thenCompose(_ -> client.isSole() ? client.claim() : Client.DONE),
                _ -> accept(amqp, client),
                error -> refuse(amqp, error));
    }

    private void describeClient(Map<Symbol, Object> properties) {
        connection.describeClient(
                Stream.of(Symbols.PRODUCT, Symbols.VERSION)
                        .map(properties::get)
                        .filter(Objects::nonNull)
                        .map(Object::toString)
                        .collect(Collectors.joining(" ")));
    }

    private void accept(Connection amqp, Client client) {
        endpoints = new Endpoints(client);
        amqp.setOfferedCapabilities(
                Symbols.SOLE_CONNECTION,
                Symbols.ANONYMOUS_RELAY,
                Symbols.DELAYED_DELIVERY,
                Symbols.SHARED_SUBSCRIPTIONS);
        amqp.setProperties(
                Map.of(
                        Symbols.PRODUCT,
                        "Waystation",
                        Symbols.TOPIC_PREFIX,
                        DestinationName.prefixOf(Kind.TOPIC)));
        amqp.setIdleTimeout(IDLE_MS).open();
        transport.frames.reader.expectHeartbeats(2 * IDLE_MS);
        if (amqp.getRemoteIdleTimeout() > 0) {
            transport.keepAlive(amqp.getRemoteIdleTimeout());
        }
    }

    private void refuse(Connection amqp, ErrorCondition error) {
        amqp.setProperties(Map.of(Symbols.OPEN_FAILED, true)).open().setCondition(error).close();
        transport.close();
    }

    private Endpoints opened() {
        if (endpoints == null) {
            throw new ProtocolException(Reason.ILLEGAL_STATE, "The connection is not open");
        }
        return endpoints;
    }

    private void close(Connection amqp) {
        opened().endAll();
        transport.frames.stop();
        QueueConnection ending = Objects.requireNonNull(queues);
        // Presettled messages are acknowledged when they have been written.
        ending.finishSends()
                .thenCompose(_ -> transport.written())
                .thenCompose(_ -> ending.close())
                .whenComplete((_, _) ->
                        transport.guard(() -> {
                            amqp.close();
                            transport.close();
                        }));
    }

    @Override
    public void onLost(String reason) {
        transport.abort(reason);
    }

    /** Reads no further sends, so that the client learns the outcome of all that are stored. */
    @Override
    public void onDrain() {
        transport.frames.stop();
        transport.schedule(
                DRAIN_MS, () -> transport.abort("the node or its AMQP plugin is stopping"));
    }
}
