package io.waystation.stomp;

import io.netty.channel.ChannelFuture;
import io.waystation.internal.queue.DestinationName;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.spi.protocol.queue.ConsumerRequest;
import io.waystation.spi.protocol.queue.ConsumerRequest.Option;
import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueAddress.Kind;
import io.waystation.spi.protocol.queue.QueueConnection.Outcome;
import io.waystation.spi.protocol.queue.QueueConsumer;
import io.waystation.spi.protocol.queue.QueueDelivery;

import org.jspecify.annotations.Nullable;

import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** A consumer. Its prefetch is its credit, which each message returns when it is acknowledged. */
@SuppressWarnings("FutureReturnValueIgnored")
final class Subscription implements QueueConsumer.Listener {
    private static final int DEFAULT_PREFETCH = 1_000;
    private static final int PREFETCH_MAX = 32_767;

    private final Client client;
    private final @Nullable String id;
    private final Mode mode;
    private final QueueAddress source;
    private final QueueConsumer consumer;

    /** The message ids of the deliveries that the client may acknowledge. */
    private final NavigableMap<Long, String> unacknowledged = new TreeMap<>();

    /** Deliveries that have returned their credit, because a transaction has acknowledged them. */
    private final Set<Long> restored = new HashSet<>();

    /**
     * The message ids that are in use. Before STOMP 1.2, an ACK names only this id, and in 1.0 not
     * even its subscription.
     */
    private final Set<String> messageIds;

    private long lastWrittenId;
    private boolean isClosed;

    private enum Mode {
        AUTO,
        CUMULATIVE,
        INDIVIDUAL
    }

    Subscription(Client client, Frame frame) {
        this.client = client;
        id = frame.find("id");
        DestinationName name = client.destinations().parse(frame.require("destination"));
        name.options()
                .forEach((option, value) ->
                        frame.with(
                                option.equals("selector") ? option : "activemq." + option, value));
        messageIds =
                client.outgoing().version() == Version.V1_0 ? client.messageIds() : new HashSet<>();
        mode =
                switch (frame.get("ack", "auto")) {
                    case "auto" -> Mode.AUTO;
                    case "client" -> Mode.CUMULATIVE;
                    case "client-individual" -> Mode.INDIVIDUAL;
                    default ->
                            throw Frame.invalid(
                                    "The header ack must be auto, client or client-individual");
                };
        int prefetch = (int) frame.number("activemq.prefetchSize", DEFAULT_PREFETCH, PREFETCH_MAX);
        if (prefetch == 0) {
            throw Frame.unsupported("A prefetch of 0");
        }
        ConsumerRequest request = requestOf(frame, name.address());
        byte priority = (byte) frame.number("activemq.priority", 0, Byte.MAX_VALUE);
        source = request.address();
        consumer = client.queues().consume(request, this);
        consumer.setPriority(priority);
        consumer.grant(prefetch);
        if (mode == Mode.AUTO) {
            client.reader().limitSendBuffer();
        }
    }

    /** Returns the name of the durable subscription that a frame means, or an empty string. */
    static String durableNameOf(Frame frame) {
        // ActiveMQ's first spelling is still in use.
        return frame.get(
                "activemq.subscriptionName",
                frame.get("activemq.subcriptionName", frame.get("durable-subscription-name", "")));
    }

    private static ConsumerRequest requestOf(Frame frame, QueueAddress address) {
        DestinationName.checkRetroactive(frame.flag("activemq.retroactive"), address);
        if (frame.flag("browser") || frame.find("transformation") != null) {
            throw new ProtocolException(
                    Reason.UNSUPPORTED, "The headers browser and transformation are not supported");
        }
        String name = durableNameOf(frame);
        Set<Option> options = EnumSet.of(Option.CONVERT_STRINGS);
        if (!name.isEmpty() && address.kind() != Kind.TOPIC) {
            throw Frame.invalid("Only a topic has durable subscriptions");
        } else if (!name.isEmpty()) {
            options.add(Option.DURABLE);
        }
        if (frame.flag("activemq.noLocal")) {
            options.add(Option.NO_LOCAL);
        }
        if (frame.flag("activemq.exclusive")) {
            options.add(Option.EXCLUSIVE);
        }
        return new ConsumerRequest(address, frame.get("selector", ""), name, options);
    }

    CompletionStage<Void> opened() {
        return consumer.opened();
    }

    QueueAddress source() {
        return source;
    }

