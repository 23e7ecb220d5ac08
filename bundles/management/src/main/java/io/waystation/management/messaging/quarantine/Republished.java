package io.waystation.management.messaging.quarantine;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The outcome of republishing messages from a quarantine entry, such as a truncated log tail.
 *
 * @param next the index of the first message that was not processed; -1 if there are no more
 */
public record Republished(long next, List<Count> counts) {

    /**
     * The actual or previewed outcome for one message. {@link #toString} returns its display text.
     */
    public enum Result {
        STORED("stored"),
        STORED_ALREADY("stored already"),
        TO_BE_STORED("to be stored"),
        OF_THE_SYSTEM("left out: topic of the system"),
        DELAYED("left out: delayed"),
        OF_A_TRANSACTION("left out: of a transaction"),
        DELIVERED("left out: was delayed, or of a transaction"),
        DELETED("left out: purged, or deleted by retention"),
        PURGED("stays purged"),
        WITHOUT_TOPIC("left out: its topic does not exist"),
        TEMPORARY("left out: temporary destination"),
        INCOMPLETE("left out: retention had deleted its beginning"),
        UNCOMMITTED("left out: its transaction was not committed"),
        NOT_DUE("left out: not due yet; repeat the command later"),
        JMS("left out: republish with --jms"),
        PREPARED("stored as half message"),
        TO_BE_PREPARED("to be stored as half message");

        private final String text;

        Result(String text) {
            this.text = text;
        }

        @Override
        public String toString() {
            return text;
        }
    }

    /** The number of messages of one topic that had the same outcome. */
    public record Count(String topic, Result result, long messages) {}

    /** Returns the sum of this result and that of the following page. */
    Republished and(Republished later) {
        Map<Count, Long> sums = new LinkedHashMap<>();
        Stream.concat(counts.stream(), later.counts.stream())
                .forEach(count ->
                        sums.merge(
                                new Count(count.topic(), count.result(), 0),
                                count.messages(),
                                Long::sum));
        List<Count> all = new ArrayList<>();
        sums.forEach((kind, sum) -> all.add(new Count(kind.topic(), kind.result(), sum)));
        return new Republished(later.next, all);
    }
}
