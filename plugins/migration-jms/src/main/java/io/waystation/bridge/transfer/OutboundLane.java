package io.waystation.bridge.transfer;

import io.waystation.bridge.home.StateRecord;
import io.waystation.bridge.vendor.VendorErrors;
import io.waystation.spi.text.Text;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.jms.JmsProtocol;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import javax.jms.DeliveryMode;
import javax.jms.Destination;
import javax.jms.InvalidDestinationException;
import javax.jms.JMSException;
import javax.jms.JMSSecurityException;
import javax.jms.Message;
import javax.jms.MessageFormatException;
import javax.jms.MessageProducer;
import javax.jms.ResourceAllocationException;
import javax.jms.Session;
import javax.jms.TransactionRolledBackException;

/**
 * Moves messages to the remote broker at least once: it commits there, and then acknowledges in
 * Waystation.
 */
final class OutboundLane extends Lane {
    private static final long REFUSED_PAUSE_MS = 2_000;

    /** Bounded by the consumer's credit. */
    private final BlockingQueue<JmsFields> deliveries = new LinkedBlockingQueue<>();

    private final ConnectionLosses losses;
    private final long consumer;
    private final MessageProducer producer;
    private final @Nullable Destination target;
    private final @Nullable OutboundCopies copies;
    private final int batchBytes;

    /** The destination of the latest message. In a lane that serves all queues, it varies. */
    private JmsAddress latest;

    /** Creates a lane for one of a pattern's queues. */
    OutboundLane(Transfer transfer, Session session, JmsAddress queue) throws JMSException {
        this(
                transfer,
                Source.DESTINATION,
                session,
                queue,
                new JmsFields().with(JmsField.DESTINATION, queue));
    }

    /** Creates a lane for a consumer in Waystation, which has no credit yet. */
    OutboundLane(Transfer transfer, Source source, Session session, JmsFields definition)
            throws JMSException {
        this(transfer, source, session, transfer.bridge.localAddress(), definition);
    }

    private OutboundLane(
            Transfer transfer,
            Source source,
            Session session,
            JmsAddress local,
            JmsFields definition)
            throws JMSException {
        super(transfer, source, session, local);
        latest = local;
        boolean isOfPattern = bridge.hasPattern() && source == Source.DESTINATION;
        boolean hasOneTarget = isOfPattern || !(movesReplies() || bridge.hasPattern());
        target = hasOneTarget ? transfer.remoteDestination(session, local) : null;
        copies = source == Source.DESTINATION ? new OutboundCopies(this) : null;
        batchBytes = isOfPattern ? SMALL_BATCH_BYTES : BATCH_BYTES;
        producer = session.createProducer(target);
        losses = transfer.history.lossesOf(source, local);
        consumer = transfer.home.consume(definition, deliveries::add);
        transfer.home.grant(consumer, 2 * BATCH_MESSAGES_MAX, 2L * batchBytes);
    }

    /** Ends a lane between two batches, and returns what it has prefetched. */
    void close() throws JMSException {
        transfer.home.closeConsumer(consumer);
        session.close();
    }

    @Override
    boolean moveBatch() throws JMSException, InterruptedException {
        List<JmsFields> batch = new ArrayList<>();
        long bytes = 0;
        JmsFields next = deliveries.poll(IDLE_MS, TimeUnit.MILLISECONDS);
        if (next == null) {
            return false;
        }
        int batchMax = losses.nextBatchMax();
        while (next != null) {
            batch.add(next);
            byte[] envelope = next.get(JmsField.MESSAGE);
            bytes += envelope.length;
            boolean isFull =
                    batch.size() == batchMax
                            || bytes >= batchBytes
                            || JmsFields.peek(envelope, JmsField.UPLOAD) != null;
            next = isFull ? null : deliveries.poll();
        }
        int delivered = batch.size();
        dropRemoteCopies(batch);
        if (batch.size() == 1 && losses.areCausedBy(batch.getFirst())) {
            setAside(
                    batch.getFirst(),
                    "The remote broker dropped the connection each time that it was sent this"
                            + " message. It may be too large");
        } else if (!batch.isEmpty()) {
            move(batch);
        }
        transfer.home.grant(consumer, delivered, bytes);
        return true;
    }

