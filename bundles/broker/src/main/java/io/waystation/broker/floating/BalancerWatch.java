package io.waystation.broker.floating;

import io.waystation.broker.floating.BalancerProbe.Result;
import io.waystation.broker.floating.BalancerProbe.Verdict;
import io.waystation.internal.route.BrokerRoute;
import io.waystation.internal.route.PublishedAddress;
import io.waystation.internal.route.RouteRegistry;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.alarm.ReplicaAlarms;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;

/**
 * Decides whether this replica publishes its group's load balancer
 * (docs/design/clients.md#floating-addresses-and-load-balancers). It does so from the first
 * successful probe until probes have failed for five seconds while the master served. The result
 * never reaches the controller, so it cannot start an election. Runs on the group's executor.
 */
public final class BalancerWatch {
    static final String ALARM = "PUBLISHED_ADDRESS";
    static final String UNCHECKED_ALARM = "BALANCER_NOT_CHECKING";
    static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);

    /** Leaves a balancer the time to restart, or to find a new master. */
    static final long CONFIRM_NS = TimeUnit.SECONDS.toNanos(5);

    /** Exceeds the interval of 30 s at which cloud balancers check by default. */
    static final long UNCHECKED_NS = TimeUnit.SECONDS.toNanos(40);

    private final GroupName group;
    private final NodeId self;
    private final RouteRegistry routes;
    private final ReplicaAlarms alarms;
    private final BiFunction<String, String, CompletableFuture<Result>> probe;
    private final LongSupplier checks;
    private long checkCount = -1;
    private long checkedNs;
    private PublishedAddress configured = PublishedAddress.NONE;
    private @Nullable Attempt attempt;
    private @Nullable Failure failure;
    private boolean isVerified;
    private long startedNs;

    private record Attempt(PublishedAddress address, CompletableFuture<Result> result) {}

    /** Consecutive failed probes, by the times at which the first and the last one began. */
    private record Failure(long firstNs, long lastNs, String cause) {
        boolean isConfirmed() {
            return lastNs - firstNs >= CONFIRM_NS;
        }
    }

    /**
     * Creates the watch of one replica, whose probes run on virtual threads.
     *
     * @param checks counts the health checks that balancers have sent to this replica
     */
    public BalancerWatch(
            GroupName group,
            NodeId self,
            RouteRegistry routes,
            ReplicaAlarms alarms,
            LongSupplier checks,
            BalancerProbe probe) {
        this(
                group,
                self,
                routes,
                alarms,
                checks,
                (balancer, master) ->
                        CompletableFuture.supplyAsync(
                                () -> probe.run(balancer, master), Thread::startVirtualThread));
    }

    BalancerWatch(
            GroupName group,
            NodeId self,
            RouteRegistry routes,
            ReplicaAlarms alarms,
            LongSupplier checks,
            BiFunction<String, String, CompletableFuture<Result>> probe) {
        this.checks = checks;
        this.group = group;
        this.self = self;
        this.routes = routes;
        this.alarms = alarms;
        this.probe = probe;
    }

    /** Returns the address that this replica publishes. */
    PublishedAddress current() {
        return isVerified ? configured : PublishedAddress.NONE;
    }

    /**
     * Collects the last probe, and starts the next if it is due. Call it at least once a second.
     */
    void poll(PublishedAddress desired, long nowNs) {
        if (!desired.forNodes().equals(configured.forNodes())) {
            isVerified = false;
            failure = null;
            alarms.clear(ALARM, "");
        }
        configured = desired;
        reportUnchecked(nowNs);
        if (desired.equals(PublishedAddress.NONE)) {
            return;
        }
        collect();
        Optional<BrokerRoute> master =
                routes.replicas(group).stream().filter(route -> route.brokerId() == 0).findFirst();
        if (master.isEmpty()) {
            failure = null;
        }
        boolean isDue = !isVerified || failure != null || nowNs - startedNs >= INTERVAL_NS;
        if (attempt == null && isDue && master.isPresent()) {
            startedNs = nowNs;
            attempt = new Attempt(desired, probe.apply(desired.forNodes(), master.get().address()));
        }
        report(master.filter(route -> route.node().equals(self)).isPresent());
    }

    /** A balancer that does not check this replica would not find it as the master. */
    private void reportUnchecked(long nowNs) {
        long count = checks.getAsLong();
        if (count != checkCount || routes.publishedAddress(group).equals(PublishedAddress.NONE)) {
            checkCount = count;
            checkedNs = nowNs;
        }
        if (nowNs - checkedNs < UNCHECKED_NS) {
            alarms.clear(UNCHECKED_ALARM, "");
            return;
        }
        alarms.raise(
                new ReplicaAlarm(
                        UNCHECKED_ALARM,
                        "",
                        0,
                        "No load balancer checks the replica of %s on %s. If it becomes the master, RocketMQ's clients pause for about 40 s."
                                .formatted(group, self)));
    }

    private void collect() {
        Attempt ended = attempt;
        if (ended == null || !ended.result.isDone()) {
            return;
        }
        attempt = null;
        if (!ended.address.equals(configured)) {
            return;
        }
        Result result =
                ended.result.exceptionally(e -> new Result(Verdict.FAILS, e.toString())).join();
        if (result.verdict() == Verdict.FAILS) {
            failure =
                    new Failure(
                            failure == null ? startedNs : failure.firstNs,
                            startedNs,
                            result.cause());
            isVerified &= !failure.isConfirmed();
        } else {
            failure = null;
            isVerified |= result.verdict() == Verdict.WORKS;
        }
    }

    /** Only the master raises the alarm, and only if no other replica reaches it either. */
    private void report(boolean isMaster) {
        if (isMaster
                && failure != null
                && failure.isConfirmed()
                && !routes.publishedAddress(group).equals(configured)) {
            alarms.raise(
                    new ReplicaAlarm(
                            ALARM,
                            "",
                            0,
                            "Applications get the master's own address, because the load balancer %s does not work: %s"
                                    .formatted(configured.forNodes(), failure.cause)));
        } else {
            alarms.clear(ALARM, "");
        }
    }
}
