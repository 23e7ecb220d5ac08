package io.waystation.management.monitoring.alert;

import io.waystation.management.core.connect.ReplicaFacts;
import io.waystation.management.monitoring.alert.Alarm.Cause;
import io.waystation.spi.alarm.ReplicaAlarm;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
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
    private boolean isPrimaryUnknown;

    /**
     * Records the result of a periodic check.
     *
     * @param found the measured value of each condition that the check found
     */
    public synchronized void update(long nowMs, Map<Cause, Long> found) {
        Map<Cause, Alarm> next = new HashMap<>();
        found.forEach((cause, value) -> {
            Alarm before = detected.get(cause);
            long sinceMs = before == null ? nowMs : before.sinceMs();
            next.put(cause, Alarm.from(cause, value, sinceMs, ""));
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
        Map<String, List<ReplicaAlarm>> byReplica = new HashMap<>();
        replicas.forEach((group, ofGroup) ->
                ofGroup.forEach(each -> byReplica.put(group + "@" + each.node(), each.alarms())));
        replicaAlarms = updated(replicaAlarms, nowMs, byReplica);
    }

    /**
     * Records whether this site is a mirror that reaches no master of the primary site. The alarms
     * of applications then cannot be observed, so they must not count as ended.
     */
    public synchronized void setPrimaryUnknown(boolean isUnknown) {
        isPrimaryUnknown = isUnknown;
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
            Map<Cause, Alarm> before, long nowMs, Map<String, List<ReplicaAlarm>> bySource) {
        Map<Cause, Alarm> next = new HashMap<>();
        bySource.forEach((source, alarms) -> {
            for (ReplicaAlarm each : alarms) {
                Alarm alarm = Alarm.raisedBy(source, each, nowMs);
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
    synchronized boolean isClear(long nowMs, Predicate<Alarm> isRelevant) {
        return nowMs - lastCheckMs <= CHECK_AGE_MS_MAX
                && detected.values().stream().noneMatch(isRelevant)
                && list().stream().noneMatch(isRelevant);
    }

    /**
     * Returns a test of whether an alarm may still hold: it is active, awaits its second check, or
     * is hidden by another fault.
     */
    synchronized Predicate<Alarm> mayHold() {
        Map<Cause, Alarm> found = new HashMap<>();
        Stream.of(detected, replicaAlarms, nodeAlarms, pluginAlarms).forEach(found::putAll);
        boolean hidesApplications = isPrimaryUnknown;
        return alarm ->
                found.containsKey(alarm.cause())
                        || (hidesApplications && alarm.type().concernsApplications())
                        || found.values().stream().anyMatch(fault -> fault.hides(alarm));
    }

    /** Returns the active alarms, most urgent first. */
    public synchronized List<Alarm> list() {
        Stream<Alarm> confirmed =
                detected.values().stream().filter(alarm -> alarm.sinceMs() < lastCheckMs);
        return Stream.concat(
                        confirmed,
                        Stream.of(replicaAlarms, nodeAlarms, pluginAlarms)
                                .flatMap(each -> each.values().stream()))
                .sorted(Alarm.BY_URGENCY.thenComparing(Alarm::of).thenComparing(Alarm::subject))
                .toList();
    }
}
