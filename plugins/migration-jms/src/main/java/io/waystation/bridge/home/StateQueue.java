package io.waystation.bridge.home;

import io.waystation.management.ManagementException.Reason;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A bridge's durable state, as the messages of a queue. A record can therefore be stored atomically
 * with bridged messages, and is replicated, mirrored and backed up with them. The bridge holds each
 * record as an unacknowledged delivery, and deletes it by acknowledging it. Thread-safe.
 */
public final class StateQueue {
    private static final long LOAD_TIMEOUT_S = 30;
    private static final long DELETED = -1;

    private final HomeLink link;
    private final JmsAddress queue;
    private final CountDownLatch loading;
    private final List<StateRecord> inherited = new ArrayList<>();

    /** The delivery of each record, or {@link #DELETED} if its deletion awaits the delivery. */
    private final Map<String, Long> deliveries = new ConcurrentHashMap<>();

    /** Creates the queue if necessary, and loads its records. */
    public StateQueue(HomeLink link, String name) throws InterruptedException {
        this.link = link;
        queue = JmsAddress.queue(name);
        HomeDestinations destinations = new HomeDestinations(link);
        destinations.ensureOwn(queue);
        loading = new CountDownLatch(Math.toIntExact(destinations.depth(queue)));
        JmsFields consumer =
                new JmsFields().with(JmsField.DESTINATION, queue).with(JmsField.EXCLUSIVE, true);
        link.grant(link.consume(consumer, this::onDelivery), Integer.MAX_VALUE, Long.MAX_VALUE);
        if (!loading.await(LOAD_TIMEOUT_S, TimeUnit.SECONDS)) {
            throw Reason.FAILED.because(
                    "BRIDGE_STATE_HELD",
                    "Cannot read all of the queue {0}. Close its other consumers",
                    name);
        }
    }

    public JmsAddress address() {
        return queue;
    }

    /** Returns the records of a type that existed when this object was created, oldest first. */
    public List<StateRecord> inherited(String type) {
        return inherited.stream().filter(each -> each.type().equals(type)).toList();
    }

    /** Returns the envelope that stores a record when it is sent. */
    public byte[] envelope(StateRecord record) {
        return record.encode(queue);
    }

    public void store(List<StateRecord> records) {
        link.send(records.stream().map(this::envelope).toList());
    }

    /** Deletes a stored record in the background. Call it once for each record. */
    public void delete(String id) {
        Long delivery = deliveries.putIfAbsent(id, DELETED);
        if (delivery != null) {
            acknowledge(id, delivery);
        }
    }

    private void onDelivery(JmsFields item) {
        byte[] envelope = item.get(JmsField.MESSAGE);
        String id = String.valueOf(JmsFields.peek(envelope, JmsField.MESSAGE_ID));
        long delivery = item.get(JmsField.DELIVERY_ID);
        if (deliveries.putIfAbsent(id, delivery) != null) {
            acknowledge(id, delivery);
        }
        if (loading.getCount() > 0) {
            inherited.add(StateRecord.decode(envelope));
            loading.countDown();
        }
    }

    private void acknowledge(String id, long delivery) {
        deliveries.remove(id);
        link.post(
                JmsOperation.ACKNOWLEDGE,
                new JmsFields().with(JmsField.DELIVERY_IDS, new long[] {delivery}));
    }
}
