package io.waystation.internal.call;

import java.util.List;
import java.util.Set;

/** The calls that examine the transactions without an outcome, one bounded step at a time. */
public final class TransactionCalls {
    public static final BrokerCall<Selection, Page> LIST =
            BrokerCall.of("transactions.list", Selection.class, Page.class);
    public static final BrokerCall<End, Page> END =
            BrokerCall.of("transactions.end", End.class, Page.class);

    /** The most transactions that a page lists. */
    public static final int LISTED_MAX = 100;

    private TransactionCalls() {}

    /** The state of a transaction without an outcome. */
    public enum State {
        OPEN,
        OVERDUE,
        /** It has exceeded a limit, and is in the topic of discarded half messages. */
        SET_ASIDE
    }

    /**
     * The transactions in a range of log positions, without its end.
     *
     * @param producerGroup empty for all
     * @param states {@link State#SET_ASIDE} alone, or any of the others
     */
    public record Selection(String producerGroup, Set<State> states, long from, long to) {
        public Selection {
            Checks.require(from >= 0, "a position must not be negative");
        }

        public boolean includes(State state, String group) {
            return states.contains(state)
                    && (producerGroup.isEmpty() || producerGroup.equals(group));
        }

        /** Returns the part of this selection from a {@link Page#next} on. */
        public Selection startingAt(long next) {
            return new Selection(producerGroup, states, next, to);
        }
    }

    /** Commits or discards the first transactions of a selection. */
    public record End(Selection selection, boolean commits) implements Audited {
        @Override
        public AuditEntry audit() {
            return RetentionCalls.audited(
                    "transactions",
                    selection.producerGroup(),
                    "decision=" + (commits ? "COMMIT" : "DISCARD"));
        }
    }

    /**
     * A transaction without an outcome.
     *
     * @param id its broker group and log position
     * @param keys empty unless the user may see the topic's messages
     * @param sentAtMs in epoch ms, by the producer's clock
     */
    public record OpenTransaction(
            String id,
            State state,
            String producerGroup,
            String topic,
            String messageId,
            String keys,
            long sentAtMs) {
        public OpenTransaction withoutKeys() {
            return new OpenTransaction(id, state, producerGroup, topic, messageId, "", sentAtMs);
        }
    }

    /**
     * The result of one step.
     *
     * @param count the number of transactions that it has found or ended
     * @param listed the first of those that it has found
     * @param next the position at which the selection continues; negative at its end
     */
    public record Page(int count, List<OpenTransaction> listed, long next) {}
}
