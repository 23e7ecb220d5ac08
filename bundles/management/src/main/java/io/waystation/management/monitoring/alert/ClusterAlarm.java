package io.waystation.management.monitoring.alert;

import io.waystation.management.Resource;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * An active alarm, once for the cluster. Immutable.
 *
 * @param severity that of the most urgent occurrence
 * @param title the title in English
 * @param remedy what to do, in English
 * @param places where the alarm occurs
 * @param acknowledgement the latest one; null unless all occurrences are acknowledged
 * @param occurrences most urgent first; silenced ones are included only if all are silenced
 */
public record ClusterAlarm(
        String name,
        AlarmType.Severity severity,
        State state,
        String title,
        String remedy,
        List<String> places,
        long sinceMs,
        @Nullable Acknowledgement acknowledgement,
        List<Alarm> occurrences) {
    /** What operators have done about an alarm. */
    public enum State {
        NEW,
        ACKNOWLEDGED,
        SILENCED
    }

    /** Groups occurrences by name. The result is sorted by state, and then by urgency. */
    static List<ClusterAlarm> summarize(List<Alarm> alarms, AlarmHandling handling) {
        return alarms.stream()
                .collect(
                        Collectors.groupingBy(Alarm::name, LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(occurrences -> of(occurrences, handling))
                .sorted(
                        Comparator.comparing(ClusterAlarm::state)
                                .thenComparing(ClusterAlarm::severity))
                .toList();
    }

    private static ClusterAlarm of(List<Alarm> all, AlarmHandling handling) {
        List<Alarm> audible = all.stream().filter(alarm -> !handling.isSilenced(alarm)).toList();
        List<Alarm> shown = audible.isEmpty() ? all : audible;
        List<Alarm.Cause> causes = shown.stream().map(Alarm::cause).toList();
        Acknowledgement acknowledgement = handling.covering(causes).orElse(null);
        State unlessSilenced = acknowledgement == null ? State.NEW : State.ACKNOWLEDGED;
        Alarm first = shown.getFirst();
        return new ClusterAlarm(
                first.name(),
                first.severity(),
                audible.isEmpty() ? State.SILENCED : unlessSilenced,
                first.type().en().title(),
                first.type().en().remedy(),
                shown.stream().map(Alarm::of).filter(of -> !of.isEmpty()).distinct().toList(),
                shown.stream().mapToLong(Alarm::sinceMs).min().orElseThrow(),
                acknowledgement,
                shown);
    }

    /** Removes the names that a user may not see, also from the acknowledgement. */
    ClusterAlarm restrictedTo(Predicate<Resource> isPermitted) {
        if (isPermitted.test(Resource.CLUSTER)) {
            return this;
        }
        List<Alarm> own =
                occurrences.stream().map(alarm -> alarm.restrictedTo(isPermitted)).toList();
        Acknowledgement taken =
                acknowledgement == null
                        ? null
                        : new Acknowledgement(
                                name,
                                own.stream().map(Alarm::cause).toList(),
                                acknowledgement.timeMs(),
                                acknowledgement.user(),
                                acknowledgement.comment());
        return new ClusterAlarm(name, severity, state, title, remedy, places, sinceMs, taken, own);
    }
}
