package io.waystation.amqp;

import io.netty.buffer.ByteBuf;
import io.waystation.amqp.message.MessageEncoder;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueConsumer;
import io.waystation.spi.protocol.queue.QueueDelivery;

import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.ProtonBufferUtils;
import org.apache.qpid.protonj2.buffer.impl.ProtonByteArrayBuffer;
import org.apache.qpid.protonj2.engine.OutgoingDelivery;
import org.apache.qpid.protonj2.engine.Sender;
import org.apache.qpid.protonj2.engine.Session;
import org.apache.qpid.protonj2.types.UnsignedLong;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Writes a consumer's messages to a link, and passes the link's credit on to the consumer. Messages
 * wait here only while the session's window is closed.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Outbox {
    /** Larger credit is passed on in parts. */
    private static final int LENT_MAX = 10_000;

    private static final String WINDOW_CLOSED = "windowClosed";

    private final Client client;
    private final Sender link;
    private final QueueAddress source;
    private final QueueConsumer consumer;
    private final Events events;
    private final Deque<Waiting> waiting = new ArrayDeque<>();

    /** The credit that the consumer has. */
    private long lent;

    private boolean isDraining;

    /** Whether the client has lowered its credit, so that arriving messages go back. */
    private boolean isRevoking;

    /** Whether the latest drain has found no further message. */
    private boolean isExhausted;

    private boolean isUpdating;
    private boolean isStale;
    private boolean isClosed;

    interface Events {
        /** Called before the first transfer of a message. */
        void onBegin(OutgoingDelivery transfer, QueueDelivery delivery);

        /** Called after its last transfer. */
        void onWritten(QueueDelivery delivery);

        /** Called for a message that is not written. */
        void onReturned(QueueDelivery delivery, Settlement settlement);
    }

    private record Waiting(QueueDelivery delivery, ProtonBuffer bytes, int length) {}

    Outbox(Client client, Sender link, QueueAddress source, QueueConsumer consumer, Events events) {
        this.client = client;
        this.link = link;
        this.source = source;
        this.consumer = consumer;
        this.events = events;
    }

    void add(QueueDelivery delivery) {
        lent--;
        if (isRevoking) {
            events.onReturned(delivery, Settlement.RELEASED);
            return;
        }
        try {
            Waiting next = encode(delivery);
            waiting.add(next);
            client.connection.addResponseBytes(next.length);
        } catch (ProtocolException e) {
            events.onReturned(delivery, Settlement.rejection(String.valueOf(e.getMessage())));
        }
        update();
    }

    /** Follows a change of the link's credit or of the session's window. */
    void onFlow() {
        // If one link's flow opens the window, the library wakes the others only when the capacity
        // changes.
        Session session = link.getSession();
        if (session.getAttachments().containsKey(WINDOW_CLOSED) && link.isSendable()) {
            session.getAttachments().clear();
            session.setOutgoingCapacity(0).setOutgoingCapacity(-1);
        }
        update();
    }

    private void update() {
        isStale = true;
        if (isUpdating) {
            return;
        }
        isUpdating = true;
        try {
            while (isStale && !isClosed) {
                isStale = false;
                write();
                lend();
            }
        } finally {
            isUpdating = false;
        }
    }

    void close() {
        isClosed = true;
        waiting.forEach(each -> client.connection.addResponseBytes(-each.length));
        waiting.clear();
    }

    private Waiting encode(QueueDelivery delivery) {
        ByteBuf encoded = MessageEncoder.encode(delivery, source, System.currentTimeMillis());
        UnsignedLong limit = link.getRemoteMaxMessageSize();
        int length = encoded.writerIndex();
        if (limit != null && limit.longValue() > 0 && length > limit.longValue()) {
            throw new ProtocolException(
                    Reason.LIMIT_EXCEEDED,
                    "The message exceeds its consumer's limit of " + limit + " bytes");
        }
        return new Waiting(
                delivery,
                new ProtonByteArrayBuffer(encoded.array()).setWriteOffset(length),
                length);
    }

    private void write() {
        while (!waiting.isEmpty() && credit() > 0 && link.isSendable()) {
            Waiting next = waiting.element();
            OutgoingDelivery transfer = link.current();
            if (transfer == null) {
                transfer = link.next().setTag(ProtonBufferUtils.toByteArray(next.delivery.id()));
                events.onBegin(transfer, next.delivery);
            }
            transfer.writeBytes(next.bytes);
            if (!next.bytes.isReadable()) {
                client.connection.addResponseBytes(-waiting.remove().length);
                events.onWritten(next.delivery);
            }
        }
        if (!waiting.isEmpty()) {
            link.getSession().getAttachments().set(WINDOW_CLOSED, true);
        }
    }

    private void lend() {
        if (isDraining) {
            return;
        }
        // A message whose transfer has begun cannot go back.
        while (waiting.size() > Math.max(credit(), link.current() == null ? 0 : 1)) {
            Waiting surplus = waiting.removeLast();
            client.connection.addResponseBytes(-surplus.length);
            events.onReturned(surplus.delivery, Settlement.RELEASED);
        }
        long room = Math.clamp(credit() - waiting.size(), 0, LENT_MAX);
        boolean wantsDrain = link.isDraining() && credit() > 0;
        isExhausted &= wantsDrain;
        if (lent > Math.max(0, credit() - waiting.size())) {
            isRevoking = true;
            drain();
        } else if (!wantsDrain) {
            grant(room);
        } else if (waiting.isEmpty() && isExhausted) {
            isExhausted = false;
            link.drained();
        } else if (waiting.isEmpty()) {
            isDraining = true;
            grant(room);
            drain();
        }
    }

    private void grant(long room) {
        int more = (int) (room - lent);
        if (more > 0) {
            lent = room;
            consumer.grant(more);
        }
    }

    private void drain() {
        isDraining = true;
        client.order
                .call(null, 0, consumer::drain)
                .thenRun(() ->
                        client.transport.guard(() -> {
                            isExhausted = lent > 0 && !isRevoking;
                            lent = 0;
                            isDraining = false;
                            isRevoking = false;
                            update();
                        }));
    }

    /** The library's credit is negative if a flow has crossed transfers that exceed it. */
    private long credit() {
        return Math.max(0, link.getCredit());
    }
}