    /** Returns whether the client may acknowledge a message under this name. */
    boolean awaits(String name) {
        return find(name) != null;
    }

    /** Returns whether messages are settled without an acknowledgement of their own. */
    boolean settlesImplicitly() {
        return mode != Mode.INDIVIDUAL;
    }

    boolean isClosed() {
        return isClosed;
    }

    @Override
    public void onDelivery(QueueDelivery delivery) {
        long number = delivery.id();
        String stored =
                Objects.requireNonNullElseGet(delivery.message().id(), () -> "ID:" + number);
        String messageId =
                messageIds.contains(stored) ? Messages.withSuffix(stored, number) : stored;
        Frame frame =
                new Frame("MESSAGE")
                        .with("subscription", id)
                        .with("message-id", messageId)
                        .with(
                                "ack",
                                mode != Mode.AUTO && client.outgoing().version() == Version.V1_2
                                        ? number
                                        : null);
        try {
            Messages.encode(delivery, source, client.destinations(), frame);
            ChannelFuture written = client.outgoing().write(frame);
            lastWrittenId = number;
            if (mode == Mode.AUTO) {
                written.addListener(result -> onWritten(number, result.isSuccess()));
            } else {
                unacknowledged.put(number, messageId);
                if (client.outgoing().version() != Version.V1_2) {
                    messageIds.add(messageId);
                }
            }
        } catch (ProtocolException e) {
            client.reportFailureOf(
                    client.queues()
                            .settle(Outcome.REJECTED, String.valueOf(e.getMessage()), number));
            consumer.grant(1);
        }
    }

    private void onWritten(long number, boolean isSuccess) {
        if (isSuccess) {
            client.reportFailureOf(client.queues().acceptUnawaited(number));
            consumer.grant(1);
        }
    }

    @Override
    public void onRefused(ProtocolException cause) {
        client.onFailure().accept(cause);
    }

    /**
     * Removes the deliveries that an ACK or NACK covers, and returns them with their message ids.
     *
     * @param name the header {@code ack} of a message, or its id
     * @return none if the message is not this subscription's
     */
    Map<Long, String> take(String name) {
        Long last = find(name);
        if (last == null) {
            return Map.of();
        }
        Map<Long, String> covered =
                mode == Mode.CUMULATIVE
                        ? unacknowledged.headMap(last, true)
                        : unacknowledged.subMap(last, true, last, true);
        Map<Long, String> taken = new TreeMap<>(covered);
        covered.clear();
        consumer.grant(
                (int) taken.keySet().stream().filter(number -> !restored.remove(number)).count());
        return taken;
    }

    private @Nullable Long find(String name) {
        if (!name.isEmpty()
                && name.length() < 19
                && name.chars().allMatch(digit -> digit >= '0' && digit <= '9')) {
            Long number = Long.valueOf(name);
            return unacknowledged.containsKey(number) ? number : null;
        }
        boolean mayRepeat = client.outgoing().version() == Version.V1_2;
        List<Long> found =
                unacknowledged.entrySet().stream()
                        .filter(entry -> entry.getValue().equals(name))
                        .map(Map.Entry::getKey)
                        .limit(mayRepeat ? 2 : 1)
                        .toList();
        if (found.size() > 1) {
            throw Frame.invalid("Several messages have the id " + name + "; use their header ack");
        }
        return found.isEmpty() ? null : found.getFirst();
    }

    /** Frees the message ids of deliveries that the client can no longer acknowledge. */
    void forget(Map<Long, String> deliveries) {
        deliveries.values().forEach(messageIds::remove);
    }

    /** Lets the client acknowledge deliveries again, because their transaction was aborted. */
    void restore(Map<Long, String> deliveries) {
        if (isClosed) {
            forget(deliveries);
        } else {
            unacknowledged.putAll(deliveries);
            restored.addAll(deliveries.keySet());
        }
    }

    /**
     * STOMP does not say which messages the application has seen, so only the oldest counts as
     * failed.
     */
    CompletionStage<Void> close() {
        isClosed = true;
        long[] ids = unacknowledged.keySet().stream().mapToLong(Long::longValue).toArray();
        forget(unacknowledged);
        unacknowledged.clear();
        return Client.all(
                Stream.of(
                        consumer.close(lastWrittenId),
                        client.settle(Outcome.FAILED, LongStream.of(ids).limit(1)),
                        client.settle(Outcome.POSSIBLY_SEEN, LongStream.of(ids).skip(1))));
    }
}