    private void dropRemoteCopies(List<JmsFields> batch) throws InterruptedException {
        if (copies == null) {
            return;
        }
        copies.begin();
        List<JmsFields> dropped = new ArrayList<>();
        for (Iterator<JmsFields> all = batch.iterator(); all.hasNext(); ) {
            JmsFields delivery = all.next();
            if (copies.isMadeRemotely(delivery)) {
                dropped.add(delivery);
                all.remove();
            }
        }
        acknowledge(dropped, false);
        transfer.moved.add(local, dropped.size());
    }

    /**
     * Moves messages in one transaction. If that is refused, halving finds the message at fault.
     */
    private void move(List<JmsFields> batch) throws JMSException, InterruptedException {
        boolean isSuspect = false;
        while (true) {
            try {
                commit(batch);
                report(Text.EMPTY);
                return;
            } catch (JMSException e) {
                rollBack(batch, e);
                if (batch.size() > 1) {
                    move(batch.subList(0, batch.size() / 2));
                    move(batch.subList(batch.size() / 2, batch.size()));
                    return;
                }
                boolean isAtFault = isFaultOfMessage(e);
                if (isAtFault && isSuspect) {
                    setAside(batch.getFirst(), VendorErrors.summary(e));
                    return;
                }
                // A single refusal may have been transient.
                isSuspect = isAtFault;
                if (!isAtFault) {
                    report(VendorErrors.explain(bridge.broker(), e));
                    transfer.pause(REFUSED_PAUSE_MS);
                }
            }
        }
    }

    /** Rolls back after a failure, and throws it if the connection was its cause. */
    private void rollBack(List<JmsFields> batch, JMSException failure) throws JMSException {
        try {
            session.rollback();
            transfer.checkConnection();
            transfer.pause(0);
        } catch (JMSException | InterruptedException e) {
            losses.lostDuring(batch);
            failure.addSuppressed(e);
            throw failure;
        }
    }

    /**
     * JMS has no standard error for a message that is too large, so an empty one serves as the
     * control.
     */
    private boolean isFaultOfMessage(JMSException failure) throws JMSException {
        if (failure instanceof TransactionRolledBackException
                || failure instanceof ResourceAllocationException) {
            return false;
        }
        if (movesReplies() || failure instanceof MessageFormatException) {
            return true;
        }
        if (failure instanceof JMSSecurityException
                || failure instanceof InvalidDestinationException) {
            return false;
        }
        try {
            if (target == null) {
                producer.send(transfer.remoteDestination(session, latest), session.createMessage());
            } else {
                producer.send(session.createMessage());
            }
            return true;
        } catch (JMSException alsoRefused) {
            return false;
        } finally {
            session.rollback();
        }
    }

    private void commit(List<JmsFields> batch) throws JMSException {
        List<JmsFields> done = new ArrayList<>();
        List<JmsFields> expired = new ArrayList<>();
        List<StateRecord> requests = new ArrayList<>();
        List<String> sent = new ArrayList<>();
        List<JmsAddress> sources = new ArrayList<>();
        Map<String, String> remoteIds = new HashMap<>();
        long nowMs = System.currentTimeMillis();
        for (JmsFields delivery : batch) {
            JmsFields envelope = transfer.home.read(delivery);
            if (source == Source.ASIDE) {
                latest = Marks.queueOf(Marks.properties(envelope), bridge);
                Marks.restore(envelope);
            }
            long expiration = envelope.get(JmsField.EXPIRATION, 0L);
            long lifetimeMs = expiration == 0 ? 0 : expiration - System.currentTimeMillis();
            if (expiration != 0 && lifetimeMs <= 0) {
                expired.add(delivery);
                continue;
            }
            done.add(delivery);
            if (movesTopic()) {
                if (Marks.hasEntered(envelope, bridge)) {
                    continue;
                }
                Marks.leave(envelope, bridge, nowMs);
            }
            Object _ = Marks.removeCopyMarks(envelope);
            if (copies != null) {
                copies.mark(envelope, delivery);
            }
            sent.add(send(envelope, lifetimeMs, requests));
            sources.add(latest);
            remoteIds.put(envelope.get(JmsField.MESSAGE_ID, ""), sent.getLast());
        }
        // A reply or an echo can arrive as soon as its message is committed.
        transfer.expectReplies(requests);
        if (movesTopic() && !sent.isEmpty()) {
            transfer.expectEchoes(nowMs, sent);
        }
        session.commit();
        if (copies != null) {
            copies.crossed(batch, remoteIds);
        }
        acknowledge(done, false);
        acknowledge(expired, true);
        if (!movesReplies()) {
            sources.forEach(each -> transfer.moved.add(each, 1));
        }
    }

