package io.waystation.management.monitoring.alert;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What operators have decided about alarms. Immutable. It is the document of {@link HandlingStore}.
 */
record AlarmHandling(
        List<Silence> silences, List<Acknowledgement> acknowledgements, PlannedRestart restart) {
    static final AlarmHandling NONE = new AlarmHandling(List.of(), List.of(), PlannedRestart.NONE);

    boolean isSilenced(Alarm alarm) {
        return silences.stream().anyMatch(silence -> silence.covers(alarm));
    }

    AlarmHandling with(Silence silence) {
        return new AlarmHandling(
                Stream.concat(silences.stream(), Stream.of(silence)).toList(),
                acknowledgements,
                restart);
    }

    AlarmHandling withoutSilences(Predicate<Silence> ended) {
        return new AlarmHandling(
                silences.stream().filter(ended.negate()).toList(), acknowledgements, restart);
    }

    /** Adds an acknowledgement, which takes its occurrences over from earlier ones. */
    AlarmHandling with(Acknowledgement next) {
        return withAcknowledgements(
                Stream.concat(without(Set.copyOf(next.causes())), Stream.of(next)));
    }

    /** Withdraws the acknowledgement of some occurrences. */
    AlarmHandling withoutAcknowledgementOf(Set<Alarm.Cause> causes) {
        return withAcknowledgements(without(causes));
    }

    private Stream<Acknowledgement> without(Set<Alarm.Cause> causes) {
        return acknowledgements.stream().map(each -> each.without(causes));
    }

    /** Returns the latest acknowledgement of some occurrences, if each of them has one. */
    Optional<Acknowledgement> covering(List<Alarm.Cause> causes) {
        Set<Alarm.Cause> open = new HashSet<>(causes);
        Acknowledgement latest = null;
        for (Acknowledgement each : acknowledgements) {
            if (open.removeAll(Set.copyOf(each.causes()))) {
                latest = each;
            }
        }
        return Optional.ofNullable(latest).filter(_ -> open.isEmpty());
    }

    AlarmHandling withAcknowledgements(Stream<Acknowledgement> next) {
        return new AlarmHandling(
                silences, next.filter(each -> !each.causes().isEmpty()).toList(), restart);
    }

    AlarmHandling withRestart(String node, String user, long nowMs) {
        return new AlarmHandling(silences, acknowledgements, restart.with(node, user, nowMs));
    }
}
