package io.waystation.openwire;

import io.waystation.internal.queue.DestinationName;
import io.waystation.openwire.message.Addresses;
import io.waystation.openwire.message.Messages;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.spi.protocol.queue.ConsumerRequest;
import io.waystation.spi.protocol.queue.ConsumerRequest.Option;
import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueConnection.Outcome;
import io.waystation.spi.protocol.queue.QueueConsumer;
import io.waystation.spi.protocol.queue.QueueDelivery;

import org.apache.activemq.command.ConsumerControl;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledFuture;
import java.util.stream.Collectors;

/**
 * A consumer. Its prefetch is its credit, which each delivery returns with its first
 * acknowledgement of any type.
 */
@SuppressWarnings({"FutureReturnValueIgnored", "ReferenceEquality"})
final class Subscriber implements Reader, QueueConsumer.Listener {
    private static final String DUPLICATE_CAUSE = "Suppressing duplicate delivery";

    /** ActiveMQ remembers as many message groups. */
    private static final int GROUPS_MAX = 1_024;

    private final Client client;
    private final ConsumerInfo info;
    private final QueueAddress source;
    private final QueueConsumer consumer;
    private final Dispatched dispatched;

    /** The hashes of the latest message groups, whose names may be long. */
    private final SequencedSet<Integer> groups = new LinkedHashSet<>();

    private int prefetch;

    /** The credit that has been granted, and has not returned. */
    private long lent;

    private long lastNamedId;

    /** Identifies the pull that waits for a message; null if none does. */
    private @Nullable Object pull;

    private @Nullable ScheduledFuture<?> pullTimer;

    /** The timeout of the latest pull; null if there has been none. */
    private @Nullable Long pullTimeoutMs;

    private boolean isClosed;

    Subscriber(Client client, ConsumerInfo info) {
        this.client = client;
        this.info = info;
        dispatched = new Dispatched(client.format().reportsRecoveries(), client.hasReconnected());
        source = Addresses.of(info.getDestination());
        consumer = client.queues().consume(requestOf(info, source), this);
        consumer.setPriority(info.getPriority());
        setPrefetch(info.getPrefetchSize());
    }

    private static ConsumerRequest requestOf(ConsumerInfo info, QueueAddress source) {
        DestinationName.checkRetroactive(info.isRetroactive(), source);
        Set<Option> options = EnumSet.noneOf(Option.class);
        if (info.isDurable()) {
            options.add(Option.DURABLE);
        }
        if (info.isNoLocal()) {
            options.add(Option.NO_LOCAL);
        }
        if (info.isExclusive()) {
            options.add(Option.EXCLUSIVE);
        }
        return new ConsumerRequest(
                source,
                Objects.requireNonNullElse(info.getSelector(), ""),
                Objects.requireNonNullElse(info.getSubscriptionName(), ""),
                options);
    }

    @Override
    public CompletionStage<Void> opened() {
        return consumer.opened();
    }

    @Override
    public QueueAddress consumed() {
        return source;
    }

    @Override
    public void onDelivery(QueueDelivery delivery) {
        try {
            Message message = Messages.encode(delivery, source);
            message.setJMSXGroupFirstForConsumer(isFirstOf(message.getGroupID()));
            client.dispatch(info, message, delivery);
            dispatched.add(message.getMessageId(), delivery.message().priority());
            endPull();
        } catch (ProtocolException e) {
            client.reportFailureOf(
                    client.queues()
                            .settle(
                                    Outcome.REJECTED,
                                    String.valueOf(e.getMessage()),
                                    delivery.id()));
            consumer.grant(1);
        }
    }

    private boolean isFirstOf(@Nullable String group) {
        if (group == null || !info.getDestination().isQueue()) {
            return false;
        }
        boolean isNew = !groups.remove(group.hashCode());
        groups.add(group.hashCode());
        if (groups.size() > GROUPS_MAX) {
            groups.removeFirst();
        }
        return isNew;
    }

    @Override
    public void onRefused(ProtocolException cause) {
        client.outgoing().report(Errors.forJms(cause));
        ConsumerControl control = new ConsumerControl();
        control.setConsumerId(info.getConsumerId());
        control.setClose(true);
        client.outgoing().write(control);
    }

    @Override
    public void setPrefetch(int messages) {
        prefetch = Math.max(0, messages);
        lend();
    }

    private void lend() {
        if (lent < prefetch) {
            consumer.grant((int) (prefetch - lent));
            lent = prefetch;
        }
    }

    @Override
    public void pull(long timeoutMs) {
        if (prefetch > 0) {
            return;
        }
        pullTimeoutMs = timeoutMs;
        if (pull == null) {
            consumer.grant(1);
            lent++;
        }
        endPull();
        Object own = new Object();
        pull = own;
        if (timeoutMs < 0) {
            expire(own);
        } else if (timeoutMs > 0) {
            pullTimer = client.outgoing().schedule(timeoutMs, () -> expire(own));
        }
    }

    private void expire(Object own) {
        consumer.drain()
                .thenRun(() -> {
                    if (own == pull && !isClosed) {
                        endPull();
                        lent--;
                        client.outgoing().dispatch(info, null);
                        lend();
                    }
                });
    }

    private void endPull() {
        pull = null;
        if (pullTimer != null) {
            pullTimer.cancel(false);
            pullTimer = null;
        }
    }

