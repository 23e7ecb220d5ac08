package io.waystation.management.backup;

import io.waystation.controller.KeyValues;
import io.waystation.management.alert.Alarm.Cause;
import io.waystation.management.alert.Alarm.Kind;
import io.waystation.management.alert.Setting;
import io.waystation.management.connect.BrokerGroup;
import io.waystation.management.state.KeyValueCache;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * When each broker group was last backed up, at whichever node; all consoles of the cluster know
 * it. Stateless.
 */
public final class LastBackups {

    private static final String KEY = "backup.";

    private LastBackups() {}

    /**
     * @param doneMs when the last good one ended, 0: there was none
     * @param failedMs when the last one ended that failed, 0: there was none
     */
    private record Last(long doneMs, long failedMs) {
        static Last of(KeyValues shared, String group) {
            String[] parts = shared.values().getOrDefault(KEY + group, "0 0").split(" ", -1);
            return new Last(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
        }

        String text() {
            return doneMs + " " + failedMs;
        }
    }

    static void ended(KeyValueCache shared, String group, boolean isGood, long nowMs) {
        shared.changeAtLeastHere(
                seen -> {
                    Last last = Last.of(seen, group);
                    Last next =
                            isGood
                                    ? new Last(nowMs, last.failedMs())
                                    : new Last(last.doneMs(), nowMs);
                    return Map.of(KEY + group, next.text());
                });
    }

    /**
     * @return the groups whose last backup failed, and those whose last good one is too old, with
     *     its age in hours; 0: there was none
     */
    public static Map<Cause, Long> find(KeyValues shared, List<BrokerGroup> groups, long nowMs) {
        long hoursMax = Setting.BACKUP_HOURS.numberIn(shared);
        Map<Cause, Long> found = new HashMap<>();
        for (String group : groups.stream().map(BrokerGroup::name).toList()) {
            Last last = Last.of(shared, group);
            if (last.failedMs() > last.doneMs()) {
                found.put(new Cause(Kind.BACKUP_FAILED, group), 0L);
            }
            long hours = TimeUnit.MILLISECONDS.toHours(nowMs - last.doneMs());
            if (hoursMax > 0 && hours >= hoursMax) {
                found.put(new Cause(Kind.BACKUP_OLD, group), last.doneMs() == 0 ? 0 : hours);
            }
        }
        return found;
    }
}
