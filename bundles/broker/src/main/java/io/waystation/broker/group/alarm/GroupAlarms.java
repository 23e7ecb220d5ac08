package io.waystation.broker.group.alarm;

import io.waystation.spi.GroupName;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.env.NodeClock;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The active alarms of one group on one node. Logs each alarm when it is raised and when it is
 * cleared. Thread-safe.
 */
public final class GroupAlarms implements ReplicaAlarms {
    /**
     * Maximum number of active alarms of one kind in a {@link Scope}. Further alarms of that kind
     * are not listed.
     */
    public static final int SUBJECTS_MAX = 100;

    private static final Logger LOG = LoggerFactory.getLogger(GroupAlarms.class);

    private final GroupName group;
    private final NodeClock clock;
    private final Scope replica = new Scope();
    private final Scope master = new Scope();
    private final Scope strategy = new Scope();

    public GroupAlarms(GroupName group, NodeClock clock) {
        this.group = group;
        this.clock = clock;
    }

    @Override
    public void raise(ReplicaAlarm alarm, long durationMs) {
        replica.raise(alarm, durationMs);
    }

    @Override
    public void clear(String kind, String subject) {
        replica.clear(kind, subject);
    }

    /** Returns the alarms that are cleared when this node stops being master. */
    public Scope ofMaster() {
        return master;
    }

    /** Returns the alarms that are cleared when the replication strategy is detached. */
    public Scope ofStrategy() {
        return strategy;
    }

    /** Returns the active alarms of all scopes. */
    public List<ReplicaAlarm> list() {
        return Stream.of(replica, master, strategy).flatMap(Scope::active).toList();
    }

    private record Raised(ReplicaAlarm alarm, long atNs, long durationNs) {}

    /**
     * A set of alarms that are cleared together, for example when this node stops being master.
     * Thread-safe.
     */
    public final class Scope implements ReplicaAlarms {
        private final Map<String, Raised> raised = new ConcurrentSkipListMap<>();

        private Scope() {}

        @Override
        public void raise(ReplicaAlarm alarm, long durationMs) {
            long ofKind = active().filter(other -> other.kind().equals(alarm.kind())).count();
            if (ofKind >= SUBJECTS_MAX && !raised.containsKey(alarm.key())) {
                return;
            }
            long durationNs = TimeUnit.MILLISECONDS.toNanos(durationMs);
            if (raised.put(alarm.key(), new Raised(alarm, clock.monotonicNs(), durationNs))
                    == null) {
                LOG.warn("Group {}: alarm {}: {}", group, alarm.kind(), alarm.message());
                if (ofKind + 1 == SUBJECTS_MAX) {
                    LOG.warn("Group {}: further {} alarms are not reported", group, alarm.kind());
                }
            }
        }

        @Override
        public void clear(String kind, String subject) {
            if (!raised.isEmpty()) {
                String key = new ReplicaAlarm(kind, subject, 0, "").key();
                clearIf(entry -> entry.alarm.key().equals(key));
            }
        }

        /** Replaces this scope's active alarms of the given kind with the given alarms. */
        public void replace(String kind, List<ReplicaAlarm> alarms) {
            Set<String> keys = alarms.stream().map(ReplicaAlarm::key).collect(Collectors.toSet());
            clearIf(entry -> entry.alarm.kind().equals(kind) && !keys.contains(entry.alarm.key()));
            // Raising takes time for each active alarm, and there may be one for every topic.
            long room = SUBJECTS_MAX - active().filter(other -> other.kind().equals(kind)).count();
            for (ReplicaAlarm alarm : alarms) {
                if (raised.containsKey(alarm.key()) || room-- > 0) {
                    raise(alarm);
                }
            }
        }

        /** Clears all alarms of this scope. */
        public void clearAll() {
            clearIf(entry -> true);
        }

        private Stream<ReplicaAlarm> active() {
            long nowNs = clock.monotonicNs();
            clearIf(entry -> nowNs - entry.atNs >= entry.durationNs);
            return raised.values().stream().map(Raised::alarm);
        }

        private void clearIf(Predicate<Raised> condition) {
            raised.forEach((key, entry) -> {
                if (condition.test(entry) && raised.remove(key, entry)) {
                    LOG.info(
                            "Group {}: alarm cleared: {} {}",
                            group,
                            entry.alarm.kind(),
                            entry.alarm.subject());
                }
            });
        }
    }
}
