package io.waystation.openwire;

import io.waystation.openwire.message.Addresses;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueSender;

import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Command;
import org.apache.activemq.command.ConnectionControl;
import org.apache.activemq.command.ConnectionId;
import org.apache.activemq.command.ConsumerControl;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.DestinationInfo;
import org.apache.activemq.command.ExceptionResponse;
import org.apache.activemq.command.LocalTransactionId;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessagePull;
import org.apache.activemq.command.ProducerId;
import org.apache.activemq.command.ProducerInfo;
import org.apache.activemq.command.RemoveInfo;
import org.apache.activemq.command.RemoveSubscriptionInfo;
import org.apache.activemq.command.Response;
import org.apache.activemq.command.SessionId;
import org.apache.activemq.command.SessionInfo;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.command.TransactionInfo;
import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Executes the commands of a client that has logged in. */
final class Commands {
    private static final int READERS_MAX = 20_000;
    private static final int WATCHES_MAX = 16;

    private final Client client;
    private final Producers producers;
    private final Transactions transactions;
    private final Map<ConsumerId, Reader> readers = new LinkedHashMap<>();
    private boolean hasDisconnected;

    Commands(Client client) {
        this.client = client;
        producers = new Producers(client);
        transactions = new Transactions(client.queues());
    }

    /**
     * Executes a command in its turn, and responds or reports its failure.
     *
     * @param bytes the memory that the command needs
     */
    void execute(Command command, long bytes) {
        CompletionStage<?> outcome;
        try {
            outcome = schedule(command, bytes);
        } catch (ProtocolException e) {
            outcome = CompletableFuture.failedStage(e);
        }
        int id = command.getCommandId();
        boolean needsResponse = command.isResponseRequired();
        boolean isSend = command instanceof Message message && message.getTransactionId() == null;
        boolean isXa =
                command instanceof TransactionInfo info
                        && !(info.getTransactionId() instanceof LocalTransactionId);
        outcome.whenComplete((result, thrown) -> {
            Exception failure =
                    thrown == null
                            ? null
                            : isXa
                                    ? Errors.forXa(Errors.refusalOf(thrown))
                                    : Errors.forJms(Errors.refusalOf(thrown));
            if (needsResponse) {
                Response response =
                        failure != null
                                ? new ExceptionResponse(failure)
                                : result instanceof Response own ? own : new Response();
                response.setCorrelationId(id);
                client.outgoing().write(response);
            } else if (failure != null) {
                client.outgoing().report(failure);
                if (isSend) {
                    client.queues().reportDropped(Errors.refusalOf(thrown));
                }
            }
        });
    }

    /**
     * All commands follow the connection's earlier sends. If one of those is blocked, only the
     * commands of its own session wait for it.
     */
    private CompletionStage<?> schedule(Command command, long bytes) {
        return switch (command) {
            case Message message when message.getTransactionId() == null ->
                    producers.send(message, null);
            case MessageAck ack when ack.getTransactionId() == null -> {
                Reader reader = readers.get(ack.getConsumerId());
                yield orderOf(ack.getConsumerId())
                        .acknowledge(
                                reader == null ? null : reader.consumed(),
                                () -> acknowledge(ack, null));
            }
            case MessagePull pull ->
                    orderOf(pull.getConsumerId())
                            .call(sourceOf(pull.getDestination()), 0, () -> pull(pull));
            case ConsumerInfo info when Announcements.isFor(info) -> {
                client.announcements().start(info);
                yield client.queues().watchTemporaries();
            }
            case ConsumerInfo info when DestinationWatch.isFor(info) ->
                    orderOf(info.getConsumerId()).call(null, bytes, () -> addReader(info));
            case ConsumerInfo info ->
                    orderOf(info.getConsumerId())
                            .call(sourceOf(info.getDestination()), bytes, () -> addReader(info));
            case ProducerInfo info -> producers.add(info);
            case RemoveInfo info -> remove(info);
            default -> producers.orderOf(null).call(null, bytes, () -> start(command));
        };
    }

    private QueueSender orderOf(@Nullable ConsumerId consumer) {
        return producers.orderOf(consumer == null ? null : consumer.getSessionId());
    }

    private static @Nullable QueueAddress sourceOf(@Nullable ActiveMQDestination destination) {
        return destination == null ? null : Addresses.of(destination);
    }

    /** Starts a command that belongs to a transaction, or to no session. */
    private CompletionStage<?> start(Command command) {
        return switch (command) {
            case Message message ->
                    within(message.getTransactionId(), work -> producers.send(message, work));
            case MessageAck ack ->
                    within(
                            ack.isDeliveredAck() ? null : ack.getTransactionId(),
                            work -> acknowledge(ack, work));
            case ConsumerControl control ->
                    withReader(
                            control.getConsumerId(),
                            reader -> reader.setPrefetch(control.getPrefetch()));
            case TransactionInfo info -> transactions.execute(info);
            case DestinationInfo info -> change(info);
            case RemoveSubscriptionInfo info ->
                    client.queues()
                            .unsubscribe(
                                    Objects.requireNonNullElse(info.getSubscriptionName(), ""),
                                    false);
            // A reconnecting client sends the placeholders of its own open requests as responses.
            case SessionInfo _, ConnectionControl _, Response _ -> Client.DONE;
            default ->
                    throw new ProtocolException(
                            Reason.ILLEGAL_STATE,
                            "The command "
                                    + command.getClass().getSimpleName()
                                    + " is not allowed after the login");
        };
    }

