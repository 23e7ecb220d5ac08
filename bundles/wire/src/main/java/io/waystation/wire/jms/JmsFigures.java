package io.waystation.wire.jms;

import java.util.Arrays;

/**
 * The figures of one destination, or of several together. A topic's counts are sums over its
 * subscriptions. Immutable.
 *
 * <p>A response to {@link JmsCommand#MEASURE_DESTINATIONS} has one element in {@code ITEMS} for
 * each destination that is not temporary. The element holds its {@code DESTINATION} and its {@code
 * FIGURES}. The {@code FIGURES} of the response itself are those of the page's temporary
 * destinations together; the last page adds the totals of the deleted ones.
 */
public final class JmsFigures {

    /** The value of {@link #oldestAgeMs} if the oldest message has no readable timestamp. */
    public static final long UNKNOWN_AGE = -1;

    /** The figures of a destination that was never used. */
    public static final JmsFigures NONE = new JmsFigures(0, 0, 0, 0, 0, 0, false);

    // The places in the field FIGURES.
    private static final int DEPTH = 0;
    private static final int OLDEST_AGE_MS = 1;
    private static final int CONSUMERS = 2;
    private static final int ENQUEUED = 3;
    private static final int EXPIRED = 4;
    private static final int DEAD_LETTERED = 5;
    private static final int IS_DEAD_LETTER_QUEUE = 6;
    private static final int DROPPED = 7;
    private static final int EVICTED = 8;
    private static final int REPEATS = 9;
    private static final int REFUSED = 10;
    private static final int HELD = 11;
    private static final int SCHEDULED = 12;

    private static final int LENGTH_MIN = 7;
    private static final int LENGTH = 13;

    private final long[] numbers;
    private final boolean hasStates;

    /** Creates the figures, with all messages ready. See the accessors for their meaning. */
    public JmsFigures(
            long depth,
            long oldestAgeMs,
            long consumers,
            long enqueued,
            long expired,
            long deadLettered,
            boolean isDeadLetterQueue) {
        this(
                new long[] {
                    depth,
                    oldestAgeMs,
                    consumers,
                    enqueued,
                    expired,
                    deadLettered,
                    isDeadLetterQueue ? 1 : 0
                },
                true);
    }

    private JmsFigures(long[] numbers, boolean hasStates) {
        this.numbers = Arrays.copyOf(numbers, LENGTH);
        this.hasStates = hasStates;
    }

    /** Decodes the field {@code FIGURES}. Numbers that a later release appends are ignored. */
    public static JmsFigures of(JmsFields fields) {
        long[] numbers = fields.get(JmsField.FIGURES);
        if (numbers.length < LENGTH_MIN) {
            throw JmsError.INVALID_REQUEST.exception("Field " + JmsField.FIGURES + " is too short");
        }
        // Earlier releases send fewer numbers.
        return new JmsFigures(numbers, numbers.length > SCHEDULED);
    }

    /** Returns a new set of fields that holds these figures in {@code FIGURES}. */
    public JmsFields toFields() {
        return new JmsFields()
                .with(JmsField.FIGURES, Arrays.copyOf(numbers, hasStates ? LENGTH : HELD));
    }

    /** Returns the sums of the counts, with the greater age. What either lacks is unknown. */
    public JmsFigures plus(JmsFigures other) {
        long[] sums = new long[LENGTH];
        Arrays.setAll(sums, i -> numbers[i] + other.numbers[i]);
        boolean isAgeKnown = oldestAgeMs() != UNKNOWN_AGE && other.oldestAgeMs() != UNKNOWN_AGE;
        sums[OLDEST_AGE_MS] =
                isAgeKnown ? Math.max(oldestAgeMs(), other.oldestAgeMs()) : UNKNOWN_AGE;
        sums[IS_DEAD_LETTER_QUEUE] = 0;
        return new JmsFigures(sums, hasStates && other.hasStates);
    }

    /**
     * Returns these figures with more {@link #dropped} messages and {@link #evicted} subscriptions.
     */
    public JmsFigures plusLosses(long messages, long subscriptions) {
        return plus(DROPPED, messages).plus(EVICTED, subscriptions);
    }

    /** Returns these figures with more {@link #repeats}. */
    public JmsFigures plusRepeats(long sends) {
        return plus(REPEATS, sends);
    }

    /** Returns these figures with more {@link #refused} messages. */
    public JmsFigures plusRefused(long messages) {
        return plus(REFUSED, messages);
    }

    /** Returns these figures with more of the depth {@link #held} and {@link #scheduled}. */
    public JmsFigures plusStates(long held, long scheduled) {
        return plus(HELD, held).plus(SCHEDULED, scheduled);
    }

    private JmsFigures plus(int place, long count) {
        if (count == 0) {
            return this;
        }
        JmsFigures sum = new JmsFigures(numbers, hasStates);
        sum.numbers[place] += count;
        return sum;
    }

    /**
     * Returns whether {@link #ready}, {@link #held} and {@link #scheduled} are known. A master of
     * release 1.2.0 does not report them.
     */
    public boolean hasStates() {
        return hasStates;
    }

    /** Returns the number of messages that a consumer could receive now. */
    public long ready() {
        return depth() - held() - scheduled();
    }

    /** Returns the number of messages that consumers and XA branches have not yet acknowledged. */
    public long held() {
        return numbers[HELD];
    }

    /** Returns the number of messages that wait for their delivery time. */
    public long scheduled() {
        return numbers[SCHEDULED];
    }

    /** Returns the number of unacknowledged messages: available, scheduled or being delivered. */
    public long depth() {
        return numbers[DEPTH];
    }

    /** Returns the age of the oldest message that is due; 0 if none is, or {@link #UNKNOWN_AGE}. */
    public long oldestAgeMs() {
        return numbers[OLDEST_AGE_MS];
    }

    public long consumers() {
        return numbers[CONSUMERS];
    }

    /** Returns the number of messages that have arrived. */
    public long enqueued() {
        return numbers[ENQUEUED];
    }

    /**
     * Returns the number of messages that have left, whether consumed, expired, moved or deleted.
     */
    public long dequeued() {
        return enqueued() - depth();
    }

    public long expired() {
        return numbers[EXPIRED];
    }

    /** Returns the number of messages that have left for a dead-letter queue. */
    public long deadLettered() {
        return numbers[DEAD_LETTERED];
    }

    /** Returns the number of messages that slow or offline subscribers have lost to a policy. */
    public long dropped() {
        return numbers[DROPPED];
    }

    /** Returns the number of subscriptions that a policy has disconnected or expired. */
    public long evicted() {
        return numbers[EVICTED];
    }

    /**
     * Returns the sends that the duplicate window has dropped. It restarts at 0 on a new master.
     */
    public long repeats() {
        return numbers[REPEATS];
    }

    /** Returns the messages whose send was refused. It restarts at 0 on a new master. */
    public long refused() {
        return numbers[REFUSED];
    }

    /**
     * Returns whether this is a queue to which the broker moves dead letters or expired messages.
     */
    public boolean isDeadLetterQueue() {
        return numbers[IS_DEAD_LETTER_QUEUE] != 0;
    }
}
