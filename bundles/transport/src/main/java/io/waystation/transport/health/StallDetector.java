package io.waystation.transport.health;

import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.health.DiskActivity;
import io.waystation.spi.health.DiskUser;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the disk activity that has gone longest without progress. It counts samples rather than
 * time, so that a pause of the whole process is not mistaken for a stall. Not thread-safe.
 */
final class StallDetector {
    /**
     * A pending disk activity, and the number of consecutive samples in which it made no progress.
     */
    record Wait(String name, long completed, int samples) {
        static final Wait NONE = new Wait("", 0, 0);
    }

    private Map<String, Wait> waits = Map.of();
    private IdentityHashMap<SerialExecutor, Ping> pings = new IdentityHashMap<>();

    /**
     * Samples the disk activities of the given components, and returns the one that has gone
     * longest without progress.
     */
    Wait sample(List<DiskUser> users) {
        Map<String, Wait> next = new HashMap<>();
        Wait longest = Wait.NONE;
        for (DiskActivity activity : activities(users)) {
            if (activity.isWaiting()) {
                Wait before = waits.get(activity.name());
                int samples =
                        before != null && before.completed() == activity.completed()
                                ? before.samples() + 1
                                : 0;
                Wait wait = new Wait(activity.name(), activity.completed(), samples);
                next.put(activity.name(), wait);
                longest = samples > longest.samples() ? wait : longest;
            }
        }
        waits = next;
        return longest;
    }

    private List<DiskActivity> activities(List<DiskUser> users) {
        List<DiskActivity> activities = new ArrayList<>();
        IdentityHashMap<SerialExecutor, Ping> running = new IdentityHashMap<>();
        for (DiskUser user : users) {
            activities.addAll(user.activities());
            user.executors()
                    .forEach(
                            (name, executor) -> {
                                Ping ping = pings.getOrDefault(executor, new Ping());
                                running.put(executor, ping);
                                activities.add(ping.sample(name, executor));
                            });
        }
        pings = running;
        return activities;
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
