package io.waystation.drill;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * What a drill has found.
 *
 * @param longestStopMs by kind of client: the longest time without a success
 * @param failed by kind of client: sends that ended without an acknowledgement
 */
public record DrillReport(
        DrillOptions options,
        Verdict verdict,
        List<Stop> stops,
        Map<String, Long> longestStopMs,
        Map<String, Long> failed) {

    private static final ObjectMapper JSON =
            new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);

    private static final int CASES_SHOWN_MAX = 10;
    private static final String TIMES = "%-12s %-18s %8s %10s %10s";

    public DrillReport {
        stops = List.copyOf(stops);
    }

    /** Whether all that the strategy promises was held, and sending went on after every fault. */
    public boolean isGood() {
        return verdict.isGood(notPromised()) && stops.stream().allMatch(stop -> stop.ms() >= 0);
    }

    /** Under async a master that dies takes along what no slave has yet. */
    private Set<Violation> notPromised() {
        return options.plan().strategy().equals("async")
                ? Set.of(Violation.LOST, Violation.ELSEWHERE, Violation.NEVER_RECEIVED)
                : Set.of();
    }

    private static long median(long[] sorted) {
        return sorted.length == 0 ? -1 : sorted[sorted.length / 2];
    }

    private static long max(long[] sorted) {
        return sorted.length == 0 ? -1 : sorted[sorted.length - 1];
    }

    /** For people. */
    public String text() {
        StringBuilder text = new StringBuilder();
        line(text, TIMES, "fault", "until a send of", "times", "median ms", "max ms");
        for (Fault fault : stops.stream().map(Stop::fault).distinct().sorted().toList()) {
            times(text, fault, "any", Stop::ms);
            failed.keySet()
                    .forEach(
                            kind ->
                                    times(
                                            text,
                                            fault,
                                            kind,
                                            stop -> stop.clientsMs().getOrDefault(kind, -1L)));
        }
        longestStopMs.forEach(
                (kind, ms) -> line(text, "longest outage of %s clients: %d ms", kind, ms));
        failed.forEach((kind, sends) -> line(text, "%s sends that failed: %d", kind, sends));
        line(
                text,
                "sent %d: acknowledged %d, refused %d, unknown %d; stored %d, duplicates %d;"
                        + " received %d",
                verdict.sent(),
                verdict.acknowledged(),
                verdict.failed(),
                verdict.unknown(),
                verdict.stored(),
                verdict.storedAgain(),
                verdict.received());
        verdict.violations()
                .forEach(
                        (violation, cases) -> {
                            line(text, "%d x %s", cases.size(), violation.text());
                            cases.stream()
                                    .limit(CASES_SHOWN_MAX)
                                    .forEach(found -> line(text, "    %s", found));
                        });
        line(text, "%s", isGood() ? "GOOD: all guarantees held" : "BAD");
        return text.toString();
    }

    private void times(StringBuilder text, Fault fault, String kind, ToLongFunction<Stop> toMs) {
        long[] ms =
                stops.stream()
                        .filter(stop -> stop.fault() == fault)
                        .mapToLong(toMs)
                        .filter(each -> each >= 0)
                        .sorted()
                        .toArray();
        line(text, TIMES, fault.word(), kind, ms.length, median(ms), max(ms));
    }

    private static void line(StringBuilder text, String format, Object... values) {
        text.append(String.format(Locale.ROOT, format, values)).append(System.lineSeparator());
    }

    /** For scripts. */
    public String json() {
        ObjectNode json = JSON.createObjectNode();
        json.put("good", isGood()).put("strategy", options.plan().strategy());
        json.put("nodes", options.plan().nodes()).put("groups", options.plan().groups());
        json.put("seed", options.seed()).put("ratePerSecond", options.ratePerSecond());
        json.put("sent", verdict.sent()).put("acknowledged", verdict.acknowledged());
        json.put("refused", verdict.failed()).put("unknown", verdict.unknown());
        json.put("stored", verdict.stored()).put("storedAgain", verdict.storedAgain());
        json.put("received", verdict.received());
        ObjectNode violations = json.putObject("violations");
        for (Violation violation : Violation.values()) {
            violations.put(violation.name().toLowerCase(Locale.ROOT), verdict.count(violation));
        }
        ObjectNode clients = json.putObject("longestStopMs");
        longestStopMs.forEach(clients::put);
        ObjectNode failures = json.putObject("failed");
        failed.forEach(failures::put);
        ArrayNode list = json.putArray("stops");
        for (Stop stop : stops) {
            ObjectNode entry = list.addObject().put("fault", stop.fault().word());
            entry.put("node", stop.node()).put("ms", stop.ms());
            ObjectNode byClient = entry.putObject("clientsMs");
            stop.clientsMs().forEach(byClient::put);
        }
        try {
            return JSON.writeValueAsString(json);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }
}
