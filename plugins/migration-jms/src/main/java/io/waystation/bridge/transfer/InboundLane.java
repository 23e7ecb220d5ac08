package io.waystation.bridge.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.waystation.bridge.home.StateRecord;
import io.waystation.bridge.vendor.MessageConversion;
import io.waystation.bridge.vendor.VendorErrors;
import io.waystation.spi.text.Text;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsBodyType;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsProtocol;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import javax.jms.DeliveryMode;
import javax.jms.Destination;
import javax.jms.JMSException;
import javax.jms.Message;
import javax.jms.MessageConsumer;
import javax.jms.MessageFormatException;
import javax.jms.MessageProducer;
import javax.jms.Session;

/**
 * Moves messages to Waystation exactly once: it stores them with a {@linkplain Receipts receipt},
 * and then commits at the source.
 */
final class InboundLane extends Lane {
    private static final long LINGER_MS = 1;
    private static final long BATCH_NS_MAX = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long FULL_PAUSE_MS = 200;

    /** Each attempt to store a large message writes its body to the log. */
    private static final long UPLOAD_PAUSE_MS = 20_000;

    /** Leaves room for the marks of a reply that is set aside. */
    private static final int HEADER_BYTES_MAX = JmsProtocol.HEADER_BYTES_MAX - 4_096;

    private final MessageConsumer consumer;
    private final JmsAddress target;
    private final int slot;

    // The current batch.
    private final List<Item> items = new ArrayList<>();
    private final Set<String> received = new HashSet<>();
    private final List<String> stored = new ArrayList<>();
    private final Set<OpenRequests.Request> answered = new HashSet<>();
    private @Nullable StateRecord receipt;
    private long bytes;

    private volatile int held;

    /**
     * A message to store.
     *
     * @param key its entry in the receipt; null if its producer has disabled message ids
     * @param encoded null if the body needs an upload
     */
    @SuppressWarnings("ArrayRecordComponent")
    private record Item(@Nullable String key, JmsFields envelope, byte @Nullable [] encoded) {}

    /** Creates a lane. The slot matters only for replies. */
    InboundLane(
            Transfer transfer, Source source, Session session, MessageConsumer consumer, int slot) {
        super(transfer, source, session);
        this.consumer = consumer;
        this.slot = slot;
        target = bridge.localAddress();
    }

    /** Returns the number of messages that are received but not stored. Thread-safe. */
    int held() {
        return held;
    }

    @Override
    void moveBatch() throws JMSException, InterruptedException {
        Message message = consumer.receive(IDLE_MS);
        if (message == null) {
            return;
        }
        long startNs = System.nanoTime();
        for (int count = 1; message != null; count++) {
            take(message);
            boolean isFull =
                    count == BATCH_MESSAGES_MAX
                            || bytes >= BATCH_BYTES
                            || System.nanoTime() - startNs > BATCH_NS_MAX;
            message = isFull ? null : consumer.receive(LINGER_MS);
        }
        storeAll();
        session.commit();
        replaceReceipt(null);
        answered.forEach(transfer.requests::close);
        Stream.of(items, received, stored, answered).forEach(Collection::clear);
        bytes = 0;
    }

    private void take(Message message) throws JMSException {
        String id = message.getJMSMessageID();
        // A client that reconnects by itself can deliver a message twice in one transaction.
        if (id != null && (transfer.receipts.isStored(id) || !received.add(id))) {
            return;
        }
        if (movesTopic()
                && Marks.crossing(bridge, false).equals(message.getStringProperty(Marks.CROSSED))) {
            return;
        }
        try {
            add(id, convert(message));
        } catch (JMSException | RuntimeException e) {
            setAside(message, VendorErrors.summary(e));
        }
    }

    private JmsFields convert(Message message) throws JMSException {
        JmsFields envelope = transfer.conversion.toEnvelope(message);
        Map<String, @Nullable Object> properties = Marks.properties(envelope);
        Destination replyTo = message.getJMSReplyTo();
        if (replyTo != null) {
            envelope.with(JmsField.REPLY_TO, transfer.returnAddresses.aliasOf(replyTo));
        }
        if (movesTopic()) {
            properties.put(Marks.CROSSED, Marks.crossing(bridge, true));
        }
        if (source == Source.ASIDE) {
            Marks.restore(envelope);
            envelope.with(JmsField.MESSAGE_ID, (String) properties.remove(Marks.MESSAGE_ID))
                    .with(JmsField.TIMESTAMP, (Long) properties.remove(Marks.TIMESTAMP));
        }
        return movesReplies() ? routeReply(envelope) : envelope.with(JmsField.DESTINATION, target);
    }

    private JmsFields routeReply(JmsFields reply) {
        String correlationId = reply.get(JmsField.CORRELATION_ID, "");
        OpenRequests.Request request =
                transfer.requests.match(slot, correlationId, answered).orElse(null);
        if (request == null) {
            return Marks.setAside(
                    reply,
                    bridge,
                    "The reply matches no request, or those of several requesters",
                    false);
        }
        answered.add(request);
        if (correlationId.equals(request.remoteId())) {
            reply.with(JmsField.CORRELATION_ID, request.localId());
        }
        return reply.with(JmsField.DESTINATION, request.replyTo());
    }

