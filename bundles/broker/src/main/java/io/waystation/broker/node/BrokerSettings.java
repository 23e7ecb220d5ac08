package io.waystation.broker.node;

import io.waystation.broker.remoting.DelayLevels;

/** Configuration of a node's brokers; DS turns {@code _} into {@code .}. */
public @interface BrokerSettings {
    String node_id() default "node-1";

    String node_zone() default "default";

    String cluster_name() default "DefaultCluster";

    /** All of the cluster, {@code id@host:port}; none = this node is alone. */
    String[] cluster_nodes() default {};

    /** Where the port is opened. */
    String bind_address() default "127.0.0.1";

    /** What clients are told; the same as where it is opened when it is empty. */
    String advertised_address() default "";

    /** Absolute path. */
    String data_folder();

    String broker_group() default "broker-a";

    /**
     * {@code group@node+node}: every group of the cluster and who has a replica of it, the
     * preferred master first; empty = {@link #broker_group} on this node alone.
     */
    String[] broker_groups() default {};

    /** Of the first group, each next one has the next port; 0 = choose one for each. */
    int broker_port() default 10911;

    /** Name of the group's replication strategy. */
    String broker_strategy() default "single";

    /** The smallest in-sync set with which writes are taken. */
    int broker_minInSync() default 2;

    /** What happens with a smaller one: {@code refuse} or {@code degrade}. */
    String broker_belowMinimum() default "refuse";

    /** A slave that holds the commit back for longer leaves the set. */
    int broker_inSyncLagMs() default 1_000;

    /** Of tails that a replica had to cut off its log. */
    long broker_quarantine_bytesMax() default 1L << 30;

    /** Of the store; whether it forces to the device what it calls durable. */
    String store_flush() default "sync";

    /** Whether a topic is made by the first send to it. */
    boolean broker_autoCreateTopic() default true;

    /** The most queues that such a topic gets. */
    int broker_defaultQueues() default 4;

    /** Messages older than this go; 0 = they stay. */
    int broker_retention_hours() default 72;

    /** Size of the log beyond which the oldest messages go; 0 = no bound. */
    long broker_retention_bytes() default 0;

    /**
     * Disk use beyond which the oldest messages are deleted; 0 = only consumed ones; 100 = none.
     */
    int broker_retention_diskPercent() default 0;

    /** Of messages that wait and are kept beyond the rest of their part of the log. */
    long broker_retention_pendingBytes() default 4L << 30;

    /** Times with units, separated by spaces. */
    String broker_delay_levels() default DelayLevels.DEFAULT;

    /** The furthest into the future that a message can be delivered. */
    int broker_timer_daysMax() default 3_650;

    /** When a producer is first asked about its transaction. */
    int broker_transaction_timeoutMs() default 6_000;

    /** And how long until it is asked again. */
    int broker_transaction_checkIntervalMs() default 30_000;

    /** And how often. */
    int broker_transaction_checksMax() default 15;

    /** After this a half message is given up though nobody could be asked. */
    int broker_transaction_hoursMax() default 72;

    /** Name of this node's site; empty without disaster recovery. */
    String dr_site() default "";

    /** The site that writes to a group that has never been linked. */
    String dr_primary() default "";

    /** The nodes of both sites; empty if there is no link. */
    String[] dr_nodes() default {};

    /** The witness's address, if there is one. */
    String[] dr_witness() default {};

    /** How long a restarted primary waits for the other site. */
    long dr_startupWaitMs() default 30_000;
}
