package io.waystation.broker.node;

import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.lifecycle.GroupStatus;
import io.waystation.broker.group.lifecycle.ReplicaView;
import io.waystation.spi.env.NodeClock;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Transfers a group's mastership to another replica before this one stops. Thread-safe, but must
 * not be called from an I/O thread.
 */
final class MastershipHandOver {
    private static final Logger LOG = LoggerFactory.getLogger(MastershipHandOver.class);

    /**
     * How long to wait for a mastership handover. It exceeds the master's own handover timeout,
     * after which the master resumes accepting writes.
     */
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(3);

    private final ReplicaView replica;
    private final GroupSetup setup;
    private final NodeClock clock;

    /** The resources for replication, or null if the group has only one replica. */
    private final @Nullable ReplicaResources home;

    /** The handover in progress, or null if there is none. */
    private volatile @Nullable Attempt attempt;

    /** The monotonic time before which no further handover is attempted. */
    private volatile long retryNs;

    /**
     * A mastership handover in progress.
     *
     * @param deadlineNs the monotonic time at which {@link #finish} stops waiting for another
     *     replica to become master
     */
    private record Attempt(CountDownLatch done, long deadlineNs) {}

    MastershipHandOver(
            ReplicaView replica,
            GroupSetup setup,
            NodeClock clock,
            @Nullable ReplicaResources home) {
        this.replica = replica;
        this.setup = setup;
        this.clock = clock;
        this.home = home;
        retryNs = clock.monotonicNs();
    }

    /**
     * Requests that another in-sync replica becomes master, if this one is the master. This replica
     * keeps serving until then, so sends are accepted by either the old or the new master.
     */
    void begin() {
        if (home == null
                || attempt != null
                || clock.monotonicNs() - retryNs < 0
                || replica.status().role() != GroupStatus.Role.MASTER
                || replica.status().inSync().size() < 2) {
            return;
        }
        attempt = new Attempt(new CountDownLatch(1), clock.monotonicNs() + TIMEOUT_NS);
        if (!home.handOver()) {
            attempt = null;
        }
    }

    /**
     * Starts a handover unless one is in progress, and waits for it for a few seconds at most. A
     * failed one is not repeated at once, because each step of a shutdown calls this method.
     */
    void finish() {
        begin();
        Attempt current = attempt;
        if (current == null) {
            return;
        }
        if (Broker.await(current.done, current.deadlineNs - clock.monotonicNs())) {
            LOG.info("Group {} was handed over", setup.group());
        } else {
            LOG.warn("Group {} was not handed over; an election follows", setup.group());
            retryNs = clock.monotonicNs() + TIMEOUT_NS;
        }
        attempt = null;
    }

    /** Completes the handover once this replica has become the slave of a known master. */
    void onSlave() {
        Attempt current = attempt;
        if (current != null && replica.status().master() != null) {
            current.done.countDown();
        }
    }
}
