package io.waystation.broker.floating;

import io.waystation.internal.route.FloatingAddress;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.alarm.ReplicaAlarms;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Acquires, renews and releases the floating IP address of one broker group on this machine.
 * Thread-safe; calls block.
 */
final class AddressHolder {
    static final String ALARM = "FLOATING_ADDRESS";

    private static final Logger LOG = LoggerFactory.getLogger(AddressHolder.class);
    private static final long RENEWAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final HostAddresses host;
    private final ReplicaAlarms alarms;
    private final Consumer<InetAddress> resetConnections;
    private @Nullable FloatingAddress current;
    private boolean isAdded;
    private boolean isAnnounced;
    private boolean isClosed;
    private long renewedNs;
    private volatile boolean hasFailed;

    AddressHolder(
            HostAddresses host, ReplicaAlarms alarms, Consumer<InetAddress> resetConnections) {
        this.resetConnections = resetConnections;
        this.host = host;
        this.alarms = alarms;
    }

    static ReplicaAlarm alarm(FloatingAddress address, String cause) {
        return new ReplicaAlarm(
                ALARM,
                "",
                0,
                "Cannot use the floating address %s: %s. Clients are given the node's own address."
                        .formatted(address.host(), cause));
    }

    /**
     * Returns whether the last attempt to acquire or renew the floating address failed. Does not
     * block.
     */
    boolean hasFailed() {
        return hasFailed;
    }

    /**
     * Acquires, renews or releases the floating address, so that this machine holds the desired
     * address.
     *
     * @param desired the address to hold, or null to hold none
     * @param mayAnnounce whether the address may be announced by gratuitous ARP; false if a newer
     *     master may exist, because its traffic must not be diverted to this machine
     */
    synchronized void update(@Nullable FloatingAddress desired, boolean mayAnnounce, long nowNs) {
        boolean hasChanged = !Objects.equals(desired, current);
        if (hasChanged) {
            release();
        }
        boolean isDue =
                hasChanged || (mayAnnounce && !isAnnounced) || nowNs - renewedNs >= RENEWAL_NS;
        if (desired == null || isClosed || !isDue) {
            return;
        }
        current = desired;
        renewedNs = nowNs;
        isAnnounced = mayAnnounce;
        try {
            host.hold(desired);
            if (!isAdded) {
                LOG.info("Acquired the floating address {}", desired.host());
            }
            isAdded = true;
            if (mayAnnounce) {
                host.announce(desired);
            }
            clearFailure();
        } catch (IOException e) {
            hasFailed = true;
            alarms.raise(alarm(desired, String.valueOf(e.getMessage())));
        }
    }

    synchronized void close() {
        isClosed = true;
        release();
    }

    private void release() {
        if (current != null && isAdded) {
            // Reset the client connections first: once the address is removed, a TCP reset can no
            // longer reach those clients.
            resetConnections.accept(InetAddress.ofLiteral(current.host()));
            try {
                host.release(current);
                LOG.info("Released the floating address {}", current.host());
            } catch (IOException e) {
                LOG.info(
                        "The floating address {} is left to expire: {}",
                        current.host(),
                        e.getMessage());
            }
        }
        current = null;
        isAdded = false;
        clearFailure();
    }

    private void clearFailure() {
        hasFailed = false;
        alarms.clear(ALARM, "");
    }
}
