package io.waystation.management.core.state;

import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.spi.alarm.ReplicaAlarm;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;

/**
 * Raises an alarm for each damaged file of the management service. The alarm stays active for an
 * hour after the damage was last detected. Thread-safe.
 */
public final class DamageAlarms implements NodeAlarmSource {
    private static final Logger LOG = LoggerFactory.getLogger(DamageAlarms.class);
    private static final long DURATION_NS = TimeUnit.HOURS.toNanos(1);

    private record Finding(ReplicaAlarm alarm, long foundNs) {}

    private final Map<Path, Finding> findings = new ConcurrentSkipListMap<>();

    /**
     * Raises the alarm for a damaged file, or extends its duration if it is already active. Logs
     * each finding that differs from the file's previous one.
     *
     * @param what describes the damage and what was lost; it is appended to the file's name to form
     *     a sentence
     */
    public void raise(Path file, String what) {
        String message = file + " " + what + ". Check the disk.";
        ReplicaAlarm alarm =
                new ReplicaAlarm("FILE_DAMAGED", String.valueOf(file.getFileName()), 0, message);
        Finding previous = findings.put(file, new Finding(alarm, System.nanoTime()));
        if (previous == null || !previous.alarm().equals(alarm)) {
            LOG.error("{}", message);
        }
    }

    boolean isRaised(Path file) {
        return findings.containsKey(file);
    }

    @Override
    public List<ReplicaAlarm> alarms() {
        return findings.values().stream()
                .filter(finding -> System.nanoTime() - finding.foundNs < DURATION_NS)
                .map(Finding::alarm)
                .toList();
    }
}