    private void add(@Nullable String key, JmsFields envelope) throws JMSException {
        byte[] body = envelope.find(JmsField.BODY);
        int bodyBytes = body == null ? 0 : body.length;
        boolean isLarge = bodyBytes > JmsProtocol.CHUNK_BYTES_MAX;
        byte[] encoded = envelope.with(JmsField.BODY, isLarge ? null : body).encode();
        int headerBytes = encoded.length - (isLarge ? 0 : bodyBytes);
        if (headerBytes > HEADER_BYTES_MAX) {
            throw new MessageFormatException(
                    "The headers and properties have "
                            + headerBytes
                            + " bytes; the limit is "
                            + HEADER_BYTES_MAX);
        }
        items.add(new Item(key, envelope.with(JmsField.BODY, body), isLarge ? null : encoded));
        bytes += headerBytes + bodyBytes;
    }

    /**
     * Moves a message that Waystation cannot hold to a queue at its broker, and stores a notice.
     */
    private void setAside(Message message, String reason) throws JMSException {
        String id = message.getJMSMessageID();
        Map<String, @Nullable Object> properties = MessageConversion.properties(message);
        JmsFields original =
                new JmsFields()
                        .with(JmsField.PROPERTIES, properties)
                        .with(JmsField.EXPIRATION, message.getJMSExpiration());
        if (source == Source.ASIDE) {
            Marks.restore(original);
        } else {
            properties.put(Marks.MESSAGE_ID, id);
            properties.put(Marks.TIMESTAMP, message.getJMSTimestamp());
        }
        Marks.setAside(original, bridge, reason, !movesReplies());
        List<String> refused = MessageConversion.replaceProperties(message, properties);
        try (MessageProducer producer =
                session.createProducer(session.createQueue(bridge.asideQueue()))) {
            producer.send(message, DeliveryMode.PERSISTENT, message.getJMSPriority(), 0);
        }
        // Its key differs from the message's, which may be moved after all if this transaction
        // fails.
        String key = id == null ? null : "aside " + id;
        if (key == null || !transfer.receipts.isStored(key)) {
            String text =
                    "%s. Message %s is in the queue %s at %s%s."
                            .formatted(
                                    reason,
                                    properties.get(Marks.MESSAGE_ID),
                                    bridge.asideQueue(),
                                    bridge.broker(),
                                    refused.isEmpty()
                                            ? ""
                                            : ", whose client refused to copy the properties "
                                                    + refused);
            JmsFields notice =
                    new JmsFields()
                            .with(JmsField.MESSAGE_ID, id)
                            .with(JmsField.TIMESTAMP, System.currentTimeMillis())
                            .with(JmsField.BODY_TYPE, JmsBodyType.TEXT)
                            .with(JmsField.BODY, text.getBytes(UTF_8));
            add(key, Marks.setAside(notice, bridge, reason, !movesReplies()));
        }
    }

    /**
     * Stores the batch, in smaller parts if Waystation refuses it. It waits for room instead of
     * rolling back, because the source would count the deliveries and dead-letter the messages.
     */
    private void storeAll() throws InterruptedException {
        int size = items.size();
        for (int from = 0; from < items.size(); ) {
            held = items.size() - from;
            int to = Math.min(items.size(), from + size);
            // A large message ends its batch, and needs a request of its own.
            List<Item> part =
                    items.subList(
                            from, to - from > 1 && items.get(to - 1).encoded == null ? to - 1 : to);
            try {
                store(part);
                from += part.size();
                size = 2 * part.size();
                report(Text.EMPTY);
            } catch (WireException e) {
                if (!isRefusal(e)) {
                    throw e;
                }
                size = Math.max(1, part.size() / 2);
                if (part.size() == 1) {
                    items.set(from, afterRefusal(part.getFirst(), e));
                }
            }
        }
        held = 0;
    }

    private static boolean isRefusal(WireException e) {
        return switch (JmsError.of(e.responseCode())) {
            case FULL, LIMIT_EXCEEDED, INVALID_DESTINATION -> true;
            default -> false;
        };
    }

    /** Returns what to store next in place of a refused message. */
    private Item afterRefusal(Item item, WireException refusal) throws InterruptedException {
        JmsAddress address = item.envelope.get(JmsField.DESTINATION);
        if (movesReplies() && !address.name().equals(bridge.asideQueue())) {
            Marks.setAside(item.envelope, bridge, VendorErrors.summary(refusal), false);
            return new Item(
                    item.key, item.envelope, item.encoded == null ? null : item.envelope.encode());
        }
        if (refusal.responseCode() == JmsError.INVALID_DESTINATION.code()) {
            throw refusal;
        }
        report(
                Text.of(
                        "BRIDGE_WAITS",
                        "The bridge waits for room in Waystation: {0}",
                        refusal.getMessage()));
        transfer.pause(item.encoded == null ? UPLOAD_PAUSE_MS : FULL_PAUSE_MS);
        return item;
    }

    private void store(List<Item> part) {
        List<String> keys = part.stream().map(Item::key).filter(Objects::nonNull).toList();
        StateRecord next = Receipts.of(Stream.concat(stored.stream(), keys.stream()).toList());
        List<byte[]> envelopes = new ArrayList<>(List.of(transfer.state.envelope(next)));
        if (part.getFirst().encoded == null) {
            transfer.home.send(part.getFirst().envelope, envelopes);
        } else {
            part.forEach(each -> envelopes.add(each.encoded));
            transfer.home.send(envelopes);
        }
        stored.addAll(keys);
        replaceReceipt(next);
        transfer.moved.addAndGet(
                part.stream()
                        .filter(each -> each.envelope.get(JmsField.DESTINATION).equals(target))
                        .count());
    }

    private void replaceReceipt(@Nullable StateRecord next) {
        if (receipt != null) {
            transfer.state.delete(receipt.id());
        }
        receipt = next;
    }
}