    @Override
    public CompletionStage<Void> acknowledge(MessageAck ack, @Nullable Work work) {
        List<Dispatched.Entry> range = dispatched.rangeOf(ack);
        returnCredit(range);
        if (ack.isDeliveredAck()) {
            return Client.DONE;
        }
        if (work != null && (ack.isStandardAck() || ack.isIndividualAck())) {
            // A client that reorders its prefetch acknowledges each message of a transaction alone.
            if (range.isEmpty() || range.size() > ack.getMessageCount()) {
                throw new ProtocolException(
                        Reason.ILLEGAL_STATE,
                        "An acknowledgement does not match the dispatched messages; they will be"
                                + " redelivered");
            }
            work.acknowledge(dispatched, range);
            return Client.DONE;
        }
        if (ack.isStandardAck()) {
            range = dispatched.receivedBy(ack);
            returnCredit(range);
        } else if (!ack.isIndividualAck()) {
            range = dispatched.failedBy(ack, range);
        }
        if (ack.isRedeliveredAck()) {
            return countRetry(range);
        }
        if (ack.isPoisonAck()) {
            client.reportFailureOf(countRetry(range));
        }
        for (Dispatched.Entry entry : range) {
            // The client adds a message to its transaction before it sees that it has expired.
            entry.work = null;
            dispatched.remove(entry);
        }
        String cause =
                ack.getPoisonCause() == null
                        ? ""
                        : String.valueOf(ack.getPoisonCause().getMessage());
        Outcome outcome =
                switch (ack.getAckType()) {
                    case MessageAck.STANDARD_ACK_TYPE, MessageAck.INDIVIDUAL_ACK_TYPE ->
                            Outcome.ACCEPTED;
                    case MessageAck.EXPIRED_ACK_TYPE -> Outcome.EXPIRED;
                    case MessageAck.POISON_ACK_TYPE ->
                            cause.startsWith(DUPLICATE_CAUSE)
                                    ? Outcome.DUPLICATE
                                    : Outcome.REJECTED;
                    default -> Outcome.FAILED;
                };
        if (outcome == Outcome.DUPLICATE && pull == null && pullTimeoutMs != null) {
            // The application still waits, and the client does not pull again.
            pull(pullTimeoutMs);
        }
        return outcome == Outcome.ACCEPTED && !ack.isResponseRequired() && !range.isEmpty()
                ? client.queues().acceptUnawaited(idsOf(range))
                : settle(outcome, cause, range);
    }

    private void returnCredit(List<Dispatched.Entry> range) {
        for (Dispatched.Entry entry : range) {
            lent -= entry.hasReturnedCredit ? 0 : 1;
            entry.hasReturnedCredit = true;
            lastNamedId = Math.max(lastNamedId, entry.id);
        }
        lend();
    }

    /**
     * The client reports each rollback, and its last attempt is counted when it ends. The first
     * report for a delivery therefore counts nothing.
     */
    private CompletionStage<Void> countRetry(List<Dispatched.Entry> range) {
        List<Dispatched.Entry> counted = new ArrayList<>();
        for (Dispatched.Entry entry : range) {
            entry.work = null;
            if (entry.hasBeenRolledBack) {
                counted.add(entry);
            }
            entry.hasBeenRolledBack = true;
        }
        return settle(Outcome.RETRIED, "", counted);
    }

    /**
     * A session or connection names only the last delivery of all its consumers. Earlier ones of
     * another consumer may just have been prefetched, so they must not become dead letters.
     */
    @Override
    public CompletionStage<Void> close(long lastSeenId) {
        isClosed = true;
        endPull();
        long lastKeptId =
                dispatched.all().stream()
                        .filter(dispatched::isInDoubt)
                        .mapToLong(entry -> entry.id)
                        .reduce(Math.max(lastSeenId, lastNamedId), Math::max);
        boolean isOwnId = lastSeenId == Long.MAX_VALUE || dispatched.contains(lastSeenId);
        Map<Boolean, List<Dispatched.Entry>> wasSeen =
                dispatched.all().stream()
                        .filter(entry -> entry.id <= lastKeptId && entry.work == null)
                        .collect(
                                Collectors.partitioningBy(entry ->
                                        !dispatched.isInDoubt(entry)
                                                && entry.id
                                                        <= (isOwnId
                                                                ? Math.max(lastSeenId, lastNamedId)
                                                                : lastNamedId)));
        CompletionStage<Void> closed = consumer.close(Math.min(lastKeptId, dispatched.lastId()));
        return settle(Outcome.FAILED, "", wasSeen.getOrDefault(true, List.of()))
                .thenCombine(
                        settle(Outcome.POSSIBLY_SEEN, "", wasSeen.getOrDefault(false, List.of())),
                        (_, _) -> closed)
                .thenCompose(stage -> stage);
    }

    private CompletionStage<Void> settle(
            Outcome outcome, String reason, List<Dispatched.Entry> entries) {
        return entries.isEmpty()
                ? Client.DONE
                : client.queues().settle(outcome, reason, idsOf(entries));
    }

    private static long[] idsOf(List<Dispatched.Entry> entries) {
        long[] ids = new long[entries.size()];
        Arrays.setAll(ids, i -> entries.get(i).id);
        return ids;
    }
}
