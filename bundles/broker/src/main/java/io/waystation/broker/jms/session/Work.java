package io.waystation.broker.jms.session;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The sends and acknowledgements of a local transaction or XA branch. */
final class Work {
    /**
     * The id of this transaction or XA branch, which is part of the keys of its rows in the state
     * table.
     */
    final long id;

    final List<RoutedMessage> sends = new ArrayList<>();
    final List<Delivery> acknowledgements = new ArrayList<>();

    /** The refusals of the connections that have added work to this XA branch. Not stored. */
    final Set<RecentRefusals> refusals = HashSet.newHashSet(1);

    long sendWeight;

    Work(long id) {
        this.id = id;
    }

    private Size size() {
        return new Size(sends.size(), sendWeight).plus(acknowledgements.size());
    }

    /**
     * The size of a transaction.
     *
     * @param messages the number of sends and acknowledgements
     * @param weight the same, with each send counted by its {@linkplain RoutedMessage#weight
     *     weight}
     */
    record Size(long messages, long weight) {
        static final Size EMPTY = new Size(0, 0);

        static Size of(@Nullable Work work) {
            return work == null ? EMPTY : work.size();
        }

        Size plus(Size other) {
            return new Size(messages + other.messages, weight + other.weight);
        }

        Size plus(int acknowledgements) {
            return plus(new Size(acknowledgements, acknowledgements));
        }
    }
}
