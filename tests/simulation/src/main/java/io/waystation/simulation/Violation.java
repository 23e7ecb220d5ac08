package io.waystation.simulation;

import org.jspecify.annotations.Nullable;

/** Thrown when a checker detects a broken invariant. */
public final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The invariants that the simulations check. */
    public enum Rule {
        /** Readers see only committed messages, exactly as they were committed. */
        READ_IS_COMMITTED,
        /** Only committed frames are applied. */
        APPLIED_IS_COMMITTED,
        /**
         * The broker group's state and messages equal the result of replaying the committed log.
         */
        STATE_IS_REPLAY,
        /** A queue's offsets have no gaps, and an offset is never reused for another message. */
        OFFSETS_ARE_DENSE,
        /** An acknowledged command is committed, and its result can be read. */
        ACKNOWLEDGED_IS_COMMITTED,
        /** A definitively refused message is never stored, and no message is stored twice. */
        REFUSED_IS_NOT_STORED,
        /**
         * A scheduled or half message is invisible until it is due or its transaction commits. It
         * leaves the pending state exactly once.
         */
        WAITS_UNSEEN,
        /** Each command gets one reply. */
        ONE_REPLY,
        /** With POP, only one consumer of a group holds a message at a time. */
        POP_GIVES_TO_ONE,
        /**
         * With POP, a receipt is accepted only once, and an acknowledged message is not
         * redelivered.
         */
        POP_SETTLES_ONCE,
        /** With POP, each message is redelivered until it is acknowledged. */
        POP_LOSES_NOTHING,
        /** The store timestamps of messages never decrease along the log. */
        TIME_GOES_ON,
        /** A committed frame never changes, on any replica or under any later master. */
        COMMITTED_NEVER_CHANGES,
        /** Every replica that could be elected has every committed entry. */
        ELECTABLE_HAS_ALL,
        /** An acknowledged message has as many durable copies as the group's options require. */
        ENOUGH_COPIES,

        /** An acknowledged message is durable in as many zones as {@code minZones} requires. */
        ENOUGH_ZONES,
        /** Only the master commits new frames, and each term has at most one master. */
        ONE_MASTER_PER_TERM,
        /** No other master is elected while a master holds its lease. */
        LEASE_IS_EXCLUSIVE,
        /** A replica never truncates committed frames. */
        CUT_IS_UNCOMMITTED,
        /**
         * A message that is acknowledged before its commit is durable on the master, and is saved
         * to quarantine if it is truncated from the log.
         */
        ACKNOWLEDGED_IS_KEPT,
        /** An unclean election loses no more messages than the estimate shown to the operator. */
        LOSS_IS_TOLD,
        /**
         * A configuration change is applied at most once, and the operator's response matches the
         * outcome.
         */
        OPERATORS_ARE_TOLD,
        /**
         * The broker group never stops with a fatal error, and becomes quiescent once no more
         * commands or faults occur.
         */
        GROUP_LIVES
    }

    private final Rule rule;

    Violation(Rule rule, String detail) {
        super(rule + ": " + detail);
        this.rule = rule;
    }

    public Rule rule() {
        return rule;
    }

    static void unless(boolean holds, Rule rule, String format, @Nullable Object... arguments) {
        if (!holds) {
            throw new Violation(rule, String.format(format, arguments));
        }
    }
}
