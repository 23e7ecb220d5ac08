package io.waystation.spi.log;

/**
 * The kinds of entries in a batch record. The numbers, 1 to 62, are part of the disk format. This
 * package defines the layout of the kinds that the store indexes; the broker defines the others.
 */
public final class EntryKind {
    /** A message that is stored in a queue. {@link MessageEntry} describes its layout. */
    public static final int MESSAGE = 1;

    /** A topic was created or changed. */
    public static final int TOPIC = 2;

    /** A consumer group was created or changed. */
    public static final int CONSUMER_GROUP = 3;

    /** A batch of changed consumer offsets. */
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
     * POP deliveries were completed: their messages were acknowledged, or moved to a retry or
     * dead-letter topic.
     */
    public static final int POP_SETTLED = 13;

    /** The invisibility timeout of a POP delivery was changed. */
    public static final int POP_INVISIBLE = 14;

    /** A consumer group's request mode for a topic: pull or POP. */
    public static final int REQUEST_MODE = 15;

    /**
     * The last record that a replication strategy writes before the group switches to another
     * strategy.
     */
    public static final int STRATEGY = 16;

    /**
     * Marks a gap in log positions and queue offsets. The entry has no body. A master writes it if
     * its log may lack records that others have already seen, for example after an unclean
     * election.
     *
     * <p>The record that contains this entry may start far beyond the end of the previous record.
     * Each queue's next offset is then raised to at least this record's position. Because a
     * message's offset never exceeds its log position, neither the positions nor the offsets of the
     * missing records are reused.
     */
    public static final int HOLE = 17;

    /** The filter with which a consumer group pops from a topic. Requires feature level 7. */
    public static final int POP_FILTER = 18;

    /** Changes to JMS destinations, messages, connections and transactions. */
    public static final int JMS_STATE = 24;

    /** A JMS message, or a chunk of one. */
    public static final int JMS_PAYLOAD = 25;

    /**
     * Names the primary site of a group that is replicated to another site for disaster recovery.
     */
    public static final int SITE = 32;

    /**
     * Starts or ends synchronous mirroring to the other site, or records how much of the log that
     * site has confirmed.
     */
    public static final int SITE_SYNC = 33;

    /**
     * A checkpoint of the retention state: the master's clock, whether retention is paused, and the
     * retention counters.
     */
    public static final int RETENTION = 40;

    /**
     * Tracks which consumer offset resets the running consumers have applied and which are still
     * pending.
     */
    public static final int OFFSET_RESET = 41;

    /** How far a consumer group has received a queue again after a loss of data. */
    public static final int REDELIVERY = 46;

    /** The group's data settings, such as its retention limits. */
    public static final int DATA_SETTINGS = 42;

    /** Records a deleted topic or consumer group so that it can be undeleted. */
    public static final int DELETION = 43;

    /** Raises the first offsets of queues and the reclaim position. */
    public static final int RECLAIM = 44;

    /** The dead letters of a queue that were processed out of order. */
    public static final int DEAD_LETTER_MARKS = 45;

    /** How many messages have left topics, and why. */
    public static final int REMOVALS = 47;

    /** The readers that topics have in another broker group. */
    public static final int READERS = 48;

    /** A command for a Raft state machine that keeps its own log, separate from the broker's. */
    public static final int COMMAND = 62;

    private EntryKind() {}
}
