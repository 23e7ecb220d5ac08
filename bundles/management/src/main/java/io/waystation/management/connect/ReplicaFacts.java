package io.waystation.management.connect;

import io.waystation.management.connect.Replica.State;
import io.waystation.spi.Term;
import io.waystation.spi.alarm.ReplicaAlarm;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What a replica says of itself.
 *
 * @param address at which it was asked
 * @param facts of its broker's runtime
 */
public record ReplicaFacts(String address, Map<String, String> facts) {

    /** Of a replica that does not answer. */
    public static final ReplicaFacts NONE = new ReplicaFacts("", Map.of());

    private static final String PREFIX = "waystation.";

    public String node() {
        return text("node");
    }

    public String zone() {
        return text("zone");
    }

    String strategy() {
        return text("strategy");
    }

    int minInSync() {
        return (int) Math.max(0, number("minInSync"));
    }

    String master() {
        return text("master");
    }

    public State state() {
        String role = text("role").toUpperCase(Locale.ROOT);
        return Stream.of(State.values())
                .filter(state -> state.name().equals(role))
                .findFirst()
                .orElse(State.SILENT);
    }

    public Term term() {
        return new Term(Math.max(0, number("term")));
    }

    List<String> inSync() {
        return Stream.of(text("inSync").split(",", -1)).filter(name -> !name.isEmpty()).toList();
    }

    /** Whether the replica has found that its own log differs from the group's. */
    boolean isDiverged() {
        return alarms().stream()
                .anyMatch(
                        alarm ->
                                alarm.kind().equals("REPLICA_DIVERGED")
                                        && alarm.subject().equals(node()));
    }

    long committed() {
        return number("committed");
    }

    public long appended() {
        return number("appended");
    }

    /** How much log there is before its end, holes left out. */
    long logged() {
        return appended() - Math.max(0, number("holes"));
    }

    public ReplicaStatistics statistics() {
        return ReplicaStatistics.of(facts);
    }

    public List<ReplicaAlarm> alarms() {
        return ReplicaAlarm.listIn(facts);
    }

    private String text(String name) {
        return facts.getOrDefault(PREFIX + name, "");
    }

    /** -1: it does not say. */
    private long number(String name) {
        String value = text(name);
        return value.isEmpty() ? -1 : Long.parseLong(value);
    }
}
