package io.waystation.drill;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Judges a history. Knows nothing but it: no clock, no cluster, no thread. */
final class HistoryChecker {

    private final Collection<Send> sends;
    private final List<Seen> received;
    private final List<Seen> stored;
    private final Set<String> ordered;
    private final Map<Label, List<Place>> places;
    private final Map<Violation, List<String>> violations = new EnumMap<>(Violation.class);

    private HistoryChecker(
            Collection<Send> sends, List<Seen> received, List<Seen> stored, Set<String> ordered) {
        this.sends = sends;
        this.received = received;
        this.stored = stored;
        this.ordered = ordered;
        places =
                stored.stream()
                        .collect(
                                Collectors.groupingBy(
                                        Seen::label,
                                        Collectors.mapping(Seen::place, Collectors.toList())));
    }

    /**
     * Compares what was sent with what was read.
     *
     * @param received by the consumer group, while the faults happened
     * @param stored all that is there at last
     * @param ordered producers that sent each message after the answer to the last
     */
    static Verdict check(
            Collection<Send> sends, List<Seen> received, List<Seen> stored, Set<String> ordered) {
        return check(sends, received, stored, ordered, Set.of());
    }

    /**
     * Also accepts messages that a site failover has quarantined, though no consumer received them.
     */
    static Verdict check(
            Collection<Send> sends,
            List<Seen> received,
            List<Seen> stored,
            Set<String> ordered,
            Set<Seen> quarantined) {
        Set<Seen> dropped = absentFrom(stored, quarantined);
        HistoryChecker checker =
                new HistoryChecker(
                        sends,
                        received,
                        Stream.concat(dropped.stream(), stored.stream()).toList(),
                        ordered);
        checker.checkAcknowledged();
        checker.checkOrder();
        checker.checkReceived(dropped);
        return checker.verdict(checker.checkCopies());
    }

    /** Omits the messages that the group still has, as a retained store holds those too. */
    static Set<Seen> absentFrom(List<Seen> stored, Set<Seen> quarantined) {
        Map<Place, Label> byPlace = new HashMap<>();
        stored.forEach(seen -> byPlace.put(seen.place(), seen.label()));
        return quarantined.stream()
                .filter(seen -> !seen.label().equals(byPlace.get(seen.place())))
                .collect(Collectors.toSet());
    }

    private void checkAcknowledged() {
        for (Send send : sends) {
            Place said = send.place();
            if (send.isAcknowledged() && said != null) {
                List<Place> found = places.getOrDefault(send.label(), List.of());
                if (found.isEmpty()) {
                    found(Violation.LOST, send.label() + ", at " + said);
                } else if (!found.contains(said)) {
                    found(Violation.ELSEWHERE, send.label() + ", at " + said + ", is " + found);
                }
            }
        }
    }

    /** Counts what is there again because it was sent again. */
    private long checkCopies() {
        Map<Label, Send> byLabel = new HashMap<>();
        sends.forEach(send -> byLabel.put(send.label(), send));
        long again = 0;
        for (Map.Entry<Label, List<Place>> entry : places.entrySet()) {
            Send send = byLabel.get(entry.getKey());
            if (send == null) {
                found(Violation.NEVER_SENT, entry.getKey() + ", at " + entry.getValue());
            } else if (send.resent() || send.outcome() == Send.Outcome.UNKNOWN) {
                again += entry.getValue().size() - 1;
            } else if (entry.getValue().size() > 1) {
                found(Violation.STORED_TWICE, entry.getKey() + ", at " + entry.getValue());
            }
        }
        return again;
    }

    private void checkOrder() {
        Map<String, List<Send>> lanes =
                sends.stream()
                        .filter(Send::isAcknowledged)
                        .filter(send -> ordered.contains(send.label().producer()))
                        .collect(Collectors.groupingBy(HistoryChecker::lane));
        for (List<Send> lane : lanes.values()) {
            lane.sort(Comparator.comparingLong(send -> send.label().sequence()));
            for (int i = 1; i < lane.size(); i++) {
                Send before = lane.get(i - 1);
                if (offset(lane.get(i)) <= offset(before)) {
                    found(Violation.OUT_OF_ORDER, lane.get(i).place() + " after " + before.place());
                }
            }
        }
    }

    private static String lane(Send send) {
        Place place = send.place();
        return place == null
                ? ""
                : send.label().producer() + " " + place.group() + " " + place.queue();
    }

    private static long offset(Send send) {
        Place place = send.place();
        return place == null ? -1 : place.offset();
    }

    private void checkReceived(Set<Seen> quarantined) {
        Map<Place, Label> byPlace = new HashMap<>();
        stored.forEach(seen -> byPlace.put(seen.place(), seen.label()));
        Set<Label> labels =
                Stream.concat(received.stream(), quarantined.stream())
                        .map(Seen::label)
                        .collect(Collectors.toSet());
        for (Seen seen : received) {
            Label now = byPlace.get(seen.place());
            if (!seen.label().equals(now)) {
                found(
                        Violation.READ_DIFFERENTLY,
                        seen.label() + ", at " + seen.place() + ", where now is " + now);
            }
        }
        for (Send send : sends) {
            if (send.isAcknowledged() && !labels.contains(send.label())) {
                found(Violation.NEVER_RECEIVED, send.label() + ", at " + send.place());
            }
        }
    }

    private void found(Violation violation, String what) {
        violations.computeIfAbsent(violation, none -> new ArrayList<>()).add(what);
    }

    private Verdict verdict(long storedAgain) {
        Map<Send.Outcome, Long> counts =
                sends.stream().collect(Collectors.groupingBy(Send::outcome, Collectors.counting()));
        return new Verdict(
                sends.size(),
                counts.getOrDefault(Send.Outcome.ACKNOWLEDGED, 0L),
                counts.getOrDefault(Send.Outcome.FAILED, 0L),
                counts.getOrDefault(Send.Outcome.UNKNOWN, 0L),
                stored.size(),
                received.size(),
                storedAgain,
                violations);
    }
}
