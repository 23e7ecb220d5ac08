package io.waystation.transport.health;

import io.waystation.internal.health.DiskActivity;
import io.waystation.internal.health.DiskUser;
import io.waystation.spi.env.SerialExecutor;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the disk activity and the executor that have gone longest without progress. It counts
 * samples rather than time, so that a pause of the whole process is not mistaken for a stall. Not
 * thread-safe.
 */
final class StallDetector {
    /**
     * A pending activity, and the number of consecutive samples in which it made no progress.
     *
     * @param executor the executor that does not reach its next task; null for a disk operation
     */
    record Wait(String name, long completed, int samples, @Nullable SerialExecutor executor) {
        static final Wait NONE = new Wait("", 0, 0, null);

        /** Returns whether both are samples of one wait. */
        boolean isSameAs(Wait other) {
            return name.equals(other.name) && completed == other.completed;
        }

        Wait longer(Wait other) {
            return other.samples > samples ? other : this;
        }
    }

    /** The disk operation and the executor that have gone longest without progress. */
    record Waits(Wait disk, Wait thread) {}

    private Map<String, Wait> waits = Map.of();
    private IdentityHashMap<SerialExecutor, Ping> pings = new IdentityHashMap<>();

    /** Samples the disk activities and the executors of the given components. */
    Waits sample(List<DiskUser> users) {
        Map<String, Wait> next = new HashMap<>();
        IdentityHashMap<SerialExecutor, Ping> running = new IdentityHashMap<>();
        Wait disk = Wait.NONE;
        Wait thread = Wait.NONE;
        for (DiskUser user : users) {
            for (DiskActivity activity : user.activities()) {
                disk = disk.longer(sample(activity, null, next));
            }
            for (Map.Entry<String, SerialExecutor> each : user.executors().entrySet()) {
                SerialExecutor executor = each.getValue();
                Ping ping = pings.getOrDefault(executor, new Ping());
                running.put(executor, ping);
                thread =
                        thread.longer(sample(ping.sample(each.getKey(), executor), executor, next));
            }
        }
        waits = next;
        pings = running;
        return new Waits(disk, thread);
    }

    private Wait sample(
            DiskActivity activity, @Nullable SerialExecutor executor, Map<String, Wait> next) {
        if (!activity.isWaiting()) {
            return Wait.NONE;
        }
        Wait before = waits.get(activity.name());
        int samples =
                before != null && before.completed() == activity.completed()
                        ? before.samples() + 1
                        : 0;
        Wait wait = new Wait(activity.name(), activity.completed(), samples, executor);
        next.put(activity.name(), wait);
        return wait;
    }

    /**
     * Detects a blocked executor by keeping one no-op task in its queue and checking whether the
     * task has run.
     */
    private static final class Ping {
        private volatile boolean isQueued;
        private long completed;

        DiskActivity sample(String name, SerialExecutor executor) {
            if (isQueued) {
                return new DiskActivity(name, true, completed);
            }
            isQueued = true;
            if (executor.execute(() -> isQueued = false)) {
                completed++;
                return new DiskActivity(name, true, completed);
            }
            isQueued = false;
            return new DiskActivity(name, false, completed);
        }
    }
}
