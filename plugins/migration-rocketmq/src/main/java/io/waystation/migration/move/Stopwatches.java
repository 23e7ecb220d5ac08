package io.waystation.migration.move;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Measures for how long each of several values has been unchanged, on this node's monotonic clock.
 * Not thread-safe.
 */
final class Stopwatches {
    private record Reading(Object value, long sinceNs) {}

    private final LongSupplier clockNs;
    private final Map<String, Reading> readings = new HashMap<>();

    Stopwatches(LongSupplier clockNs) {
        this.clockNs = clockNs;
    }

    /**
     * Records a value, and returns whether it is known to have lasted that long.
     *
     * @param readNs a time before the value was read. It may have changed since
     */
    boolean hasLasted(String key, Object value, long readNs, Duration time) {
        Reading first =
                readings.merge(
                        key,
                        new Reading(value, clockNs.getAsLong()),
                        (known, now) -> known.value.equals(value) ? known : now);
        return time.isZero() || readNs - first.sinceNs >= time.toNanos();
    }

    void retain(Collection<String> keys) {
        readings.keySet().retainAll(keys);
    }
}
