package io.waystation.openwire;

import io.waystation.openwire.message.Addresses;
import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueException;
import io.waystation.spi.protocol.queue.QueueException.Reason;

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
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/** Executes the commands of a client that has logged in. */
final class Commands {
    private static final int READERS_MAX = 20_000;

    private final Client client;
    private final Producers producers;
    private final Transactions transactions;
    private final Map<ConsumerId, Reader> readers = new LinkedHashMap<>();

    Commands(Client client) {
        this.client = client;
        producers = new Producers(client);
        transactions = new Transactions(client.queues());
    }

    /** Executes a command, and responds or reports its failure. */
    void execute(Command command) {
        CompletionStage<?> outcome;
        try {
            outcome = start(command);
        } catch (QueueException e) {
            outcome = CompletableFuture.failedStage(e);
        }
        int id = command.getCommandId();
        boolean needsResponse = command.isResponseRequired();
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
            }
        });
    }

    private CompletionStage<?> start(Command command) {
        return switch (command) {
            case Message message ->
                    within(message.getTransactionId(), work -> producers.send(message, work));
            case MessageAck ack ->
                    within(
                            ack.isDeliveredAck() ? null : ack.getTransactionId(),
                            work -> acknowledge(ack, work));
            case MessagePull pull ->
                    withReader(pull.getConsumerId(), reader -> reader.pull(pull.getTimeout()));
            case ConsumerControl control ->
                    withReader(
                            control.getConsumerId(),
                            reader -> reader.setPrefetch(control.getPrefetch()));
            case TransactionInfo info -> transactions.execute(info);
            case ConsumerInfo info -> addReader(info);
            case ProducerInfo info -> producers.add(info);
            case DestinationInfo info -> change(info);
            case RemoveSubscriptionInfo info ->
                    client.queues()
                            .unsubscribe(
                                    Objects.requireNonNullElse(info.getSubscriptionName(), ""),
                                    false);
            case RemoveInfo info -> remove(info);
            // A reconnecting client sends the placeholders of its own open requests as responses.
            case SessionInfo _, ConnectionControl _, Response _ -> Client.DONE;
            default ->
                    throw new QueueException(
                            Reason.ILLEGAL_STATE,
                            "The command "
                                    + command.getClass().getSimpleName()
                                    + " is not allowed after the login");
        };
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
            throw new QueueException(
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
            throw new QueueException(Reason.INVALID, "The consumer id is missing");
        }
        if (Announcements.isFor(info)) {
            client.announcements().start(info);
            return client.queues().watchTemporaries();
        }
        // A client repeats the request that was open when it reconnected.
        Reader reader = readers.get(id);
        if (reader == null) {
            Client.checkRoom(readers, READERS_MAX, "consumers and browsers");
            reader = info.isBrowser() ? new Browser(client, info) : new Subscriber(client, info);
            readers.put(id, reader);
        }
        return reader.opened()
                .whenComplete((_, thrown) -> {
                    if (thrown != null) {
                        readers.remove(id);
                    }
                });
    }

    private CompletionStage<Void> change(DestinationInfo info) {
        QueueAddress address = Addresses.of(info.getDestination());
        if (info.isAddOperation()) {
            return client.queues().create(address);
        } else if (address.isTemporary()) {
            return client.queues().deleteTemporary(address);
        }
        throw new QueueException(
                Reason.UNSUPPORTED,
                "destroyDestination is not supported; delete the destination in the console");
    }

    private CompletionStage<Void> remove(RemoveInfo info) {
        long given = info.getLastDeliveredSequenceId();
        // Old clients do not say what they have seen.
        long lastSeenId =
                given == RemoveInfo.LAST_DELIVERED_UNKNOWN || given == 0 ? Long.MAX_VALUE : given;
        return switch (info.getObjectId()) {
            case ConsumerId id ->
                    close(readers.containsKey(id) ? List.of(id) : List.of(), lastSeenId);
            case ProducerId id -> {
                producers.remove(id);
                yield Client.DONE;
            }
            case SessionId id -> {
                producers.removeSession(id.getValue());
                yield close(
                        readers.keySet().stream()
                                .filter(each -> each.getSessionId() == id.getValue())
                                .toList(),
                        lastSeenId);
            }
            case ConnectionId _ -> {
                client.reportFailureOf(close(List.copyOf(readers.keySet()), lastSeenId));
                yield client.queues().close();
            }
            case null, default ->
                    throw new QueueException(
                            Reason.INVALID, "The id of the removed object is missing");
        };
    }

    private CompletionStage<Void> close(List<ConsumerId> ids, long lastSeenId) {
        return CompletableFuture.allOf(
                ids.stream()
                        .map(id ->
                                Objects.requireNonNull(readers.remove(id))
                                        .close(lastSeenId)
                                        .toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new));
    }
}
