package io.waystation.bridge.transfer;

import io.waystation.bridge.home.StateRecord;
import io.waystation.bridge.vendor.MessageConversion;
import io.waystation.bridge.vendor.VendorErrors;
import io.waystation.spi.text.Text;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsProtocol;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.jms.Destination;
import javax.jms.JMSException;
import javax.jms.Message;
import javax.jms.MessageConsumer;
import javax.jms.MessageFormatException;
import javax.jms.Session;

/**
 * Moves messages to Waystation exactly once: it stores them with a {@linkplain Receipts receipt},
 * and then commits at the source.
 */
final class InboundLane extends Lane {
    private static final long LINGER_MS = 1;
    private static final long BATCH_NS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

    /**
     * A batch that reaches this size waits longer, because throughput then matters more than delay.
     */
    private static final int BUSY_MESSAGES = 100;

    private static final long BUSY_LINGER_MS = 20;
    private static final long BUSY_BATCH_NS_MAX = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long FULL_PAUSE_MS = 200;
    private static final long FULL_PATTERN_PAUSE_MS = 2_000;
    private static final long DENIED_PAUSE_MS = 5_000;

    /** Each attempt to store a large message writes its body to the log. */
    private static final long UPLOAD_PAUSE_MS = 20_000;

    /** Leaves room for the marks of a reply that is set aside. */
    private static final int HEADER_BYTES_MAX = JmsProtocol.HEADER_BYTES_MAX - 4_096;

    private MessageConsumer consumer;

    /** Whether the consumer asks for each message, and so holds none while it is idle. */
    private boolean pulls;

    private final int slot;
    private final RemoteAside aside = new RemoteAside(this);
    private final @Nullable Echoes echoes;

    // The current batch.
    private final List<Item> items = new ArrayList<>();
    private final Map<Receipts.Key, Integer> deliveryCounts = new HashMap<>();
    private final List<Receipts.Key> claimed = new ArrayList<>();
    private final List<Receipts.Key> stored = new ArrayList<>();
    private final List<String> left = new ArrayList<>();
    private final Set<OpenRequests.Request> answered = new HashSet<>();
    private @Nullable StateRecord receipt;
    private long bytes;

    private volatile int held;
    private volatile int fullBatch;

    /**
     * A message to store.
     *
     * @param key its entry in the receipt; null if its producer has disabled message ids
     * @param encoded null if the body needs an upload
     * @param companions the state records to store with it
     */
    @SuppressWarnings("ArrayRecordComponent")
    private record Item(
            Receipts.@Nullable Key key,
            JmsFields envelope,
            byte @Nullable [] encoded,
            List<byte[]> companions) {}

    /** Creates a lane. The slot matters only for replies. */
    InboundLane(
            Transfer transfer, Source source, Session session, MessageConsumer consumer, int slot) {
        super(transfer, source, session, transfer.bridge.localAddress());
        this.consumer = consumer;
        this.slot = slot;
        echoes =
                movesTopic() && source == Source.DESTINATION
                        ? new Echoes(transfer.home, bridge.echoQueue())
                        : null;
    }

    /** Creates a lane for one of a pattern's queues at ActiveMQ Classic. */
    InboundLane(Transfer transfer, Session session, JmsAddress queue) throws JMSException {
        super(transfer, Source.DESTINATION, session, queue);
        slot = 0;
        echoes = null;
        pulls = true;
        consumer = consume();
    }

    /**
     * Changes the consumer of a pattern's queue between two batches. Stop prefetching only when the
     * queue is empty, because Classic can reorder the messages that are returned.
     */
    void reopen(boolean prefetches) throws JMSException {
        consumer.close();
        pulls = !prefetches;
        consumer = consume();
    }

    private MessageConsumer consume() throws JMSException {
        return session.createConsumer(
                session.createQueue(local.name() + (pulls ? "?consumer.prefetchSize=0" : "")),
                transfer.left.excludeFrom(null));
    }

    private @Nullable Message receive(long timeoutMs) throws JMSException {
        return pulls ? consumer.receiveNoWait() : consumer.receive(timeoutMs);
    }

    /** Returns the number of messages that are received but not stored. Thread-safe. */
    int held() {
        return held;
    }

    /** Returns the size of the latest batch if the source has filled it, or else 0. Thread-safe. */
    int fullBatch() {
        return fullBatch;
    }

