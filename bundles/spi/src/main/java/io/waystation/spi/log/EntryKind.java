package io.waystation.spi.log;

/**
 * Kinds of entries in a batch record; the numbers are part of the disk format, 1 to 62. A kind that
 * the store indexes has its layout here; the others belong to the broker.
 */
public final class EntryKind {
    /** A message in its queue: {@link MessageEntry}. */
    public static final int MESSAGE = 1;

    /** Topics made or changed. */
    public static final int TOPIC = 2;

    /** Consumer groups made or changed. */
    public static final int CONSUMER_GROUP = 3;

    /** Consumer offsets that changed. */
    public static final int CONSUMER_OFFSETS = 4;

    /** Everything before a position may go. */
    public static final int TRIM = 5;

    /** A queue lock changed its owner. */
    public static final int QUEUE_LOCK = 6;

    /** A message that waits for its time. */
    public static final int TIMER = 7;

    /** A timer is over: its message was delivered, recalled, or has nowhere to go. */
    public static final int TIMER_END = 8;

    /** A half message: waits for the end of its transaction. */
    public static final int HALF = 9;

    /** A transaction's producer is asked, and will be asked again at a later time. */
    public static final int HALF_CHECK = 10;

    /** A transaction is over: committed, rolled back, or given up. */
    public static final int HALF_END = 11;

    /** Messages are given out by POP: each is this consumer's for some time. */
    public static final int POP_DELIVERY = 12;

    /** Deliveries by POP are over: acknowledged, or to come again elsewhere. */
    public static final int POP_SETTLED = 13;

    /** A delivery by POP gets another time. */
    public static final int POP_INVISIBLE = 14;

    /** How a consumer group asks for the messages of a topic: by pull or by POP. */
    public static final int REQUEST_MODE = 15;

    /** The strategy's log is over: another strategy goes on behind this record. */
    public static final int STRATEGY = 16;

    /**
     * A master begins whose log may lack what others have seen. Its record may stand far behind the
     * one before, so that no position is used twice, and the next message of each queue gets an
     * offset that is not lower than the record's position, so that no offset is: none ever is
     * higher than the position of its message. No body.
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

    /** A command of a state machine that is no group of messages, in a log of its own. */
    public static final int COMMAND = 62;

    private EntryKind() {}
}
