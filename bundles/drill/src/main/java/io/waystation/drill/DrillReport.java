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
 * The result of a drill.
 *
 * @param longestOutageMs the longest time without a successful operation, by client type
 * @param failed the number of sends that ended without an acknowledgement, by client type
 */
public record DrillReport(
        DrillOptions options,
        Verdict verdict,
        List<Outage> outages,
        Map<String, Long> longestOutageMs,
        Map<String, Long> failed) {

    private static final ObjectMapper JSON =
            new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);

    private static final int CASES_SHOWN_MAX = 10;
    private static final String ROW_FORMAT = "%-12s %-18s %8s %10s %10s";

    public DrillReport {
        outages = List.copyOf(outages);
    }

    /**
     * Returns whether all guarantees of the replication strategy held and sending resumed after
     * every fault.
     */
    public boolean isGood() {
        return verdict.isGood(toleratedViolations())
                && outages.stream().allMatch(outage -> outage.ms() >= 0);
    }

    /**
     * Returns the violations that the replication strategy permits. Under {@code async}, a master
     * failure loses the messages that no slave has received. A synchronous link between two sites
     * permits no loss under any strategy.
     */
    private Set<Violation> toleratedViolations() {
        return options.plan().strategy().equals("async")
                        && options.plan().synchronousGroups().isEmpty()
                ? Set.of(Violation.LOST, Violation.ELSEWHERE, Violation.NEVER_RECEIVED)
                : Set.of();
    }

    private static long median(long[] sorted) {
        return sorted.length == 0 ? -1 : sorted[sorted.length / 2];
    }

    private static long max(long[] sorted) {
        return sorted.length == 0 ? -1 : sorted[sorted.length - 1];
    }

    /** Formats the report as human-readable text. */
    public String text() {
        StringBuilder text = new StringBuilder();
        line(text, ROW_FORMAT, "fault", "until a send of", "times", "median ms", "max ms");
        for (Fault fault : outages.stream().map(Outage::fault).distinct().sorted().toList()) {
            appendOutageRow(text, fault, "any", Outage::ms);
            failed.keySet()
                    .forEach(kind ->
                            appendOutageRow(
                                    text,
                                    fault,
                                    kind,
                                    outage -> outage.clientsMs().getOrDefault(kind, -1L)));
        }
        longestOutageMs.forEach(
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
                verdict.duplicates(),
                verdict.received());
        verdict.violations()
                .forEach((violation, cases) -> {
                    line(text, "%d x %s", cases.size(), violation.description());
                    cases.stream()
                            .limit(CASES_SHOWN_MAX)
                            .forEach(found -> line(text, "    %s", found));
                });
        line(text, "%s", isGood() ? "GOOD: all guarantees held" : "BAD");
        return text.toString();
    }

    private void appendOutageRow(
            StringBuilder text, Fault fault, String kind, ToLongFunction<Outage> toMs) {
        long[] ms =
                outages.stream()
                        .filter(outage -> outage.fault() == fault)
                        .mapToLong(toMs)
                        .filter(each -> each >= 0)
                        .sorted()
                        .toArray();
        line(text, ROW_FORMAT, fault.cliName(), kind, ms.length, median(ms), max(ms));
    }

    private static void line(StringBuilder text, String format, Object... values) {
        text.append(String.format(Locale.ROOT, format, values)).append(System.lineSeparator());
    }

    /** Formats the report as JSON. */
    public String json() {
        ObjectNode json = JSON.createObjectNode();
        json.put("good", isGood()).put("strategy", options.plan().strategy());
        json.put("nodes", options.plan().nodes()).put("groups", options.plan().groups());
        json.put("seed", options.seed()).put("ratePerSecond", options.ratePerSecond());
        json.put("sent", verdict.sent()).put("acknowledged", verdict.acknowledged());
        json.put("refused", verdict.failed()).put("unknown", verdict.unknown());
        json.put("stored", verdict.stored()).put("storedAgain", verdict.duplicates());
        json.put("received", verdict.received());
        ObjectNode violations = json.putObject("violations");
        for (Violation violation : Violation.values()) {
            violations.put(violation.name().toLowerCase(Locale.ROOT), verdict.count(violation));
        }
        ObjectNode clients = json.putObject("longestStopMs");
        longestOutageMs.forEach(clients::put);
        ObjectNode failures = json.putObject("failed");
        failed.forEach(failures::put);
        ArrayNode list = json.putArray("stops");
        for (Outage outage : outages) {
            ObjectNode entry = list.addObject().put("fault", outage.fault().cliName());
            entry.put("node", outage.node()).put("ms", outage.ms());
            ObjectNode byClient = entry.putObject("clientsMs");
            outage.clientsMs().forEach(byClient::put);
        }
        try {
            return JSON.writeValueAsString(json);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }
}
