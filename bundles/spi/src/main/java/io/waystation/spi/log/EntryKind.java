package io.waystation.spi.log;

/**
 * The kinds of entries in a batch record. The numbers, 1 to 62, are part of the disk format. This
 * package defines the layout of the kinds that the store indexes; the broker defines the others.
 */
public final class EntryKind {
    /** A message in its queue: {@link MessageEntry}. */
    public static final int MESSAGE = 1;

    /** A topic was created or changed. */
    public static final int TOPIC = 2;

    /** A consumer group was created or changed. */
    public static final int CONSUMER_GROUP = 3;

    /** Consumer offsets that changed. */
    public static final int CONSUMER_OFFSETS = 4;

    /** Allows the log to be deleted up to a given position. */
    public static final int TRIM = 5;

    /** A queue lock changed its owner. */
    public static final int QUEUE_LOCK = 6;

    /** A scheduled message. */
    public static final int TIMER = 7;

    /** A scheduled message was delivered or recalled, or its topic was deleted. */
    public static final int TIMER_END = 8;

    /** A half message, which is invisible until its transaction commits. */
    public static final int HALF = 9;

    /**
     * The broker checked an unresolved transaction. The entry records the time of the next check.
     */
    public static final int HALF_CHECK = 10;

    /** A transaction was committed or rolled back, or the broker stopped checking it. */
    public static final int HALF_END = 11;

    /** Messages were delivered by POP and are temporarily invisible. */
    public static final int POP_DELIVERY = 12;

    /**
     * Messages that were delivered by POP were acknowledged, or were moved so that they can be
     * retried.
     */
    public static final int POP_SETTLED = 13;

    /** The invisibility timeout of a message that was delivered by POP was changed. */
    public static final int POP_INVISIBLE = 14;

    /** A consumer group's request mode for a topic: pull or POP. */
    public static final int REQUEST_MODE = 15;

    /**
     * The last record that a replication strategy writes before the group switches to another
     * strategy.
     */
    public static final int STRATEGY = 16;

    /**
     * Marks a gap in log positions and queue offsets. A master writes it if its log may lack
     * records that others have already seen, as after an unclean election. The record with this
     * entry may start far beyond the end of the previous record. Afterwards, each queue's next
     * offset is at least the position of this record. A message's offset never exceeds its
     * position, so no position or offset of the missing records is reused. The entry has no body.
     */
    public static final int HOLE = 17;

    /** Changes of JMS destinations, messages, connections and transactions. Feature level 2. */
    public static final int JMS_STATE = 24;

    /** A JMS message, or a chunk of one. Feature level 2. */
    public static final int JMS_PAYLOAD = 25;

    /**
     * Names the primary site of a group that is replicated to another site for disaster recovery.
     * Feature level 2.
     */
    public static final int SITE = 32;

    /**
     * A checkpoint of the retention state: the master's clock, whether retention is paused, and the
     * retention counters. Feature level 2.
     */
    public static final int RETENTION = 40;

    /**
     * Tracks which consumer offset resets the running consumers have adopted and which are still
     * pending. Feature level 2.
     */
    public static final int OFFSET_RESET = 41;

    /** A command for a state machine that is separate from the broker and keeps its own log. */
    public static final int COMMAND = 62;

    private EntryKind() {}
}
