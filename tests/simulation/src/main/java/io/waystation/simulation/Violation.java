package io.waystation.simulation;

/** A checker has found something that must never be. */
public final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** What was broken. */
    public enum Rule {
        /** What a reader sees is committed, and as it was committed. */
        READ_IS_COMMITTED,
        /** Only what is committed is applied. */
        APPLIED_IS_COMMITTED,
        /** State and messages are those that the committed log gives when it is read anew. */
        STATE_IS_REPLAY,
        /** A queue's offsets have no gaps, and each belongs to one message for ever. */
        OFFSETS_ARE_DENSE,
        /** What is acknowledged is committed and can be read. */
        ACKNOWLEDGED_IS_COMMITTED,
        /** What is refused for good is not stored, and nothing is stored twice. */
        REFUSED_IS_NOT_STORED,
        /** A message that waits is unseen until it is due, or committed, and is ended once. */
        WAITS_UNSEEN,
        /** Each command gets one reply. */
        ONE_REPLY,
        /** By POP, a message is one consumer's of a group at a time. */
        POP_GIVES_TO_ONE,
        /** By POP, a receipt is honoured once, and what is settled comes no more. */
        POP_SETTLES_ONCE,
        /** By POP, each message comes again until it is settled. */
        POP_LOSES_NOTHING,
        /** Store times never go back. */
        TIME_GOES_ON,
        /** What is committed stays so, on every replica and under every later master. */
        COMMITTED_NEVER_CHANGES,
        /** Every replica that could be elected has every committed entry. */
        ELECTABLE_HAS_ALL,
        /** What is acknowledged has as many durable copies as the group's options say. */
        ENOUGH_COPIES,

        /** An acknowledged message is durable in as many zones as {@code minZones} requires. */
        ENOUGH_ZONES,
        /** Nothing commits but by the master, and a term has one. */
        ONE_MASTER_PER_TERM,
        /** While a master may act alone, no other is elected. */
        LEASE_IS_EXCLUSIVE,
        /** What a replica cuts off was never committed. */
        CUT_IS_UNCOMMITTED,
        /**
         * What is acknowledged before its commit is durable, and in quarantine if it is cut off.
         */
        ACKNOWLEDGED_IS_KEPT,
        /** An unclean election costs no more messages than its operator was told before. */
        LOSS_IS_TOLD,
        /**
         * A change of the configuration is carried out once, or not where its operator is told so.
         */
        OPERATORS_ARE_TOLD,
        /** The group does not fail, and comes to rest when it is left alone. */
        GROUP_LIVES
    }

    private final Rule rule;

    Violation(Rule rule, String what) {
        super(rule + ": " + what);
        this.rule = rule;
    }

    public Rule rule() {
        return rule;
    }

    static void unless(boolean holds, Rule rule, String format, Object... arguments) {
        if (!holds) {
            throw new Violation(rule, String.format(format, arguments));
        }
    }
}
