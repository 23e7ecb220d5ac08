package io.waystation.transport.alarm;

import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.alarm.ReplicaAlarms;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;

/**
 * Holds the transport's alarms, and logs each one when it is raised. Thread-safe and non-blocking.
 */
public final class TransportAlarms implements ReplicaAlarms {
    private static final Logger LOG = LoggerFactory.getLogger(TransportAlarms.class);

    /** The maximum number of active alarms. Further alarms are dropped until one clears. */
    private static final int ALARMS_MAX = 100;

    private final Map<String, Raised> raised = new ConcurrentSkipListMap<>();

    private record Raised(ReplicaAlarm alarm, long sinceNs, long durationMs) {
        boolean hasExpired() {
            return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sinceNs) >= durationMs;
        }
    }

    @Override
    public void raise(ReplicaAlarm alarm, long durationMs) {
        String key = key(alarm.kind(), alarm.subject());
        raised.values().removeIf(Raised::hasExpired);
        if ((raised.size() < ALARMS_MAX || raised.containsKey(key))
                && raised.put(key, new Raised(alarm, System.nanoTime(), durationMs)) == null) {
            LOG.warn("Alarm {}: {}", alarm.kind(), alarm.message());
        }
    }

    @Override
    public void clear(String kind, String subject) {
        if (raised.remove(key(kind, subject)) != null) {
            LOG.info("Alarm {} cleared for {}", kind, subject);
        }
    }

    /** Returns the current alarms, ordered by kind and subject. */
    public List<ReplicaAlarm> list() {
        return raised.values().stream()
                .filter(each -> !each.hasExpired())
                .map(Raised::alarm)
                .toList();
    }

    private static String key(String kind, String subject) {
        return kind + " " + subject;
    }
}
