package io.waystation.broker.jms.queue;

import io.waystation.broker.jms.store.Payloads;
import io.waystation.broker.jms.store.Rows;
import io.waystation.spi.env.NodeClock;

import java.util.function.BooleanSupplier;

/** The parts that together hold the messages of one mastership. */
public record QueueStore(
        Rows rows,
        Payloads payloads,
        Catalog catalog,
        Cursors cursors,
        Queues queues,
        NodeClock clock) {
    /** Loads destinations and subscriptions. */
    public static QueueStore load(
            Rows rows,
            Payloads payloads,
            NodeClock clock,
            BooleanSupplier isClockSuspect,
            boolean createsOnFirstUse) {
        Catalog catalog = new Catalog(rows, createsOnFirstUse);
        Cursors cursors = new Cursors(rows, payloads);
        return new QueueStore(
                rows,
                payloads,
                catalog,
                cursors,
                new Queues(rows, payloads, catalog, cursors, clock, isClockSuspect),
                clock);
    }
}
