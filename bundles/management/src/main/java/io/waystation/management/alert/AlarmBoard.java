package io.waystation.management.alert;

import io.waystation.management.alert.Alarm.Cause;
import io.waystation.management.connect.ReplicaFacts;
import io.waystation.spi.alarm.ReplicaAlarm;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The alarms that there are now. One look does not make an alarm: what is there again at the next
 * one does, so that a hand-over or a restart makes none. Alarms that replicas raise count at once.
 * Any thread.
 */
public final class AlarmBoard {

    private Map<Cause, Alarm> seen = Map.of();
    private Map<Cause, Alarm> raised = Map.of();
    private Map<Cause, Alarm> ofPlugins = Map.of();
    private Map<Cause, Alarm> ofNodes = Map.of();
    private long lookedMs;

    /**
     * @param found the value of each that is there at this look
     */
    public synchronized void look(long nowMs, Map<Cause, Long> found) {
        Map<Cause, Alarm> next = new HashMap<>();
        found.forEach(
                (cause, value) -> {
                    Alarm before = seen.get(cause);
                    long sinceMs = before == null ? nowMs : before.sinceMs();
                    next.put(cause, new Alarm(cause.kind(), cause.of(), value, sinceMs));
                });
        seen = next;
        lookedMs = nowMs;
    }

    /**
     * Replaces the alarms that replicas have raised.
     *
     * @param replicas the runtime information of all replicas, by broker group
     */
    public synchronized void collect(long nowMs, Map<String, List<ReplicaFacts>> replicas) {
        Map<Cause, Alarm> next = new HashMap<>();
        replicas.forEach(
                (group, ofGroup) -> {
                    for (ReplicaFacts replica : ofGroup) {
                        for (ReplicaAlarm each : replica.alarms()) {
                            Alarm alarm = Alarm.raisedBy(group + "@" + replica.node(), each, nowMs);
                            long sinceMs = raised.getOrDefault(alarm.cause(), alarm).sinceMs();
                            next.put(alarm.cause(), alarm.since(sinceMs));
                        }
                    }
                });
        raised = next;
    }

    /** Replaces the alarms that plugins have raised, which are given by node. */
    public synchronized void collectPlugins(long nowMs, Map<String, List<ReplicaAlarm>> byNode) {
        ofPlugins = updated(ofPlugins, nowMs, byNode);
    }

    /** Replaces the alarms that nodes have raised, which are given by node. */
    public synchronized void collectNodes(long nowMs, Map<String, List<ReplicaAlarm>> byNode) {
        ofNodes = updated(ofNodes, nowMs, byNode);
    }

    private static Map<Cause, Alarm> updated(
            Map<Cause, Alarm> before, long nowMs, Map<String, List<ReplicaAlarm>> byNode) {
        Map<Cause, Alarm> next = new HashMap<>();
        byNode.forEach(
                (node, alarms) -> {
                    for (ReplicaAlarm each : alarms) {
                        Alarm alarm = Alarm.raisedByNode(node, each, nowMs);
                        next.put(
                                alarm.cause(),
                                alarm.since(before.getOrDefault(alarm.cause(), alarm).sinceMs()));
                    }
                });
        return next;
    }

    /** The most urgent kinds first. */
    public synchronized List<Alarm> list() {
        Stream<Alarm> confirmed =
                seen.values().stream().filter(alarm -> alarm.sinceMs() < lookedMs);
        return Stream.concat(
                        confirmed,
                        Stream.of(raised, ofNodes, ofPlugins)
                                .flatMap(each -> each.values().stream()))
                .sorted(
                        Comparator.comparing(Alarm::kind)
                                .thenComparing(Alarm::of)
                                .thenComparing(Alarm::subject))
                .toList();
    }
}
