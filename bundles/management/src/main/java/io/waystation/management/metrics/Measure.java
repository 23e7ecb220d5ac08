package io.waystation.management.metrics;

/** What is measured of a cluster, and kept for its charts. */
public enum Measure {
    /** Messages that a broker group stores in a second. */
    MESSAGES_IN(false),
    /** Messages that a broker group delivers in a second. */
    MESSAGES_OUT(false),
    /** Bytes by which a broker group's log grows in a second. */
    BYTES_IN(false),
    /** Milliseconds until a send is acknowledged, on the average; 0 while there are no sends. */
    LATENCY(true),
    /** Messages that a consumer group has still to consume. */
    BACKLOG(true),
    /** Bytes by which a replica's log ends before its master's. */
    LAG(true),
    /** Percent of a node's disk in use. */
    DISK(true),
    /** Percent in use of the memory that a node's Java may have. */
    HEAP(true),
    /** Messages delivered to a consumer group per second. */
    GROUP_OUT(false),
    /** Messages stored in a topic per second. */
    TOPIC_IN(false),
    /** Messages retained in a topic. */
    TOPIC_MESSAGES(true);

    private final boolean showsPeak;

    Measure(boolean showsPeak) {
        this.showsPeak = showsPeak;
    }

    /** Whether several values are shown as the highest of them; else as their mean. */
    boolean showsPeak() {
        return showsPeak;
    }
}
