package io.waystation.broker.floating;

import io.waystation.broker.group.GroupEngine;
import io.waystation.broker.group.MasterClaim;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.route.FloatingAddress;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * The address that a master publishes: the group's floating address if it has one that works, and
 * otherwise the node's own. The address only attracts clients; terms and leases fence a stale
 * holder like any deposed master. Runs on the group's executor, except for {@link #close}.
 */
public final class FloatingEndpoint implements AutoCloseable {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final GroupEngine engine;
    private final NodeClock clock;
    private final String ownEndpoint;
    private final boolean listensOnAllAddresses;
    private final AddressHolder holder;
    private final AtomicBoolean isUpdating = new AtomicBoolean();
    private @Nullable FloatingAddress requested;
    private boolean isMisconfigured;
    private String endpoint;

    /**
     * @param ownEndpoint the node's advertised {@code host:port}
     * @param resetConnections resets the client connections to a local address; may block
     */
    public FloatingEndpoint(
            GroupEngine engine,
            NodeClock clock,
            InetSocketAddress bind,
            String ownEndpoint,
            Consumer<InetAddress> resetConnections) {
        this.engine = engine;
        this.clock = clock;
        this.ownEndpoint = ownEndpoint;
        this.endpoint = ownEndpoint;
        this.listensOnAllAddresses = bind.getAddress().isAnyLocalAddress();
        this.holder = new AddressHolder(new LinuxAddresses(), engine.alarms(), resetConnections);
    }

    /** Follows the group's options and lease until the executor is closed. Thread-safe. */
    public void watch(SerialExecutor executor, Runnable whenChanged) {
        executor.schedule(
                POLL_NS,
                () -> {
                    watch(executor, whenChanged);
                    String before = endpoint;
                    if (!refresh().equals(before)) {
                        whenChanged.run();
                    }
                });
    }

    /**
     * Starts any due change of the machine's addresses, and returns the {@code host:port} to
     * publish. It assumes success, because a client that saw the node's own address would keep it
     * for 30 s.
     */
    public String refresh() {
        FloatingAddress configured =
                usable(
                        FloatingAddress.of(engine.control().options())
                                .filter(_ -> engine.isMaster())
                                .orElse(null));
        MasterClaim claim =
                configured == null ? MasterClaim.NONE : engine.control().claim(clock.monotonicNs());
        FloatingAddress wanted = claim == MasterClaim.NONE ? null : configured;
        if ((wanted != null || requested != null) && isUpdating.compareAndSet(false, true)) {
            requested = wanted;
            Thread.startVirtualThread(() -> update(wanted, claim));
        }
        endpoint =
                wanted == null || holder.hasFailed()
                        ? ownEndpoint
                        : wanted.host() + ownEndpoint.substring(ownEndpoint.lastIndexOf(':'));
        return endpoint;
    }

    private @Nullable FloatingAddress usable(@Nullable FloatingAddress address) {
        if (listensOnAllAddresses) {
            return address;
        }
        if (address != null) {
            engine.alarms().raise(AddressHolder.alarm(address, "bind.address is not 0.0.0.0"));
        } else if (isMisconfigured) {
            engine.alarms().clear(AddressHolder.ALARM, "");
        }
        isMisconfigured = address != null;
        return null;
    }

    private void update(@Nullable FloatingAddress wanted, MasterClaim claim) {
        try {
            holder.update(wanted, claim == MasterClaim.CONFIRMED, clock.monotonicNs());
        } finally {
            isUpdating.set(false);
        }
    }

    /** Releases the address. Blocks for a few seconds at most. */
    @Override
    public void close() {
        holder.close();
    }
}