    /** Sends a message in the transaction, and returns its id at the remote broker. */
    private String send(JmsFields envelope, long lifetimeMs, List<StateRecord> requests)
            throws JMSException {
        Message message = convert(envelope);
        int slot = -1;
        if (envelope.has(JmsField.REPLY_TO)) {
            slot = transfer.requests.slotFor(envelope.get(JmsField.REPLY_TO));
            message.setJMSReplyTo(replyQueue(slot));
        }
        int mode =
                envelope.is(JmsField.NON_PERSISTENT)
                        ? DeliveryMode.NON_PERSISTENT
                        : DeliveryMode.PERSISTENT;
        int priority = envelope.get(JmsField.PRIORITY, JmsProtocol.DEFAULT_PRIORITY);
        if (target == null) {
            producer.send(
                    movesReplies()
                            ? transfer.returnAddresses.resolve(
                                    envelope.get(JmsField.DESTINATION), session)
                            : transfer.remoteDestination(session, latest),
                    message,
                    mode,
                    priority,
                    lifetimeMs);
        } else {
            producer.send(message, mode, priority, lifetimeMs);
        }
        String id = message.getJMSMessageID();
        if (slot >= 0) {
            requests.add(OpenRequests.recordOf(slot, id, envelope));
        }
        return id;
    }

    /** A refused reply queue concerns only requests, so it must not block other messages. */
    private Destination replyQueue(int slot) throws JMSException {
        try {
            return transfer.listenTo(slot);
        } catch (JMSSecurityException | InvalidDestinationException e) {
            throw new MessageFormatException(
                    "The bridge cannot receive the reply: "
                            + VendorErrors.explain(bridge.broker(), e));
        }
    }

    private Message convert(JmsFields envelope) throws MessageFormatException {
        Map<String, @Nullable Object> properties = Marks.properties(envelope);
        properties.put(Marks.MESSAGE_ID, envelope.get(JmsField.MESSAGE_ID, ""));
        properties.put(Marks.TIMESTAMP, envelope.get(JmsField.TIMESTAMP, 0L));
        Marks.hideDuplicateId(properties);
        try {
            return transfer.conversion.toMessage(envelope, session);
        } catch (JMSException | RuntimeException e) {
            throw new MessageFormatException(VendorErrors.summary(e));
        }
    }

    private void setAside(JmsFields delivery, String reason) {
        try {
            JmsFields envelope = transfer.home.read(delivery);
            if (source == Source.ASIDE) {
                Marks.restoreExpiration(envelope);
            } else if (source == Source.DESTINATION) {
                Marks.keepQueue(envelope, bridge, local);
            }
            transfer.home.send(
                    Marks.setAside(envelope, bridge, reason, !movesReplies()), List.of(), Set.of());
        } catch (WireException e) {
            if (e.responseCode() != JmsError.LIMIT_EXCEEDED.code()) {
                throw e;
            }
            // The properties leave no room for the reason. Repeated rollbacks make it a dead
            // letter.
            transfer.home.call(JmsOperation.ROLLBACK, idsOf(List.of(delivery)));
            return;
        }
        acknowledge(List.of(delivery), false);
    }

    private void acknowledge(List<JmsFields> batch, boolean hasExpired) {
        if (!batch.isEmpty()) {
            transfer.home.call(
                    JmsOperation.ACKNOWLEDGE, idsOf(batch).with(JmsField.EXPIRED, hasExpired));
        }
        if (movesReplies()) {
            batch.forEach(
                    each -> transfer.owed.answer(JmsFields.decode(each.get(JmsField.MESSAGE))));
        }
    }

    private static JmsFields idsOf(List<JmsFields> batch) {
        return new JmsFields()
                .with(
                        JmsField.DELIVERY_IDS,
                        batch.stream().mapToLong(each -> each.get(JmsField.DELIVERY_ID)).toArray());
    }
}
