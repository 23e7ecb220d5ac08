package io.waystation.amqp;

import io.waystation.spi.protocol.ClientConnection;
import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueAddress.Kind;
import io.waystation.spi.protocol.queue.QueueConnection;
import io.waystation.spi.protocol.queue.QueueMessage;
import io.waystation.spi.protocol.queue.QueueSender;

import org.apache.qpid.protonj2.engine.Connection;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** What the links of an open connection share. */
@SuppressWarnings("FutureReturnValueIgnored")
final class Client {
    static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

    final ClientConnection connection;
    final QueueConnection queues;
    final Transport transport;
    final Transactions transactions;

    /** Makes calls follow the earlier sends, except those that are blocked. */
    final QueueSender order;

    /** The bytes of all links' incomplete messages. */
    long partialBytes;

    /** The links that have unconfirmed sends, and so share the connection's window. */
    int sendingLinks;

    private final Connection amqp;

    /** Each destination has its own order, so that a full one does not hold back the others. */
    private final Map<QueueAddress, Line> lines = new HashMap<>();

    private static final class Line {
        final QueueSender sender;
        int unconfirmed;

        Line(QueueSender sender) {
            this.sender = sender;
        }
    }

    Client(
            ClientConnection connection,
            QueueConnection queues,
            Transport transport,
            Connection amqp) {
        this.connection = connection;
        this.queues = queues;
        this.transport = transport;
        this.amqp = amqp;
        order = queues.sender(0);
        transactions = new Transactions(this);
    }

    /** Returns whether the client wants its container id for itself alone, as JMS clients do. */
    boolean isSole() {
        return Symbols.contains(amqp.getRemoteDesiredCapabilities(), Symbols.SOLE_CONNECTION);
    }

    /** Makes the container id the connection's client id. */
    CompletionStage<Void> claim() {
        return queues.claim(Objects.requireNonNullElse(amqp.getRemoteContainerId(), ""));
    }

    /** Creates a dynamic node. */
    CompletionStage<QueueAddress> createTemporary(Symbol @Nullable [] capabilities) {
        Kind wanted = Symbols.kindOf(capabilities);
        boolean isTopic = wanted == Kind.TOPIC || wanted == Kind.TEMPORARY_TOPIC;
        QueueAddress address =
                new QueueAddress(
                        isTopic ? Kind.TEMPORARY_TOPIC : Kind.TEMPORARY_QUEUE,
                        UUID.randomUUID().toString());
        return queues.create(address).thenApply(_ -> address);
    }

    /** Stores the copies of a message outside transactions, in the order of the first. */
    CompletionStage<Void> send(List<QueueMessage> copies, BooleanSupplier mustWait) {
        QueueAddress destination = copies.getFirst().destination();
        Line line = lines.computeIfAbsent(destination, _ -> new Line(queues.sender(0)));
        line.unconfirmed++;
        return line.sender
                .sendOrWait(copies, mustWait)
                .whenComplete((_, _) -> {
                    if (--line.unconfirmed == 0) {
                        lines.remove(destination);
                    }
                });
    }

    /** Makes a call after the earlier sends, and for some destinations also the blocked ones. */
    CompletionStage<Void> afterSendsTo(
            Set<QueueAddress> targets, Supplier<CompletionStage<Void>> call) {
        CompletionStage<Void> earlier = DONE;
        QueueSender last = order;
        for (QueueAddress target : targets) {
            Line line = lines.get(target);
            if (line != null) {
                earlier = earlier.thenCombine(last.call(null, 0, () -> DONE), (_, _) -> null);
                last = line.sender;
            }
        }
        CompletionStage<Void> others = earlier;
        return last.call(null, 0, () -> others.thenCompose(_ -> call.get()));
    }

    /** Continues after a stage, unless the connection has ended by then. */
    <T> CompletionStage<T> after(
            CompletionStage<T> stage, Consumer<T> onSuccess, Consumer<ErrorCondition> onFailure) {
        return stage.whenComplete((result, thrown) ->
                transport.guard(() -> {
                    if (thrown == null) {
                        onSuccess.accept(result);
                    } else {
                        onFailure.accept(Errors.of(thrown));
                    }
                }));
    }

    /** Like {@link #after}, and holds the client's later frames back until then. */
    <T> void answer(
            CompletionStage<T> stage, Consumer<T> onSuccess, Consumer<ErrorCondition> onFailure) {
        transport.frames.reader.pauseUntil(after(stage, onSuccess, onFailure));
    }
}