    @Override
    boolean moveBatch() throws JMSException, InterruptedException {
        Message first = receive(IDLE_MS);
        if (first == null) {
            fullBatch = 0;
            return false;
        }
        fullBatch = collect(first);
        storeAll();
        if (!left.isEmpty()) {
            // A commit would consume them. The receipt covers the rest of the batch.
            transfer.left.store(left);
            answered.forEach(transfer.requests::close);
            transfer.restart();
            return true;
        }
        session.commit();
        replaceReceipt(null);
        transfer.receipts.settle(claimed);
        if (echoes != null) {
            echoes.settle();
        }
        answered.forEach(transfer.requests::close);
        Stream.of(claimed, stored, answered).forEach(Collection::clear);
        deliveryCounts.clear();
        bytes = 0;
        return true;
    }

    /** Receives a batch, and returns its size if it is full, or else 0. */
    private int collect(Message first) throws JMSException, InterruptedException {
        long startNs = System.nanoTime();
        Message message = first;
        for (int count = 1; message != null; count++) {
            take(message);
            // A stored message is committed alone, so that no later one rolls it back again.
            if (count == 1 && !claimed.isEmpty()) {
                break;
            }
            if (count == BATCH_MESSAGES_MAX || bytes >= (pulls ? SMALL_BATCH_BYTES : BATCH_BYTES)) {
                return count;
            }
            boolean isBusy = count >= BUSY_MESSAGES;
            if (System.nanoTime() - startNs > (isBusy ? BUSY_BATCH_NS_MAX : BATCH_NS_MAX)) {
                break;
            }
            message = receive(isBusy ? BUSY_LINGER_MS : LINGER_MS);
        }
        return 0;
    }

    private void take(Message message) throws JMSException, InterruptedException {
        String id = message.getJMSMessageID();
        if ((id != null && isEcho(id, message))
                || (transfer.isClassic
                        && !movesReplies()
                        && transfer.movedJobs.hasFired(message))) {
            return;
        }
        JmsFields envelope;
        Receipts.Key key;
        try {
            envelope = transfer.conversion.toEnvelope(message);
            key = id == null ? null : Receipts.Key.of(qualified(id), envelope);
            if (key != null && (isRepeatedInBatch(key, message) || isStored(key))) {
                return;
            }
            route(envelope, message.getJMSReplyTo());
        } catch (JMSException | RuntimeException e) {
            setAside(message, VendorErrors.summary(e));
            return;
        }
        // It asks Waystation, whose failures are not the message's.
        if (transfer.isClassic && !movesReplies()) {
            transfer.origins.describe(message, envelope);
        }
        try {
            add(key, envelope);
        } catch (JMSException | RuntimeException e) {
            setAside(message, VendorErrors.summary(e));
        }
    }

    /** The copies of a message in several queues of a pattern are equal in all else. */
    private String qualified(String id) {
        return bridge.hasPattern() ? local.name() + " " + id : id;
    }

    private boolean isEcho(String id, Message message) throws JMSException {
        return echoes != null
                && Marks.crossing(bridge, false).equals(message.getObjectProperty(Marks.CROSSED))
                && message.getObjectProperty(Marks.CROSSED_AT) instanceof Long crossedMs
                && echoes.recognizes(id, crossedMs);
    }

    /**
     * A client that reconnects by itself can deliver a message twice in one transaction. Only a
     * higher delivery count distinguishes that from a second, equal message.
     */
    private boolean isRepeatedInBatch(Receipts.Key key, Message message) throws JMSException {
        int count = MessageConversion.deliveryCount(message);
        Integer before = deliveryCounts.put(key, count);
        return before != null && count > before;
    }

    private boolean isStored(Receipts.Key key) {
        return transfer.receipts.claim(key).map(claimed::add).isPresent();
    }

