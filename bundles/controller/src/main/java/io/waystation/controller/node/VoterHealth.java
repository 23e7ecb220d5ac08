package io.waystation.controller.node;

import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.spi.NodeId;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.env.NodeClock;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Logs problems of this node's voter and reports them as alarms. One thread may write while any
 * thread reads.
 */
final class VoterHealth implements NodeAlarmSource {
    private static final Logger LOG = LoggerFactory.getLogger(VoterHealth.class);
    private static final long EVENT_NS = TimeUnit.HOURS.toNanos(1);

    private final NodeClock clock;
    private volatile @Nullable ReplicaAlarm damage;
    private volatile @Nullable ReplicaAlarm disagreement;
    private volatile @Nullable Event event;

    private record Event(ReplicaAlarm alarm, long timeNs) {}

    VoterHealth(NodeClock clock) {
        this.clock = clock;
    }

    boolean isDamaged() {
        return damage != null;
    }

    void damaged(String cause) {
        if (damage == null) {
            String message =
                    "The controller voter is damaged and has stopped. It is rebuilt automatically"
                            + " when the other voters have a leader; if they cannot have one, run"
                            + " 'waystation cluster recover --voters-only'. Cause: ";
            LOG.error("{}{}", message, cause);
            damage = alarm("VOTER_DAMAGED", message + cause);
        }
    }

    void healthy() {
        damage = null;
    }

    /** Records the voters whose state differs from this one's; empty if there are none. */
    void differsFrom(Set<NodeId> voters) {
        String message =
                "The controller state of this voter differs from that of "
                        + voters
                        + ". A voter that differs from a majority is rebuilt automatically. Start"
                        + " all voters; if this alarm stays, run 'waystation cluster recover"
                        + " --voters-only' on the voter whose state is right";
        if (!voters.isEmpty() && disagreement == null) {
            LOG.error("{}", message);
        }
        disagreement = voters.isEmpty() ? null : alarm("VOTERS_DISAGREE", message);
    }

    void rebuilt(Path kept) {
        report(
                "VOTER_REBUILT",
                "The damaged controller voter is rebuilt from the others. Its old files are kept in"
                        + " "
                        + kept
                        + ". Check the disk");
    }

    void superseded(NodeId leader, Path kept) {
        report(
                "VOTER_SUPERSEDED",
                "This node has returned with data from before a 'waystation cluster recover', and"
                        + " now follows "
                        + leader
                        + ". Its old controller state is kept in "
                        + kept
                        + ". Messages that only it has move to the quarantine: see 'waystation"
                        + " quarantine list'");
    }

    private void report(String kind, String message) {
        LOG.warn("{}", message);
        event = new Event(alarm(kind, message), clock.monotonicNs());
        damage = null;
        disagreement = null;
    }

    private static ReplicaAlarm alarm(String kind, String message) {
        return new ReplicaAlarm(kind, "", 0, message);
    }

    @Override
    public List<ReplicaAlarm> alarms() {
        List<ReplicaAlarm> alarms = new ArrayList<>();
        Stream.of(damage, disagreement).filter(Objects::nonNull).forEach(alarms::add);
        Event last = event;
        if (last != null && clock.monotonicNs() - last.timeNs < EVENT_NS) {
            alarms.add(last.alarm);
        }
        return alarms;
    }
}
