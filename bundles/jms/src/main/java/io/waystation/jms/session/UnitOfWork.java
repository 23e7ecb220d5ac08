package io.waystation.jms.session;

import io.waystation.jms.link.BrokerLink;
import io.waystation.jms.link.Request;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.jms.JmsProtocol;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Sent messages and deliveries that are committed, acknowledged or rolled back together. Not
 * thread-safe.
 */
final class UnitOfWork {

    private static final int BUFFERED_MAX = 1_000;
    private static final int BUFFERED_BYTES_MAX = 512 << 10;

    private final List<Long> deliveryIds = new ArrayList<>();

    /**
     * The messages to send with the commit request, so that a small transaction needs only one
     * request.
     */
    private final List<byte[]> buffered = new ArrayList<>();

    private int bufferedBytes;
    private int staged;

    /** The broker-side transaction number; null until messages are staged on the broker. */
    private @Nullable Long transactionNumber;

    void addDelivery(JmsFields delivery) {
        deliveryIds.add(delivery.get(JmsField.DELIVERY_ID));
    }

    void addDeliveriesOf(UnitOfWork other) {
        deliveryIds.addAll(other.deliveryIds);
    }

    /** Moves one delivery to a new unit of work, which is empty if this one does not have it. */
    UnitOfWork split(long deliveryId) {
        UnitOfWork single = new UnitOfWork();
        if (deliveryIds.remove(Long.valueOf(deliveryId))) {
            single.deliveryIds.add(deliveryId);
        }
        return single;
    }

    long[] deliveryIds() {
        return idsBetween(0, deliveryIds.size());
    }

    int deliveryCount() {
        return deliveryIds.size();
    }

    boolean isEmpty() {
        return deliveryIds.isEmpty() && buffered.isEmpty() && transactionNumber == null;
    }

    /**
     * Buffers messages on the client, to be sent with the commit request. Returns false if the
     * buffer has no room for all of them.
     */
    boolean buffer(List<byte[]> envelopes) {
        int bytes = bufferedBytes;
        for (byte[] envelope : envelopes) {
            bytes += envelope.length;
        }
        if (buffered.size() + envelopes.size() > BUFFERED_MAX || bytes > BUFFERED_BYTES_MAX) {
            return false;
        }
        bufferedBytes = bytes;
        buffered.addAll(envelopes);
        return true;
    }

    /**
     * Sends the buffered messages and the given ones to the broker as an uncommitted part of the
     * transaction. If the request fails, only the given ones are dropped. The caller holds the
     * connection's mutex.
     *
     * @param blockedMs how long this message has already waited for room in its destination
     */
    Request stage(BrokerLink link, List<byte[]> envelopes, long blockedMs) {
        if (transactionNumber == null) {
            transactionNumber = link.nextNumber();
        }
        List<byte[]> earlier = new ArrayList<>(buffered);
        int earlierBytes = bufferedBytes;
        buffered.addAll(envelopes);
        int count = buffered.size();
        Request request =
                link.submit(
                        JmsOperation.SEND,
                        new JmsFields()
                                .with(JmsField.TRANSACTION, transactionNumber)
                                .with(JmsField.BLOCKED_MS, blockedMs)
                                .with(JmsField.MESSAGES, buffered));
        staged += count;
        buffered.clear();
        bufferedBytes = 0;
        request.whenDone(() -> {
            if (request.hasFailed()) {
                staged -= count;
                buffered.addAll(0, earlier);
                bufferedBytes += earlierBytes;
            }
        });
        return request;
    }

    /** Returns this unit of work as the fields of a {@code COMMIT} or {@code XA_END} request. */
    JmsFields toFields() {
        return new JmsFields()
                .with(JmsField.DELIVERY_IDS, deliveryIds())
                .with(JmsField.TRANSACTION, transactionNumber)
                .with(JmsField.COUNT, staged)
                .with(JmsField.MESSAGES, buffered);
    }

    List<Request> acknowledge(BrokerLink link) {
        return submitDeliveries(link, JmsOperation.ACKNOWLEDGE, new JmsFields());
    }

    /** Acknowledges for an application that does not wait, which lets the broker save a commit. */
    List<Request> acknowledgeLazily(BrokerLink link) {
        return submitDeliveries(
                link, JmsOperation.ACKNOWLEDGE, new JmsFields().with(JmsField.UNAWAITED, true));
    }

    List<Request> rollBack(BrokerLink link) {
        List<Request> requests = submitDeliveries(link, JmsOperation.ROLLBACK, new JmsFields());
        if (transactionNumber != null) {
            requests.add(
                    link.submit(
                            JmsOperation.ROLLBACK,
                            new JmsFields().with(JmsField.TRANSACTION, transactionNumber)));
        }
        return requests;
    }

    private List<Request> submitDeliveries(
            BrokerLink link, JmsOperation operation, JmsFields fields) {
        List<Request> requests = new ArrayList<>();
        for (int from = 0; from < deliveryIds.size(); from += JmsProtocol.LIST_SIZE_MAX) {
            int to = Math.min(deliveryIds.size(), from + JmsProtocol.LIST_SIZE_MAX);
            requests.add(
                    link.submit(
                            operation, fields.with(JmsField.DELIVERY_IDS, idsBetween(from, to))));
        }
        return requests;
    }

    private long[] idsBetween(int from, int to) {
        long[] ids = new long[to - from];
        Arrays.setAll(ids, i -> deliveryIds.get(from + i));
        return ids;
    }
}
