package io.waystation.broker.floating;

import io.waystation.broker.group.alarm.GroupAlarms;
import io.waystation.broker.group.lifecycle.MasterClaim;
import io.waystation.broker.group.lifecycle.ReplicaView;
import io.waystation.internal.route.FloatingAddress;
import io.waystation.internal.route.PublishedAddress;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.SerialExecutor;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Determines the address that a master publishes. This is the group's floating IP address, or the
 * node's own address if no floating address is configured or it cannot be acquired. The floating
 * address only directs clients to a node and grants no right to write. A former master that still
 * holds it is fenced by terms and leases. Where a load balancer moves the address instead of the
 * nodes, a {@link BalancerWatch} applies the same fallback. Runs on the group's executor, except
 * for {@link #close}.
 */
public final class FloatingEndpoint implements AutoCloseable {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The interval for a group without a floating address, which needs no lease. */
    private static final long IDLE_POLL_NS = TimeUnit.SECONDS.toNanos(1);

    private final GroupAlarms alarms;
    private final ReplicaView replica;
    private final NodeClock clock;
    private final String ownEndpoint;
    private final boolean listensOnAllAddresses;
    private final AddressHolder holder;
    private final AtomicBoolean isUpdating = new AtomicBoolean();
    private @Nullable FloatingAddress requested;
    private boolean isMisconfigured;
    private volatile String endpoint;
    private PublishedAddress published = PublishedAddress.NONE;

    /**
     * Creates the endpoint of one group.
     *
     * @param ownEndpoint the node's advertised {@code host:port}
     * @param resetConnections resets the client connections to a local address; may block
     */
    public FloatingEndpoint(
            GroupAlarms alarms,
            ReplicaView replica,
            NodeClock clock,
            InetSocketAddress bind,
            String ownEndpoint,
            Consumer<InetAddress> resetConnections) {
        this.alarms = alarms;
        this.replica = replica;
        this.clock = clock;
        this.ownEndpoint = ownEndpoint;
        this.endpoint = ownEndpoint;
        this.listensOnAllAddresses = bind.getAddress().isAnyLocalAddress();
        this.holder = new AddressHolder(new LinuxAddresses(), alarms, resetConnections);
    }

    /**
     * Polls the group's address options, the master's lease and the load balancer until the
     * executor is closed. Runs the callback whenever the endpoint to publish changes. Thread-safe.
     */
    public void watch(SerialExecutor executor, BalancerWatch balancer, Runnable onChange) {
        pollAfter(POLL_NS, executor, balancer, onChange);
    }

    private void pollAfter(
            long delayNs, SerialExecutor executor, BalancerWatch balancer, Runnable onChange) {
        executor.schedule(
                delayNs,
                () -> {
                    boolean isIdle =
                            requested == null && FloatingAddress.of(replica.options()).isEmpty();
                    pollAfter(isIdle ? IDLE_POLL_NS : POLL_NS, executor, balancer, onChange);
                    String before = endpoint;
                    PublishedAddress balancedBefore = published;
                    balancer.poll(PublishedAddress.of(replica.options()), clock.monotonicNs());
                    published = balancer.current();
                    if (!refresh().equals(before) || !published.equals(balancedBefore)) {
                        onChange.run();
                    }
                });
    }

    /**
     * Starts acquiring or releasing the floating address if needed, and returns the {@code
     * host:port} to publish. The floating address is returned even while it is still being
     * acquired. Publishing the node's own address meanwhile would make clients cache it for 30 s.
     */
    public String refresh() {
        FloatingAddress configured =
                usable(
                        FloatingAddress.of(replica.options())
                                .filter(_ -> replica.isMaster())
                                .orElse(null));
        MasterClaim claim =
                configured == null ? MasterClaim.NONE : replica.claim(clock.monotonicNs());
        FloatingAddress desired = claim == MasterClaim.NONE ? null : configured;
        if ((desired != null || requested != null) && isUpdating.compareAndSet(false, true)) {
            requested = desired;
            Thread.startVirtualThread(() -> update(desired, claim));
        }
        endpoint =
                desired == null || holder.hasFailed()
                        ? ownEndpoint
                        : desired.host() + ownEndpoint.substring(ownEndpoint.lastIndexOf(':'));
        return endpoint;
    }

    /** Returns the result of the latest {@link #refresh}. Thread-safe. */
    public String current() {
        return endpoint;
    }

    /** Returns the load balancer to publish beside the endpoint, also for a slave. */
    public PublishedAddress published() {
        return published;
    }

    private @Nullable FloatingAddress usable(@Nullable FloatingAddress address) {
        if (listensOnAllAddresses) {
            return address;
        }
        if (address != null) {
            alarms.raise(AddressHolder.alarm(address, "bind.address is not 0.0.0.0"));
        } else if (isMisconfigured) {
            alarms.clear(AddressHolder.ALARM, "");
        }
        isMisconfigured = address != null;
        return null;
    }

    private void update(@Nullable FloatingAddress desired, MasterClaim claim) {
        try {
            holder.update(desired, claim == MasterClaim.CONFIRMED, clock.monotonicNs());
        } finally {
            isUpdating.set(false);
        }
    }

    /** Releases the floating address. Blocks for a few seconds at most. */
    @Override
    public void close() {
        holder.close();
    }
}
