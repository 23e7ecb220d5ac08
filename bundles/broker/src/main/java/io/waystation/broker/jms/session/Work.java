package io.waystation.broker.jms.session;

import java.util.ArrayList;
import java.util.List;

/** The sends and acknowledgements of a local transaction or XA branch. */
final class Work {
    /**
     * The id of this transaction or XA branch, which is part of the keys of its rows in the state
     * table.
     */
    final long id;

    final List<RoutedMessage> sends = new ArrayList<>();
    final List<Delivery> acknowledgements = new ArrayList<>();
    long sendWeight;

    Work(long id) {
        this.id = id;
    }

    long size() {
        return sendWeight + acknowledgements.size();
    }
}