    private JmsFields route(JmsFields envelope, @Nullable Destination replyTo) throws JMSException {
        Map<String, @Nullable Object> properties = Marks.properties(envelope);
        if (replyTo != null) {
            envelope.with(JmsField.REPLY_TO, transfer.returnAddresses.aliasOf(replyTo));
        }
        JmsAddress target = source == Source.ASIDE ? Marks.queueOf(properties, bridge) : local;
        if (source == Source.ASIDE) {
            Marks.restore(envelope);
            Marks.restoreDuplicateId(properties);
            envelope.with(JmsField.MESSAGE_ID, (String) properties.remove(Marks.MESSAGE_ID))
                    .with(JmsField.TIMESTAMP, (Long) properties.remove(Marks.TIMESTAMP));
        }
        if (movesTopic()) {
            Marks.enter(envelope, bridge);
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

    private void add(Receipts.@Nullable Key key, JmsFields envelope) throws JMSException {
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
        List<byte[]> companions =
                envelope.has(JmsField.REPLY_TO) && !movesReplies()
                        ? List.of(transfer.state.envelope(transfer.owed.expect(envelope)))
                        : List.of();
        envelope.with(JmsField.BODY, body);
        items.add(new Item(key, envelope, isLarge ? null : encoded, companions));
        bytes += headerBytes + bodyBytes + companions.stream().mapToInt(each -> each.length).sum();
    }

    /**
     * Keeps a message that Waystation cannot hold at its broker, and adds a notice. If it can be
     * neither moved nor passed over, the lane waits, because rollbacks would make it a dead letter.
     */
    private void setAside(Message message, String reason)
            throws JMSException, InterruptedException {
        String id = message.getJMSMessageID();
        // A new selector would replace a durable subscription, and discard its messages.
        boolean isInQueue = !bridge.movesTopic() || source != Source.DESTINATION;
        for (String refusal = aside.refusal(); !refusal.isEmpty(); refusal = aside.refusal()) {
            if (isInQueue && id != null && transfer.left.canAdd(id, left.size())) {
                left.add(id);
                addNotice("left", id, aside.noticeOfLeft(id, reason, refusal));
                return;
            }
            storeAll();
            held = 1;
            report(
                    Text.of(
                            "BRIDGE_ASIDE_REFUSED",
                            "A message cannot be moved ({0}), and {1} refuses to set it aside"
                                + " ({2}). Let the bridge send to and consume the queue {3} there",
                            reason,
                            bridge.broker(),
                            refusal,
                            bridge.asideQueue()));
            transfer.pause(DENIED_PAUSE_MS);
        }
        addNotice("aside", id, aside.move(message, reason));
    }

    /**
     * Its key differs from the message's, which may be moved after all if the transaction fails.
     */
    private void addNotice(String kind, @Nullable String id, JmsFields notice) throws JMSException {
        Receipts.Key key =
                id == null
                        ? null
                        : new Receipts.Key(kind + " " + bridge.retries() + " " + qualified(id), "");
        if (key == null || !isStored(key)) {
            add(key, notice);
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
                fullBatch = 0;
                size = Math.max(1, part.size() / 2);
                if (part.size() == 1) {
                    items.set(from, afterRefusal(part.getFirst(), e));
                }
            }
        }
        items.clear();
        held = 0;
    }

    static boolean isRefusal(WireException e) {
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
                    item.key,
                    item.envelope,
                    item.encoded == null ? null : item.envelope.encode(),
                    item.companions);
        }
        if (refusal.responseCode() == JmsError.INVALID_DESTINATION.code()) {
            if (!bridge.hasPattern() || !bridge.covers(address)) {
                throw refusal;
            }
            transfer.destinations.ensure(address);
        }
        report(
                Text.of(
                        "BRIDGE_WAITS",
                        "The bridge waits for room in Waystation: {0}",
                        refusal.getMessage()));
        long pauseMs = bridge.hasPattern() ? FULL_PATTERN_PAUSE_MS : FULL_PAUSE_MS;
        transfer.pause(item.encoded == null ? UPLOAD_PAUSE_MS : pauseMs);
        return item;
    }

    private void store(List<Item> part) {
        List<Receipts.Key> keys = part.stream().map(Item::key).filter(Objects::nonNull).toList();
        StateRecord next =
                Receipts.of(Stream.of(claimed, stored, keys).flatMap(List::stream).toList());
        List<byte[]> envelopes = new ArrayList<>(List.of(transfer.state.envelope(next)));
        part.forEach(each -> envelopes.addAll(each.companions));
        Map<JmsAddress, Long> counts =
                part.stream()
                        .map(each -> each.envelope.get(JmsField.DESTINATION))
                        .filter(each -> !movesReplies() && bridge.covers(each))
                        .collect(Collectors.groupingBy(each -> each, Collectors.counting()));
        Set<JmsAddress> copiedTo = new HashSet<>();
        counts.keySet().forEach(each -> copiedTo.addAll(transfer.remoteCopies(each)));
        if (part.getFirst().encoded == null) {
            transfer.home.send(part.getFirst().envelope, envelopes, copiedTo);
        } else {
            part.forEach(each -> envelopes.add(each.encoded));
            transfer.home.send(envelopes, copiedTo);
        }
        stored.addAll(keys);
        replaceReceipt(next);
        counts.forEach(transfer.moved::add);
    }

    private void replaceReceipt(@Nullable StateRecord next) {
        if (receipt != null) {
            transfer.state.delete(receipt.id());
        }
        receipt = next;
    }
}
