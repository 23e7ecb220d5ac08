package io.waystation.broker.group;

/**
 * The listeners through which a {@link GroupEngine} notifies and queries its host, one per feature.
 */
public record GroupListeners(
        RoleListener role,
        StrategyListener strategies,
        CommitListener commits,
        TopicListener topics,
        PopListener pops,
        PendingListener pending,
        RetentionListener retention) {}
