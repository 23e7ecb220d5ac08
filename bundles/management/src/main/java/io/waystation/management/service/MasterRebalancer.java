package io.waystation.management.service;

import io.waystation.management.ManagementException;
import io.waystation.management.cluster.HandOver;
import io.waystation.management.cluster.MasterBalance;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.connect.FailingReplicas;
import io.waystation.management.core.connect.Replica;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.Setting;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Rebalances masters across the nodes after failovers, once no group's master or in-sync set has
 * changed for a configured time. Among the nodes that can reach each other, only one rebalances.
 * The wait is short after a rolling restart or a change of zone, which are no sign of instability.
 * Called from one thread; does not block.
 */
final class MasterRebalancer {

    private static final Logger LOG = LoggerFactory.getLogger(MasterRebalancer.class);

    /** For how long a rolling restart or a change of zone shortens the wait. */
    private static final long MAINTENANCE_MS = TimeUnit.MINUTES.toMillis(5);

    private static final long QUIET_AFTER_MAINTENANCE_MS = TimeUnit.SECONDS.toMillis(5);

    private final String self;
    private final LongSupplier restartedMs;
    private final KeyValueCache settings;
    private final BooleanSupplier isOnDuty;
    private final Runnable work;
    private final Executor executor;
    private final AtomicBoolean isBusy = new AtomicBoolean();

    /** The master and in-sync set of each broker group at the last poll, by group name. */
    private Map<String, Roles> lastRoles = Map.of();

    private long sinceMs;

    /** The zone in which each node was last seen. */
    private final Map<String, String> zones = new HashMap<>();

    private long zoneChangedMs = Long.MIN_VALUE;

    private record Roles(String master, List<String> inSync) {
        static Roles of(BrokerGroup group) {
            return new Roles(group.master(), group.inSync().stream().sorted().toList());
        }
    }

    /**
     * Creates a rebalancer.
     *
     * @param self this node's id
     * @param restartedMs when the latest rolling restart succeeded, or {@link Long#MIN_VALUE}
     * @param isOnDuty whether this node is the one that rebalances
     * @param work performs the rebalancing; blocks
     * @param executor the executor that runs {@code work}
     */
    MasterRebalancer(
            String self,
            LongSupplier restartedMs,
            KeyValueCache settings,
            BooleanSupplier isOnDuty,
            Runnable work,
            Executor executor) {
        this.self = self;
        this.restartedMs = restartedMs;
        this.settings = settings;
        this.isOnDuty = isOnDuty;
        this.work = work;
        this.executor = executor;
    }

    /**
     * Starts a rebalancing if the cluster is unbalanced and has been stable for long enough.
     *
     * @param groups the current state of all groups
     */
    void poll(long nowMs, List<BrokerGroup> groups, FailingReplicas failing) {
        Map<String, Roles> now = new TreeMap<>();
        groups.forEach(group -> now.put(group.name(), Roles.of(group)));
        if (!now.equals(lastRoles)) {
            lastRoles = now;
            sinceMs = nowMs;
        }
        groups.forEach(group -> group.replicas().forEach(replica -> noteZone(replica, nowMs)));
        List<HandOver> plan = MasterBalance.plan(groups, failing);
        if (!plan.isEmpty() && isDue(nowMs, groups, plan) && isBusy.compareAndSet(false, true)) {
            sinceMs = nowMs;
            executor.execute(this::rebalance);
        }
    }

    private void noteZone(Replica replica, long nowMs) {
        String before = replica.zone().isEmpty() ? null : zones.put(replica.node(), replica.zone());
        if (before != null && !before.equals(replica.zone())) {
            zoneChangedMs = nowMs;
        }
    }

    private boolean isDue(long nowMs, List<BrokerGroup> groups, List<HandOver> plan) {
        long quietMs =
                TimeUnit.SECONDS.toMillis(Setting.SPREAD_SECONDS.numberIn(settings.current()));
        if (quietMs == 0) {
            return false;
        }
        if (nowMs - sinceMs >= quietMs) {
            return isOnDuty.getAsBoolean();
        }
        if (nowMs - sinceMs < QUIET_AFTER_MAINTENANCE_MS
                || groups.stream()
                        .anyMatch(group -> group.inSyncCount() < group.members().size())) {
            return false;
        }
        if (restartedMs.getAsLong() > nowMs - MAINTENANCE_MS) {
            return isOnDuty.getAsBoolean();
        }
        // The node on duty has not seen the change if it was its own. A node with too many masters
        // has, because it has not restarted.
        return zoneChangedMs > nowMs - MAINTENANCE_MS && plan.getFirst().from().equals(self);
    }

    private void rebalance() {
        try {
            work.run();
        } catch (ManagementException e) {
            LOG.warn("Failed to rebalance masters: {}", e.getMessage());
        } finally {
            isBusy.set(false);
        }
    }
}
