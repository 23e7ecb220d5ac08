package io.waystation.management.monitoring.alert;

import io.waystation.management.Change;

import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Reports the alarms that have ended. The occurrences of one alarm are reported together, at most
 * every five minutes, so that a flapping alarm cannot fill the audit log. Not thread-safe.
 */
public final class EndedAlarms {
    private static final long INTERVAL_MS = TimeUnit.MINUTES.toMillis(5);
    private static final int NAMED_MAX = 3;

    private final AlarmBoard board;
    private final Consumer<Change> report;
    private final Map<Alarm.Cause, Alarm> active = new HashMap<>();
    private final Map<String, Map<Alarm.Cause, Alarm>> ended = new HashMap<>();
    private final Map<String, Long> reportedAtMs = new HashMap<>();

    /**
     * Creates a reporter.
     *
     * @param report receives the alarm's name, when it began, and where it occurred
     */
    public EndedAlarms(AlarmBoard board, Consumer<Change> report) {
        this.board = board;
        this.report = report;
    }

    /** Compares the active alarms with those of the last call. */
    public void poll(long nowMs) {
        board.list().forEach(alarm -> active.putIfAbsent(alarm.cause(), alarm));
        Predicate<Alarm> mayHold = board.mayHold();
        for (Alarm alarm : active.values().stream().filter(mayHold.negate()).toList()) {
            active.remove(alarm.cause());
            ended.computeIfAbsent(alarm.name(), _ -> new HashMap<>())
                    .putIfAbsent(alarm.cause(), alarm);
        }
        reportedAtMs.values().removeIf(timeMs -> nowMs - timeMs >= INTERVAL_MS || timeMs > nowMs);
        for (String name : Set.copyOf(ended.keySet())) {
            if (reportedAtMs.putIfAbsent(name, nowMs) == null) {
                report.accept(describe(name, Objects.requireNonNull(ended.remove(name)).values()));
            }
        }
    }

    private static Change describe(String name, Collection<Alarm> occurrences) {
        List<String> places =
                occurrences.stream()
                        .map(alarm -> (alarm.of() + " " + alarm.item()).strip())
                        .distinct()
                        .sorted()
                        .toList();
        String named = String.join(", ", places.subList(0, Math.min(places.size(), NAMED_MAX)));
        long sinceMs = occurrences.stream().mapToLong(Alarm::sinceMs).min().orElseThrow();
        return new Change(
                name,
                Instant.ofEpochMilli(sinceMs).toString(),
                places.size() > NAMED_MAX ? named + " +" + (places.size() - NAMED_MAX) : named);
    }
}
