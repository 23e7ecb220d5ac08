package io.waystation.broker.node;

import io.waystation.broker.group.GroupEngine;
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

/** The strategies that this node has; one of them writes the group's log. Thread-safe. */
final class GroupStrategies {
    private static final Logger LOG = LoggerFactory.getLogger(GroupStrategies.class);
    private static final long REJOIN_POLL_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Map<String, ReplicationStrategy> there = new ConcurrentHashMap<>();
    private final GroupName group;
    private final String first;
    private final GroupEngine engine;
    private final SerialExecutor executor;
    private final Function<String, ReplicaPorts> ports;
    private final BooleanSupplier mayHaveGrown;

    /**
     * @param first name of the one with which the group begins
     * @param executor the group's
     * @param ports for each life of the replica, by a strategy
     * @param mayHaveGrown whether this node has lost its data and knows no other member yet
     */
    GroupStrategies(
            GroupName group,
            String first,
            GroupEngine engine,
            SerialExecutor executor,
            Function<String, ReplicaPorts> ports,
            BooleanSupplier mayHaveGrown) {
        this.group = group;
        this.first = first;
        this.engine = engine;
        this.executor = executor;
        this.ports = ports;
        this.mayHaveGrown = mayHaveGrown;
    }

    /** Of the one that writes the group's log. */
    String name() {
        return engine.strategy(first);
    }

    /** An empty name is that of the first one. */
    @Nullable ReplicationStrategy find(String name) {
        return there.get(name.isEmpty() ? first : name);
    }

    boolean isUsed(ReplicationStrategy strategy) {
        return find(name()) == strategy;
    }

    /** One is there, in the place of one of the same name. */
    void add(ReplicationStrategy strategy) {
        there.put(strategy.name(), strategy);
        executor.execute(() -> takePart(strategy));
    }

    void remove(ReplicationStrategy strategy) {
        there.remove(strategy.name(), strategy);
    }

    /** Another one writes the log from now on. */
    void changed(String name) {
        ReplicationStrategy next = there.get(name);
        if (next == null) {
            LOG.error(
                    "Group {} needs strategy {}, which is not installed: add its plugin",
                    group,
                    name);
        } else {
            LOG.info("Group {} now uses replication strategy {}", group, name);
            takePart(next);
        }
    }

    /** In the order of the executor: each life of the replica ends the ports of the one before. */
    private void takePart(ReplicationStrategy strategy) {
        if (!strategy.name().equals(name())) {
            return;
        }
        if (strategy.isSelfElected() && mayHaveGrown.getAsBoolean()) {
            // The replica would elect itself, whatever the controller has decided since.
            executor.schedule(REJOIN_POLL_NS, () -> retry(strategy));
        } else {
            engine.attach(strategy, ports.apply(strategy.name()));
        }
    }

    private void retry(ReplicationStrategy strategy) {
        if (there.get(strategy.name()) == strategy) {
            takePart(strategy);
        }
    }
}
