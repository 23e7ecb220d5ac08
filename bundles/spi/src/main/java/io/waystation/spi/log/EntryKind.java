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

    /** Everything before a position may be deleted. */
    public static final int TRIM = 5;

    /** A queue lock changed its owner. */
    public static final int QUEUE_LOCK = 6;

    /** A scheduled message. */
    public static final int TIMER = 7;

    /** A scheduled message was delivered or recalled, or its topic was deleted. */
    public static final int TIMER_END = 8;

    /** A half message, which is invisible until its transaction commits. */
    public static final int HALF = 9;

    /** A transaction check, with the time of the next one. */
    public static final int HALF_CHECK = 10;

    /** A transaction was committed, rolled back or abandoned. */
    public static final int HALF_END = 11;

    /** Messages were delivered by POP and are temporarily invisible. */
    public static final int POP_DELIVERY = 12;

    /** POP deliveries were acknowledged or moved for a retry. */
    public static final int POP_SETTLED = 13;

    /** The invisibility of a POP delivery changed. */
    public static final int POP_INVISIBLE = 14;

    /** A consumer group's request mode for a topic: pull or POP. */
    public static final int REQUEST_MODE = 15;

    /** The final record of a strategy; another strategy continues after it. */
    public static final int STRATEGY = 16;

    /**
     * An offset gap, written by a master whose log may lack records that others have seen. The
     * record may start far beyond the previous one, and each queue continues at an offset of at
     * least its position. An offset never exceeds its message's position, so neither is reused. No
     * body.
     */
    public static final int HOLE = 17;

    /** Changes of JMS destinations, messages, connections and transactions. Feature level 2. */
    public static final int JMS_STATE = 24;

    /** A JMS message, or a chunk of one. Feature level 2. */
    public static final int JMS_PAYLOAD = 25;

    /** Names the primary site of a group that is linked to another site; feature level 2. */
    public static final int SITE = 32;

    /** A checkpoint of retention: the master's clock, a pause, counters. Feature level 2. */
    public static final int RETENTION = 40;

    /** Offset resets that running consumers have yet to adopt, or have adopted. Feature level 2. */
    public static final int OFFSET_RESET = 41;

    /** A command of a state machine other than the broker's, which has its own log. */
    public static final int COMMAND = 62;

    private EntryKind() {}
}
