package io.waystation.broker.jms.policy;

import io.waystation.broker.jms.selector.Selector;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;
import io.waystation.wire.jms.MessageRoute;

import java.util.List;

/**
 * A message route with its parsed selector.
 *
 * @param id the key of its row; 0 for the built-in route, which has none
 */
public record StoredRoute(long id, MessageRoute route, Selector selector) {
    static final StoredRoute BUILT_IN = new StoredRoute(0, MessageRoute.BUILT_IN, Selector.ALL);

    static StoredRoute read(Row row) {
        MessageRoute route =
                MessageRoute.parse(
                        row.text(),
                        row.text(),
                        List.of(row.text().split(",", -1)),
                        row.text(),
                        row.text());
        return new StoredRoute(row.keyPart(0), route, Selector.parse(route.selector()));
    }

    RowWriter toRow() {
        return new RowWriter()
                .text(route.name())
                .text(route.from().toString())
                .text(String.join(",", route.to().stream().map(Object::toString).toList()))
                .text(route.mode())
                .text(route.selector());
    }

    /** Returns whether an operator has saved the route, and so granted the access that it gives. */
    public boolean isSaved() {
        return id != 0;
    }

    /**
     * Returns whether this virtual route feeds a queue that belongs to {@code owner}. Saved routes
     * that differ only in their selectors all do.
     */
    public boolean sharesQueueWith(StoredRoute owner, String queue) {
        return id == owner.id
                || (isSaved() && owner.isSaved() && route.feedsLike(owner.route, queue));
    }
}