    private CompletionStage<Void> pull(MessagePull pull) {
        return withReader(pull.getConsumerId(), reader -> reader.pull(pull.getTimeout()));
    }

    /**
     * The client does not wait for the steps of a transaction, so one that fails must fail the
     * commit.
     */
    private CompletionStage<Void> within(
            @Nullable TransactionId id, Function<@Nullable Work, CompletionStage<Void>> step) {
        Work work = transactions.workOf(id);
        if (work == null) {
            return step.apply(null);
        }
        return Client.DONE
                .thenCompose(_ -> step.apply(work))
                .whenComplete((_, thrown) -> {
                    if (thrown != null) {
                        work.transaction.fail(Errors.refusalOf(thrown));
                    }
                });
    }

    private CompletionStage<Void> acknowledge(MessageAck ack, @Nullable Work work) {
        Reader reader = readers.get(ack.getConsumerId());
        if (reader == null && work != null) {
            throw new ProtocolException(
                    Reason.ILLEGAL_STATE,
                    "The consumer of an acknowledged message is closed; the message will be"
                            + " redelivered");
        }
        return reader == null ? Client.DONE : reader.acknowledge(ack, work);
    }

    private CompletionStage<Void> withReader(ConsumerId id, Consumer<Reader> action) {
        Reader reader = readers.get(id);
        if (reader != null) {
            action.accept(reader);
        }
        return Client.DONE;
    }

    private CompletionStage<Void> addReader(ConsumerInfo info) {
        ConsumerId id = info.getConsumerId();
        if (id == null) {
            throw new ProtocolException(Reason.INVALID, "The consumer id is missing");
        }
        // A client repeats the request that was open when it reconnected.
        Reader reader = readers.get(id);
        if (reader == null) {
            Client.checkRoom(readers, READERS_MAX, "consumers and browsers");
            reader = newReader(info);
            readers.put(id, reader);
        }
        return reader.opened()
                .whenComplete((_, thrown) -> {
                    if (thrown != null) {
                        readers.remove(id);
                    }
                });
    }

    private Reader newReader(ConsumerInfo info) {
        if (DestinationWatch.isFor(info)) {
            if (readers.values().stream().filter(DestinationWatch.class::isInstance).count()
                    >= WATCHES_MAX) {
                throw new ProtocolException(
                        Reason.LIMIT_EXCEEDED,
                        "A connection may have " + WATCHES_MAX + " consumers of advisory topics");
            }
            return new DestinationWatch(client, info);
        }
        return info.isBrowser() ? new Browser(client, info) : new Subscriber(client, info);
    }

    private CompletionStage<Void> change(DestinationInfo info) {
        QueueAddress address = Addresses.of(info.getDestination());
        if (info.isAddOperation()) {
            return client.queues().create(address);
        } else if (address.isTemporary()) {
            return client.queues().deleteTemporary(address);
        }
        if (info.getDestination().isComposite() || info.getDestination().isPattern()) {
            throw new ProtocolException(
                    Reason.DESTINATION_INVALID, "destroyDestination needs a single destination");
        }
        return client.queues().destroy(address);
    }

    private CompletionStage<Void> remove(RemoveInfo info) {
        long given = info.getLastDeliveredSequenceId();
        // Old clients do not say what they have seen.
        long lastSeenId = given == RemoveInfo.LAST_DELIVERED_UNKNOWN ? Long.MAX_VALUE : given;
        return switch (info.getObjectId()) {
            case ConsumerId id -> orderOf(id).call(null, 0, () -> close(Stream.of(id), lastSeenId));
            case ProducerId id -> {
                producers.remove(id);
                yield Client.DONE;
            }
            case SessionId id -> {
                QueueSender order = producers.orderOf(id.getValue());
                producers.removeSession(id.getValue());
                yield order.call(null, 0, () -> close(readersOf(id), lastSeenId));
            }
            case ConnectionId _ -> producers.finish().thenCompose(_ -> disconnect(lastSeenId));
            case null, default ->
                    throw new ProtocolException(
                            Reason.INVALID, "The id of the removed object is missing");
        };
    }

    private Stream<ConsumerId> readersOf(SessionId session) {
        return readers.keySet().stream().filter(id -> id.getSessionId() == session.getValue());
    }

    private CompletionStage<Void> disconnect(long lastSeenId) {
        client.reportFailureOf(close(readers.keySet().stream(), lastSeenId));
        return client.queues().close().thenRun(() -> hasDisconnected = true);
    }

    /** Returns whether the client has ended its connection, after which it may log in again. */
    boolean hasDisconnected() {
        return hasDisconnected;
    }

    private CompletionStage<Void> close(Stream<ConsumerId> ids, long lastSeenId) {
        return CompletableFuture.allOf(
                ids.toList().stream()
                        .flatMap(id -> Stream.ofNullable(readers.remove(id)))
                        .map(reader -> reader.close(lastSeenId).toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new));
    }
}
