package io.waystation.broker.node;

import io.waystation.broker.group.lifecycle.ReplicaView;
import io.waystation.broker.group.lifecycle.StrategyBinding;
import io.waystation.spi.GroupName;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.replication.ReplicaPorts;
import io.waystation.spi.replication.ReplicationStrategy;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Tracks the replication strategies installed on this node, and attaches the one that the group
 * uses to its engine. Thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
final class GroupStrategies {
    private static final Logger LOG = LoggerFactory.getLogger(GroupStrategies.class);
    private static final long REJOIN_POLL_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Map<String, ReplicationStrategy> installed = new ConcurrentHashMap<>();
    private final GroupName group;
    private final String initialStrategy;
    private final ReplicaView replica;
    private final StrategyBinding replication;
    private final SerialExecutor executor;
    private final Function<String, ReplicaPorts> ports;
    private final BooleanSupplier mayHaveGrown;

    /**
     * Creates an empty registry of replication strategies.
     *
     * @param initialStrategy the name of the group's initial strategy
     * @param executor the group's executor
     * @param ports given a strategy's name, creates the services through which the replica
     *     communicates with the cluster; called each time a strategy is attached
     * @param mayHaveGrown tests whether the group may have members that this node does not know
     *     yet, because this node has lost its data
     */
    GroupStrategies(
            GroupName group,
            String initialStrategy,
            ReplicaView replica,
            StrategyBinding replication,
            SerialExecutor executor,
            Function<String, ReplicaPorts> ports,
            BooleanSupplier mayHaveGrown) {
        this.group = group;
        this.initialStrategy = initialStrategy;
        this.replica = replica;
        this.replication = replication;
        this.executor = executor;
        this.ports = ports;
        this.mayHaveGrown = mayHaveGrown;
    }

    /** Returns the name of the strategy that the group currently uses. */
    String name() {
        return replica.strategy(initialStrategy);
    }

    /**
     * Returns the installed strategy with the given name, or null. An empty name means the initial
     * strategy.
     */
    @Nullable ReplicationStrategy find(String name) {
        return installed.get(name.isEmpty() ? initialStrategy : name);
    }

    boolean isUsed(ReplicationStrategy strategy) {
        return find(name()) == strategy;
    }

    /**
     * Registers a strategy, replacing any with the same name, and attaches it if the group uses it.
     */
    void add(ReplicationStrategy strategy) {
        installed.put(strategy.name(), strategy);
        executor.execute(() -> attachIfCurrent(strategy));
    }

    void remove(ReplicationStrategy strategy) {
        installed.remove(strategy.name(), strategy);
    }

    /**
     * Attaches the strategy to which the group has switched, or logs an error if it is not
     * installed.
     */
    void changed(String name) {
        ReplicationStrategy next = installed.get(name);
        if (next == null) {
            LOG.error(
                    "Group {} needs strategy {}, which is not installed: add its plugin",
                    group,
                    name);
        } else {
            LOG.info("Group {} now uses replication strategy {}", group, name);
            attachIfCurrent(next);
        }
    }

    /**
     * Attaches a replication strategy if the group uses it. Must run on the group's executor,
     * because each attachment closes the {@link ReplicaPorts} of the previous one.
     */
    private void attachIfCurrent(ReplicationStrategy strategy) {
        if (!strategy.name().equals(name())) {
            return;
        }
        if (strategy.isSelfElected() && mayHaveGrown.getAsBoolean()) {
            // This node has lost its data, and the controller may have added replicas to the group
            // in the meantime. Wait until the members are known, because this strategy would make
            // the replica master immediately.
            executor.schedule(REJOIN_POLL_NS, () -> retry(strategy));
        } else {
            replication.attach(strategy, ports.apply(strategy.name()));
        }
    }

    private void retry(ReplicationStrategy strategy) {
        if (installed.get(strategy.name()) == strategy) {
            attachIfCurrent(strategy);
        }
    }
}
