package io.waystation.broker.jms.session;

import io.waystation.broker.jms.queue.MessageCoder;
import io.waystation.broker.jms.queue.QueueStore;
import io.waystation.broker.jms.store.PackLayout;
import io.waystation.broker.jms.store.PackedTable;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;
import io.waystation.broker.jms.store.Rows;
import io.waystation.broker.jms.store.Table;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Stores who holds each delivery. A connection's delivery of a fresh message joins a {@linkplain
 * Table#DELIVERY_RANGE range}. Any other has a {@linkplain Table#DELIVERY single row}.
 */
final class DeliveryRows {
    /** One log entry must hold all ranges, because a transaction may change each of them. */
    private static final int PACKED_MAX = 1 << 16;

    private static final RangeLayout LAYOUT = new RangeLayout();

    private final Rows rows;
    private final PackedTable<Held> ranges;
    private int packed;

    /**
     * A stored delivery.
     *
     * @param holder the number of a connection, or the id of an XA branch
     */
    record Held(long holder, Delivery delivery) {}

    DeliveryRows(QueueStore store) {
        rows = store.rows();
        ranges = new PackedTable<>(store.packs(), LAYOUT);
    }

    /** Returns the deliveries in a row of either form. */
    static List<Held> read(Row row) {
        return Table.DELIVERY.contains(row.key())
                ? List.of(new Held(row.number(), Delivery.read(row)))
                : LAYOUT.unpack(row);
    }

    /** Returns all stored deliveries in the order of their ids. Call it once, before any change. */
    List<Held> load() {
        List<Held> all = new ArrayList<>();
        rows.forEach(Table.DELIVERY_RANGE.key(), row -> all.addAll(read(row)));
        packed = all.size();
        rows.forEach(Table.DELIVERY.key(), row -> all.addAll(read(row)));
        all.sort(Comparator.comparingLong(held -> held.delivery.id()));
        return all;
    }

    /** Stores the latest delivery. */
    void add(Delivery delivery, ClientConnection holder) {
        if (packed < PACKED_MAX && delivery.message().isFresh()) {
            ranges.append(delivery.id(), new Held(holder.number, delivery));
            packed++;
        } else {
            rows.insert(Table.DELIVERY.key(delivery.id()), delivery.toRow(holder.number));
        }
    }

    /** Stores another state of a delivery, or another holder. */
    void replace(Delivery stored, Delivery delivery, long holder) {
        leaveRange(stored);
        rows.put(Table.DELIVERY.key(delivery.id()), delivery.toRow(holder));
    }

    void delete(Delivery delivery) {
        if (!leaveRange(delivery)) {
            rows.delete(Table.DELIVERY.key(delivery.id()));
        }
    }

    private boolean leaveRange(Delivery delivery) {
        boolean wasPacked = delivery.message().isFresh() && ranges.remove(delivery.id());
        packed -= wasPacked ? 1 : 0;
        return wasPacked;
    }

    /** Each item has its connection, consumer, subscription, sort key and message. */
    private static final class RangeLayout implements PackLayout<Held> {
        @Override
        public byte[] prefix() {
            return Table.DELIVERY_RANGE.key();
        }

        @Override
        public int sizeMax() {
            return 64;
        }

        @Override
        public void write(List<Held> items, RowWriter row) {
            MessageCoder coder = new MessageCoder();
            long holder = 0;
            long consumer = 0;
            long subscription = 0;
            long order = 0;
            for (Held held : items) {
                Delivery delivery = held.delivery;
                row.difference(held.holder, holder)
                        .difference(delivery.consumer(), consumer)
                        .difference(delivery.subscription(), subscription)
                        .difference(delivery.message().order(), order);
                coder.write(delivery.message(), row);
                holder = held.holder;
                consumer = delivery.consumer();
                subscription = delivery.subscription();
                order = delivery.message().order();
            }
        }

        @Override
        public List<Held> read(long[] ids, Row row) {
            List<Held> items = new ArrayList<>(ids.length);
            MessageCoder coder = new MessageCoder();
            long holder = 0;
            long consumer = 0;
            long subscription = 0;
            long order = 0;
            for (long id : ids) {
                holder = row.difference(holder);
                consumer = row.difference(consumer);
                subscription = row.difference(subscription);
                order = row.difference(order);
                items.add(
                        new Held(
                                holder,
                                new Delivery(id, consumer, subscription, coder.read(order, row))));
            }
            return items;
        }
    }
}
