package io.waystation.transport.health;

import io.waystation.internal.health.FsyncProgress;
import io.waystation.internal.health.WatchedReplica;
import io.waystation.spi.GroupName;
import io.waystation.transport.health.DiskSpeed.State;

import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides whether this node's disk is slow. It judges by the slowest log, because that is what
 * clients wait for, and by the probe only while no log is written. Not thread-safe.
 */
final class SlowDiskDetector {
    /** The period of the mean latency, and the shortest time after which a disk counts as slow. */
    private static final int WINDOW_TICKS = 12;

    /** How long a disk must be fast after it was slow for the first time. */
    private static final int RECOVERY_TICKS = 20;

    private final int slowAfterTicks;
    private final long[] latenciesMs = new long[WINDOW_TICKS];
    private final FsyncMeter probe = new FsyncMeter();
    private final BackOff recovery = new BackOff(RECOVERY_TICKS);
    private Map<GroupName, FsyncMeter> logs = Map.of();
    private State state = State.NORMAL;

    /** The number of consecutive ticks with a slow latency. */
    private long slowTicks;

    /** The number of ticks with a normal latency since the disk last counted as slow. */
    private long fastTicks;

    /** Creates a detector that tolerates slowness for longer if the stall timeout was raised. */
    SlowDiskDetector(int stallTimeoutTicks) {
        slowAfterTicks = Math.max(WINDOW_TICKS, stallTimeoutTicks * 3 / 5);
    }

    DiskSpeed sample(long tick, List<WatchedReplica> replicas, FsyncProgress probed) {
        probe.sample(probed);
        FsyncMeter meter = sampleSlowest(replicas).orElse(probe);
        latenciesMs[(int) (tick % WINDOW_TICKS)] = meter.latencyMs();
        if (meter.latencyMs() < DiskSpeed.SLOW_MS) {
            slowTicks = 0;
            state = ++fastTicks < recovery.delayTicks() ? State.RECOVERING : State.NORMAL;
        } else if (++slowTicks >= slowAfterTicks && meter.isFresh()) {
            if (state == State.NORMAL) {
                recovery.start(tick);
            }
            fastTicks = 0;
            state = State.SLOW;
        }
        return new DiskSpeed(state, Arrays.stream(latenciesMs).sum() / WINDOW_TICKS);
    }

    /** Returns whether the disk needs continuous probing, and a comparison with other disks. */
    boolean isSuspect() {
        return slowTicks > 0 || state != State.NORMAL;
    }

    private Optional<FsyncMeter> sampleSlowest(List<WatchedReplica> replicas) {
        Map<GroupName, FsyncMeter> next = new HashMap<>();
        for (WatchedReplica replica : replicas) {
            FsyncMeter meter = logs.getOrDefault(replica.group(), new FsyncMeter());
            meter.sample(replica.fsyncs());
            next.put(replica.group(), meter);
        }
        logs = next;
        return logs.values().stream()
                .filter(FsyncMeter::isRecent)
                .max(Comparator.comparingLong(FsyncMeter::latencyMs));
    }
}
