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
 * Holds the active alarms. A condition that the console detects becomes an alarm only if two
 * consecutive checks find it, so that a master handover or a restart raises none. Alarms that
 * replicas raise are active immediately. Thread-safe.
 */
public final class AlarmBoard {

    /** The age at which a check no longer shows that all is well. Checks are ten seconds apart. */
    private static final long CHECK_AGE_MS_MAX = 45_000;

    private Map<Cause, Alarm> detected = Map.of();
    private Map<Cause, Alarm> replicaAlarms = Map.of();
    private Map<Cause, Alarm> pluginAlarms = Map.of();
    private Map<Cause, Alarm> nodeAlarms = Map.of();
    private long lastCheckMs;

    /**
     * Records the result of a periodic check.
     *
     * @param found the measured value of each condition that the check found
     */
    public synchronized void update(long nowMs, Map<Cause, Long> found) {
        Map<Cause, Alarm> next = new HashMap<>();
        found.forEach(
                (cause, value) -> {
                    Alarm before = detected.get(cause);
                    long sinceMs = before == null ? nowMs : before.sinceMs();
                    next.put(cause, new Alarm(cause.kind(), cause.of(), value, sinceMs));
                });
        detected = next;
        lastCheckMs = nowMs;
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
                            long sinceMs =
                                    replicaAlarms.getOrDefault(alarm.cause(), alarm).sinceMs();
                            next.put(alarm.cause(), alarm.since(sinceMs));
                        }
                    }
                });
        replicaAlarms = next;
    }

    /** Replaces the stored plugin alarms with the given ones, which are keyed by node. */
    public synchronized void collectPlugins(long nowMs, Map<String, List<ReplicaAlarm>> byNode) {
        pluginAlarms = updated(pluginAlarms, nowMs, byNode);
    }

    /** Replaces the stored node alarms with the given ones, which are keyed by node. */
    public synchronized void collectNodes(long nowMs, Map<String, List<ReplicaAlarm>> byNode) {
        nodeAlarms = updated(nodeAlarms, nowMs, byNode);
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

    /**
     * Returns whether a recent check has found no condition, not even one that is not confirmed
     * yet.
     */
    public synchronized boolean isClear(long nowMs) {
        return nowMs - lastCheckMs <= CHECK_AGE_MS_MAX && detected.isEmpty() && list().isEmpty();
    }

    /** Returns the broker groups that had no master at the last check, sorted by name. */
    synchronized List<String> groupsWithoutMaster() {
        return detected.keySet().stream()
                .filter(cause -> cause.kind() == Alarm.Kind.NO_MASTER)
                .map(Cause::of)
                .sorted()
                .toList();
    }

    /** Returns the conditions that the last check found, including those not confirmed yet. */
    synchronized List<Alarm> conditions() {
        return Stream.concat(detected.values().stream(), nodeAlarms.values().stream()).toList();
    }

    /** Returns the active alarms, most urgent kind first. */
    public synchronized List<Alarm> list() {
        Stream<Alarm> confirmed =
                detected.values().stream().filter(alarm -> alarm.sinceMs() < lastCheckMs);
        return Stream.concat(
                        confirmed,
                        Stream.of(replicaAlarms, nodeAlarms, pluginAlarms)
                                .flatMap(each -> each.values().stream()))
                .sorted(
                        Comparator.comparing(Alarm::kind)
                                .thenComparing(Alarm::of)
                                .thenComparing(Alarm::subject))
                .toList();
    }
}
