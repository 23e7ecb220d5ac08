package io.waystation.broker.node;

import io.waystation.broker.group.GroupEngine;
import io.waystation.broker.group.GroupStatus;
import io.waystation.spi.env.NodeClock;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Gives a group's mastership to another replica before this one stops. Any thread but I/O. */
final class MastershipHandOver {
    private static final Logger LOG = LoggerFactory.getLogger(MastershipHandOver.class);

    /** More than a replica takes until it goes on as master when nobody takes over. */
    private static final long LIMIT_NS = TimeUnit.SECONDS.toNanos(3);

    private final GroupEngine engine;
    private final NodeClock clock;

    /** Null when the group has one replica. */
    private final @Nullable ReplicaHome home;

    /** Null while none is under way. */
    private volatile @Nullable Asked asked;

    /**
     * @param untilNs monotonic; then nobody waits for it any more
     */
    private record Asked(CountDownLatch done, long untilNs) {}

    MastershipHandOver(GroupEngine engine, NodeClock clock, @Nullable ReplicaHome home) {
        this.engine = engine;
        this.clock = clock;
        this.home = home;
    }

    /**
     * As master, asks that another replica in sync becomes it. Until then this one serves: what
     * clients send is taken here or there.
     */
    void begin() {
        if (home == null
                || asked != null
                || engine.status().role() != GroupStatus.Role.MASTER
                || engine.status().inSync().size() < 2) {
            return;
        }
        asked = new Asked(new CountDownLatch(1), clock.monotonicNs() + LIMIT_NS);
        if (!home.handOver()) {
            asked = null;
        }
    }

    /** Begins unless it has, and waits until it is over; for some seconds at most. */
    void finish() {
        begin();
        Asked begun = asked;
        if (begun == null) {
            return;
        }
        if (Broker.await(begun.done, begun.untilNs - clock.monotonicNs())) {
            LOG.info("Group {} was handed over", engine.setup().group());
        } else {
            LOG.warn("Group {} was not handed over; an election follows", engine.setup().group());
        }
        asked = null;
    }

    /** This replica follows another. */
    void follows() {
        Asked begun = asked;
        if (begun != null && engine.status().master() != null) {
            begun.done.countDown();
        }
    }
}
