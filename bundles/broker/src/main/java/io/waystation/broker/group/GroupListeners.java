package io.waystation.broker.group;

import io.waystation.broker.group.lifecycle.RoleListener;
import io.waystation.broker.group.lifecycle.StrategyListener;
import io.waystation.broker.group.metadata.TopicListener;
import io.waystation.broker.group.pending.PendingListener;
import io.waystation.broker.group.pop.PopListener;
import io.waystation.broker.group.retention.RetentionListener;

/**
 * The listeners through which a {@link GroupEngine} notifies and queries its host, the component
 * that runs the engine. There is one listener per feature.
 */
public record GroupListeners(
        RoleListener role,
        StrategyListener strategies,
        CommitListener commits,
        TopicListener topics,
        PopListener pops,
        PendingListener pending,
        RetentionListener retention) {}
