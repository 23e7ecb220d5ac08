package io.waystation.stomp;

import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueConnection.Outcome;
import io.waystation.spi.protocol.queue.QueueMessage;
import io.waystation.spi.protocol.queue.QueueSender;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Executes the frames of a client that has logged in. They take effect in their order, and none
 * does after a refused one.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Commands {
    private static final int SUBSCRIPTIONS_MAX = 10_000;
    private static final int TRANSACTIONS_MAX = 4_096;

    private final Client client;
    private final QueueSender sender;
    private final Map<String, Subscription> subscriptions = new LinkedHashMap<>();
    private final Map<String, Transaction> transactions = new HashMap<>();

    /** Completes when the transactions have the sends that were added to them; null if none was. */
    private @Nullable CompletionStage<Void> staging;

    Commands(Client client) {
        this.client = client;
        sender = client.queues().strictSender();
    }

    /** Completes when the frame has taken effect. A refusal may also be thrown. */
    CompletionStage<Void> execute(Frame frame) {
        boolean isStored = frame.command.equals("SEND") || frame.command.equals("COMMIT");
        if (!isStored || frame.find("receipt") != null) {
            return schedule(frame);
        }
        try {
            return schedule(frame).whenComplete((_, thrown) -> reportDropped(thrown));
        } catch (ProtocolException e) {
            reportDropped(e);
            throw e;
        }
    }

    private void reportDropped(@Nullable Throwable thrown) {
        Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
        if (cause instanceof ProtocolException refusal) {
            client.queues().reportDropped(refusal);
        }
    }

    private CompletionStage<Void> schedule(Frame frame) {
        boolean isSend = frame.command.equals("SEND");
        if (isSend && frame.find("transaction") != null) {
            return stage(frame);
        }
        CompletionStage<Void> staged = staging;
        if (staged != null && !frame.command.equals("ABORT")) {
            staging = null;
            sender.call(null, 0, () -> staged);
        }
        if (isSend) {
            return withCreations(send(frame));
        } else if (frame.command.equals("ACK") || frame.command.equals("NACK")) {
            Subscription owner = ownerOf(frame);
            if (owner != null && frame.find("transaction") == null) {
                return sender.acknowledge(owner.source(), () -> start(frame));
            }
            return sender.call(
                    owner == null ? null : owner.source(), frame.bytes(), () -> start(frame));
        }
        QueueAddress source =
                frame.command.equals("SUBSCRIBE")
                        ? client.destinations().parse(frame.require("destination")).address()
                        : null;
        return withCreations(sender.call(source, frame.bytes(), () -> start(frame)));
    }

    private CompletionStage<Void> start(Frame frame) {
        return switch (frame.command) {
            case "SUBSCRIBE" -> subscribe(frame);
            case "UNSUBSCRIBE" -> unsubscribe(frame);
            case "ACK" -> settle(frame, true);
            case "NACK" -> settle(frame, false);
            case "BEGIN" -> begin(frame.require("transaction"));
            case "COMMIT" -> end(frame).commit();
            case "ABORT" -> end(frame).abort();
            default -> throw Frame.invalid("The client is already connected");
        };
    }

    private CompletionStage<Void> withCreations(CompletionStage<Void> executed) {
        return client.destinations().takeCreations().thenCompose(_ -> executed);
    }

    /** Closes the subscriptions, so that no further message is written. */
    CompletionStage<Void> closeSubscriptions() {
        List<Subscription> closing = List.copyOf(subscriptions.values());
        subscriptions.clear();
        return Client.all(closing.stream().map(Subscription::close));
    }

    private CompletionStage<Void> send(Frame frame) {
        List<QueueMessage> copies = Messages.decode(frame, client.destinations());
        return frame.find("receipt") == null
                ? sender.sendOrWait(copies, () -> true)
                : sender.send(copies, null);
    }

    /**
     * The sends of transactions do not wait for each other, so that they are stored in batches. The
     * next other frame waits for them, unless it is an ABORT.
     */
    private CompletionStage<Void> stage(Frame frame) {
        List<QueueMessage> copies = Messages.decode(frame, client.destinations());
        String name = frame.require("transaction");
        CompletionStage<Void> staged =
                sender.call(
                                null,
                                frame.bytes(),
                                () ->
                                        CompletableFuture.completedStage(
                                                transactionNamed(name).send(copies)))
                        .thenCompose(sent -> sent);
        staging = staging == null ? staged : staging.thenCompose(_ -> staged);
        return withCreations(staged);
    }

    private CompletionStage<Void> subscribe(Frame frame) {
        String key = Client.checkName("id", keyOf(frame));
        Client.checkRoom(subscriptions, SUBSCRIPTIONS_MAX, "subscriptions");
        if (subscriptions.containsKey(key)) {
            throw Frame.invalid("The subscription " + key + " exists already");
        }
        Subscription subscription = new Subscription(client, frame);
        subscriptions.put(key, subscription);
        return subscription.opened();
    }

    /** With the name of a durable subscription, it deletes that too. */
    private CompletionStage<Void> unsubscribe(Frame frame) {
        String durable = Subscription.durableNameOf(frame);
        Subscription subscription = subscriptions.remove(keyOf(frame));
        if (subscription == null && durable.isEmpty()) {
            throw Frame.invalid("The subscription " + keyOf(frame) + " does not exist");
        }
        CompletionStage<Void> closed = subscription == null ? Client.DONE : subscription.close();
        return durable.isEmpty()
                ? closed
                : Client.all(Stream.of(closed, client.queues().unsubscribe(durable, false)));
    }

    /** The id is optional in STOMP 1.0. */
    private String keyOf(Frame frame) {
        return client.outgoing().version() == Version.V1_0 && frame.find("id") == null
                ? frame.require("destination")
                : frame.require("id");
    }

    private CompletionStage<Void> settle(Frame frame, boolean isAccepted) {
        Transaction transaction = transactionOf(frame);
        Subscription subscription = ownerOf(frame);
        if (subscription == null) {
            // Workers acknowledge out of order, and some libraries do so in every mode.
            if (isAccepted && candidatesFor(frame).anyMatch(Subscription::settlesImplicitly)) {
                return Client.DONE;
            }
            throw Frame.invalid(
                    "No subscription waits for the " + frame.command + " of " + nameOf(frame));
        }
        Map<Long, String> deliveries = subscription.take(nameOf(frame));
        if (transaction != null) {
            transaction.settle(subscription, deliveries, isAccepted);
            return Client.DONE;
        }
        subscription.forget(deliveries);
        LongStream ids = deliveries.keySet().stream().mapToLong(Long::longValue);
        return isAccepted && frame.find("receipt") == null
                ? client.queues().acceptUnawaited(ids.toArray())
                : client.settle(isAccepted ? Outcome.ACCEPTED : Outcome.FAILED, ids);
    }

    /** Returns the subscription that waits for an ACK or NACK, or null. */
    private @Nullable Subscription ownerOf(Frame frame) {
        String name = nameOf(frame);
        return candidatesFor(frame)
                .filter(subscription -> subscription.awaits(name))
                .findFirst()
                .orElse(null);
    }

    private Stream<Subscription> candidatesFor(Frame settlement) {
        String key = settlement.find("subscription");
        return key == null
                ? subscriptions.values().stream()
                : Stream.ofNullable(subscriptions.get(key));
    }

    private static String nameOf(Frame settlement) {
        return settlement.require(settlement.find("id") != null ? "id" : "message-id");
    }

    private CompletionStage<Void> begin(String name) {
        Client.checkRoom(transactions, TRANSACTIONS_MAX, "transactions");
        if (transactions.containsKey(Client.checkName("transaction", name))) {
            throw Frame.invalid("The transaction " + name + " has begun already");
        }
        transactions.put(name, new Transaction(client));
        return Client.DONE;
    }

    private Transaction end(Frame frame) {
        String name = frame.require("transaction");
        Transaction transaction = transactionNamed(name);
        transactions.remove(name);
        return transaction;
    }

    private @Nullable Transaction transactionOf(Frame frame) {
        String name = frame.find("transaction");
        return name == null ? null : transactionNamed(name);
    }

    private Transaction transactionNamed(String name) {
        Transaction transaction = transactions.get(name);
        if (transaction == null) {
            throw Frame.invalid("The transaction " + name + " does not exist");
        }
        return transaction;
    }
}
