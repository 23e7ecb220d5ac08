package io.waystation.amqp;

import io.waystation.amqp.codec.Value;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueConnection.Outcome;
import io.waystation.spi.protocol.queue.QueueMessage;
import io.waystation.spi.protocol.queue.QueueTransaction;

import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.transactions.Declared;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.jspecify.annotations.Nullable;

import java.security.SecureRandom;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The local transactions of a connection, which its coordinator links declare and discharge. */
@SuppressWarnings("ReferenceEquality") // identity is meant
final class Transactions {
    private static final int OPEN_MAX = 4_096;
    private static final int ID_BYTES = 16;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Client client;
    private final Map<Binary, Work> open = new HashMap<>();

    /** One transaction. */
    final class Work {
        private final LinkHandler coordinator;
        private final QueueTransaction transaction = client.queues.begin();
        private final Set<QueueAddress> targets = new HashSet<>();

        /** The outcomes other than acceptance, which take effect after the commit. */
        private final Map<Long, Settlement> deferred = new LinkedHashMap<>();

        private Work(LinkHandler coordinator) {
            this.coordinator = coordinator;
        }

        CompletionStage<Void> send(List<QueueMessage> copies) {
            copies.forEach(copy -> targets.add(copy.destination()));
            return transaction.send(copies);
        }

        void settle(long deliveryId, Settlement settlement) {
            if (settlement.outcome() == Outcome.ACCEPTED) {
                transaction.acknowledge(deliveryId);
            } else {
                deferred.put(deliveryId, settlement);
            }
        }

        private CompletionStage<Void> end(boolean commits) {
            return (commits
                            ? client.afterSendsTo(targets, transaction::commit)
                            : transaction.rollBack())
                    .whenComplete((_, thrown) ->
                            deferred.forEach((id, settlement) ->
                                    (commits && thrown == null ? settlement : Settlement.FAILED)
                                            .apply(client.queues, id)));
        }
    }

    Transactions(Client client) {
        this.client = client;
    }

    /** Executes a message to the coordinator, and returns its outcome. */
    CompletionStage<DeliveryState> execute(LinkHandler coordinator, Value request) {
        return switch (request.descriptor()) {
            case DECLARE ->
                    CompletableFuture.completedStage(
                            declare(coordinator, request.described().fields(1)[0]));
            case DISCHARGE -> {
                Value[] fields = request.described().fields(2);
                Binary id = new Binary(fields[0].binary());
                Work work = get(id);
                open.remove(id);
                yield work.end(!fields[1].isTrue()).thenApply(_ -> Accepted.getInstance());
            }
            default ->
                    throw new ProtocolException(
                            Reason.INVALID, "The coordinator accepts only declare and discharge");
        };
    }

    Work get(@Nullable Binary id) {
        Work work = open.get(id);
        if (work == null) {
            throw new ProtocolException(Reason.BRANCH_UNKNOWN, "The transaction does not exist");
        }
        return work;
    }

    /** Makes the commit of a transaction fail, if there is one with that id. */
    void fail(@Nullable Binary id, ProtocolException cause) {
        Work work = open.get(id);
        if (work != null) {
            work.transaction.fail(cause);
        }
    }

    void failAll(ProtocolException cause) {
        open.values().forEach(work -> work.transaction.fail(cause));
    }

    CompletionStage<Void> rollBackAllOf(LinkHandler coordinator) {
        List<Work> orphans =
                open.values().stream().filter(work -> work.coordinator == coordinator).toList();
        open.values().removeIf(work -> work.coordinator == coordinator);
        return CompletableFuture.allOf(
                orphans.stream()
                        .map(work -> work.end(false).toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new));
    }

    private Declared declare(LinkHandler coordinator, Value globalId) {
        if (!globalId.isNull()) {
            throw Errors.unsupported("XA over AMQP");
        } else if (open.size() == OPEN_MAX) {
            throw new ProtocolException(
                    Reason.LIMIT_EXCEEDED,
                    "The connection already has " + OPEN_MAX + " transactions");
        }
        // Proton keeps its transactions when it reconnects. If another connection had the same id,
        // the commit of a lost transaction would commit a new one and be reported as a success.
        byte[] random = new byte[ID_BYTES];
        RANDOM.nextBytes(random);
        Binary id = new Binary(random);
        open.put(id, new Work(coordinator));
        return new Declared().setTxnId(id);
    }
}
