package io.waystation.management.monitoring.prometheus;

import java.util.Locale;

/**
 * Waystation's own metrics. Their names and labels are a public interface; none has a label per
 * queue or client, and the number of topics and JMS destinations with series is limited.
 */
public enum Metric {
    READY("1 if /health/ready succeeds."),
    CLUSTER_NODES("Nodes in the topology, whether they run or not."),
    SAMPLE_TIMESTAMP_SECONDS("Time of the last sample of the cluster."),
    ALARMS("Active alarms.", "kind"),
    MESSAGES_IN_TOTAL("Messages acknowledged by this node.", "broker_group"),
    MESSAGES_OUT_TOTAL("Messages delivered by this node.", "broker_group"),
    REPEATS_TOTAL("Sends to topics that this node acknowledged as repeats.", "broker_group"),
    SEND_LATENCY_SECONDS("Time from a send request to its acknowledgement.", "broker_group"),
    SEND_QUEUE_BYTES("Sends waiting to be written.", "broker_group"),
    DISK_USED_RATIO("Used share of the replica's file system.", "broker_group"),
    DISK_FULL_SECONDS("Time until the disk is full; absent if unknown.", "broker_group"),
    REPLICA_MASTER("1 if this node is the master.", "broker_group"),
    REPLICA_IN_SYNC("1 if this node's replica is in sync.", "broker_group"),
    REPLICATION_LAG_BYTES("Distance of this node's log from the master's.", "broker_group"),
    GROUP_HAS_MASTER("1 if the group has a master that responds.", "broker_group"),
    GROUP_AVAILABLE("1 if the group passes its probes; absent if not probed.", "broker_group"),
    GROUP_OUTAGES_TOTAL("Outages that the probes have found.", "broker_group"),
    GROUP_OUTAGE_SECONDS_TOTAL("Length of those outages.", "broker_group"),
    GROUP_REPLICAS("Configured replicas.", "broker_group"),
    GROUP_IN_SYNC_REPLICAS("Replicas in the in-sync set.", "broker_group"),
    ELECTIONS_TOTAL("Terms that the group has begun.", "broker_group"),
    DR_MIRRORING("1 if the mirror site follows the primary.", "broker_group"),
    DR_EPOCH("Site epoch; grows with each switchover and failover.", "broker_group"),
    DR_SYNC_CONFIGURED("1 if dr.mode is sync.", "broker_group"),
    DR_SYNC_IN_FORCE("1 if the primary acknowledges only what the mirror has.", "broker_group"),
    DR_FAILOVER_LOSSLESS("1 if a failover now is proven to lose nothing.", "broker_group"),
    DR_LAG_MESSAGES("Messages that the mirror site lacks.", "broker_group"),
    DR_LAG_BYTES("Bytes that the mirror site lacks.", "broker_group"),
    DR_LAG_SECONDS("Age of the oldest record that the mirror site lacks.", "broker_group"),
    BACKUP_TIMESTAMP_SECONDS("Time of the newest verified cluster backup.", "broker_group"),
    CONSUMER_LAG_MESSAGES("Messages left to consume.", "consumer_group"),
    CONSUMER_LAG_SECONDS("Age of the oldest unfinished message.", "consumer_group"),
    CONSUMER_DEAD_LETTER_MESSAGES("Pending dead letters.", "consumer_group"),
    CONSUMER_GROUPS_UNMEASURED("Consumer groups beyond the limit of those whose lag is measured."),
    JMS_MEASURED("1 if the JMS figures are known; absent if JMS is not in use."),
    JMS_UNLISTED_DESTINATIONS("JMS destinations beyond the limit of those that have series."),
    JMS_UNLISTED_MESSAGES("Depth of the JMS destinations that have no series."),

    STORAGE_UNLISTED_DESTINATIONS("Topics and JMS destinations that have no storage series."),

    // This has the labels "name" and "severity".
    ALARM_OCCURRENCES("Active occurrences of an alarm, also acknowledged and silenced ones."),

    // These have the labels "broker_group", "kind" and "name".
    STORAGE_RETAINED_BYTES("Size of the retained messages of a topic or JMS destination."),
    STORAGE_HELD_BYTES(
            "Size of the messages that a full disk cannot free; held_by names the largest holder."),
    STORAGE_QUOTA_BYTES("Storage quota of a topic."),
    STORAGE_REFUSED("1 if producers are refused for lack of storage."),

    // This has the labels "broker_group", "kind", "name", "topic" and "effect".
    RATE_LIMITED_TOTAL("Requests that exceeded the rate limit of a quota on this node."),
    // These have the labels "type" and "destination".
    JMS_DEPTH_MESSAGES("Unacknowledged messages: ready, held or scheduled."),
    JMS_READY_MESSAGES("Messages that wait for a consumer."),
    JMS_HELD_MESSAGES("Messages that were delivered and are not yet acknowledged."),
    JMS_SCHEDULED_MESSAGES("Messages that wait for their delivery time."),
    JMS_OLDEST_MESSAGE_AGE_SECONDS("Age of the oldest message that is due."),
    JMS_CONSUMERS("Open consumers."),
    JMS_ENQUEUED_TOTAL("Messages that arrived."),
    JMS_DEQUEUED_TOTAL("Messages that left: consumed, expired, moved or deleted."),
    JMS_EXPIRED_TOTAL("Messages that expired."),
    JMS_DROPPED_TOTAL("Messages that slow or offline subscribers lost to a policy."),
    JMS_EVICTED_SUBSCRIPTIONS_TOTAL("Subscriptions that a policy disconnected or expired."),
    JMS_REPEATS_TOTAL("Sends that the duplicate window dropped."),
    JMS_DEAD_LETTERED_TOTAL("Messages that left for a dead-letter queue."),
    JMS_DEAD_LETTER_MESSAGES("Messages in a dead-letter queue.");

    private final String help;
    private final String label;

    Metric(String help) {
        this(help, "");
    }

    Metric(String help, String label) {
        this.help = help;
        this.label = label;
    }

    String help() {
        return help;
    }

    /** Returns the name of the metric's label, or empty if it has none. */
    String label() {
        return label;
    }

    boolean isCounter() {
        return name().endsWith("_TOTAL");
    }

    /**
     * Returns the Prometheus family name, without the counter suffix that the exposition format
     * adds.
     */
    String familyName() {
        return "waystation_" + name().toLowerCase(Locale.ROOT).replaceFirst("_total$", "");
    }
}
