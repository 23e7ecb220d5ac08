package io.waystation.broker.node;

/**
 * The configuration of a node's brokers. OSGi Declarative Services derives each settings key from a
 * method name by replacing {@code _} with {@code .}.
 */
public @interface BrokerSettings {
    String node_id();

    String node_zone();

    String cluster_name();

    String[] cluster_nodes();

    String bind_address();

    String advertised_address();

    /** Returns the absolute path of the node's data directory. */
    String data_folder();

    String broker_group();

    String[] broker_groups();

    int broker_port();

    int broker_advertisedPort();

    String broker_strategy();

    int broker_minInSync();

    String broker_belowMinimum();

    int broker_inSyncLagMs();

    long broker_quarantine_bytesMax();

    String store_flush();

    boolean broker_autoCreateTopic();

    int broker_defaultQueues();

    boolean broker_autoCreateGroup();

    int broker_message_bytesMax();

    int broker_retention_hours();

    long broker_retention_bytes();

    int broker_retention_diskPercent();

    long broker_retention_pendingBytes();

    String broker_delay_levels();

    int broker_timer_daysMax();

    int broker_transaction_timeoutMs();

    int broker_transaction_checkIntervalMs();

    int broker_transaction_checksMax();

    int broker_transaction_hoursMax();

    String broker_vipChannel();
}
