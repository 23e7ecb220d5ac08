package io.waystation.management.service;

import io.waystation.management.ManagementException;
import io.waystation.management.alert.Setting;
import io.waystation.management.cluster.MasterBalance;
import io.waystation.management.connect.BrokerGroup;
import io.waystation.management.state.KeyValueCache;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Spreads masters over the nodes again after failovers, once no group has had another master or
 * other replicas in sync for a while. Of the nodes that reach each other one does. One thread;
 * waits for nobody.
 */
final class MasterRebalancer {

    private static final Logger LOG = LoggerFactory.getLogger(MasterRebalancer.class);

    private final KeyValueCache settings;
    private final BooleanSupplier isDoer;
    private final Runnable work;
    private final Executor thread;
    private final AtomicBoolean isBusy = new AtomicBoolean();

    /** By the names of the groups. */
    private Map<String, Roles> seen = Map.of();

    private long sinceMs;

    private record Roles(String master, List<String> inSync) {
        static Roles of(BrokerGroup group) {
            return new Roles(group.master(), group.inSync().stream().sorted().toList());
        }
    }

    /**
     * @param isDoer whether it is this node that does
     * @param work spreads them; blocks
     * @param thread for that
     */
    MasterRebalancer(
            KeyValueCache settings, BooleanSupplier isDoer, Runnable work, Executor thread) {
        this.settings = settings;
        this.isDoer = isDoer;
        this.work = work;
        this.thread = thread;
    }

    /**
     * @param groups all, as they are now
     */
    void look(long nowMs, List<BrokerGroup> groups) {
        Map<String, Roles> now = new TreeMap<>();
        groups.forEach(group -> now.put(group.name(), Roles.of(group)));
        if (!now.equals(seen)) {
            seen = now;
            sinceMs = nowMs;
        }
        long quietMs = TimeUnit.SECONDS.toMillis(Setting.SPREAD_SECONDS.numberIn(settings.now()));
        boolean isTime = quietMs > 0 && nowMs - sinceMs >= quietMs;
        if (isTime
                && !MasterBalance.plan(groups).isEmpty()
                && isDoer.getAsBoolean()
                && isBusy.compareAndSet(false, true)) {
            sinceMs = nowMs;
            thread.execute(this::spread);
        }
    }

    private void spread() {
        try {
            work.run();
        } catch (ManagementException e) {
            LOG.warn("Failed to rebalance masters: {}", e.getMessage());
        } finally {
            isBusy.set(false);
        }
    }
}
