package io.waystation.controller.protocol;

import io.waystation.controller.Configuration;
import io.waystation.controller.ControllerState;
import io.waystation.controller.Election;
import io.waystation.controller.Election.Cause;
import io.waystation.controller.Revision;
import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.env.NodeClock;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Raises an alarm if this node repeatedly loses a mastership in an unplanned election although its
 * replica keeps running. Only this node knows that it did not crash, and whether it was paused.
 * Thread-safe; never blocks.
 */
public final class FalseFailovers implements NodeAlarmSource {
    private static final int ELECTIONS_MIN = 2;
    private static final long WINDOW_MS = TimeUnit.HOURS.toMillis(1);

    /** The interval between two heartbeats that counts as a pause. */
    private static final long PAUSE_MS_MIN = 400;

    /** How long before or after a pause an election is attributed to it. Clocks may differ. */
    private static final long PAUSE_DISTANCE_MS = 5_000;

    private static final int PAUSES_MAX = 1_000;

    private final NodeId self;
    private final NodeClock clock;

    /** The first term in which each running replica was master. */
    private final Map<GroupName, Term> firstTerms = new TreeMap<>();

    private final Deque<Pause> pauses = new ArrayDeque<>();
    private ControllerState state = ControllerState.EMPTY;
    private @Nullable Long heartbeatNs;

    private record Pause(long endMs, long lengthMs) {
        boolean explains(long electedMs) {
            return electedMs >= endMs - lengthMs - PAUSE_DISTANCE_MS
                    && electedMs <= endMs + PAUSE_DISTANCE_MS;
        }
    }

    FalseFailovers(NodeId self, NodeClock clock) {
        this.self = self;
        this.clock = clock;
    }

    /** Updates the election history and the configuration. */
    public synchronized void onState(ControllerState current) {
        state = current;
    }

    synchronized void onServing(GroupName group, Term term) {
        firstTerms.putIfAbsent(group, term);
    }

    synchronized void onClosed(GroupName group) {
        firstTerms.remove(group);
    }

    /** Records a run of the heartbeat timer, on the clock that includes suspensions. */
    synchronized void onHeartbeat(long bootNs) {
        long intervalMs =
                heartbeatNs == null ? 0 : TimeUnit.NANOSECONDS.toMillis(bootNs - heartbeatNs);
        heartbeatNs = bootNs;
        if (intervalMs >= PAUSE_MS_MIN) {
            pauses.addLast(new Pause(clock.wallMs(), intervalMs));
            if (pauses.size() > PAUSES_MAX) {
                pauses.removeFirst();
            }
        }
    }

    @Override
    public synchronized List<ReplicaAlarm> alarms() {
        long sinceMs = Math.max(clock.wallMs() - WINDOW_MS, settingChangedMs());
        // One pause causes an election in each group, so the groups are not added up.
        return firstTerms.entrySet().stream()
                .map(group -> electionTimes(group.getKey(), group.getValue(), sinceMs))
                .max(Comparator.comparingInt(List::size))
                .filter(times -> times.size() >= ELECTIONS_MIN)
                .map(this::alarm)
                .stream()
                .toList();
    }

    private long settingChangedMs() {
        return state.configuration().history().stream()
                .filter(revision -> revision.changes().containsKey(Configuration.FAILURE_DETECTION))
                .mapToLong(Revision::timeMs)
                .max()
                .orElse(0);
    }

    /** Returns the times of the unplanned elections that ended a term of the running replica. */
    private List<Long> electionTimes(GroupName group, Term firstTerm, long sinceMs) {
        // Under raft, the history may hold reports about terms in which nobody was elected.
        List<Election> newestFirst =
                state.elections().of(group).stream().filter(each -> each.master() != null).toList();
        List<Long> times = new ArrayList<>();
        for (int i = 1; i < newestFirst.size(); i++) {
            Election ended = newestFirst.get(i);
            Election next = newestFirst.get(i - 1);
            long timeMs = Math.max(next.times().elected(), next.times().served());
            Cause cause = next.causeAfter(ended);
            if (self.equals(ended.master())
                    && ended.term().compareTo(firstTerm) >= 0
                    && (cause == Cause.LOST || cause == Cause.REPLICAS)
                    && timeMs > sinceMs) {
                times.add(timeMs);
            }
        }
        return times;
    }

    private ReplicaAlarm alarm(List<Long> electionTimes) {
        long pauseMs =
                pauses.stream()
                        .filter(pause -> electionTimes.stream().anyMatch(pause::explains))
                        .mapToLong(Pause::lengthMs)
                        .max()
                        .orElse(0);
        String cause =
                pauseMs > 0
                        ? "It was paused for up to %s ms, as by a VM snapshot, swapping or a lack of CPU"
                                .formatted(pauseMs)
                        : "It was not paused, but lost contact with the other nodes: check the"
                                + " network, the disks and the load of those nodes";
        return new ReplicaAlarm(
                "REPEATED_ELECTIONS",
                "",
                electionTimes.size(),
                "Node %s lost a mastership %s times within an hour without a crash. %s. Remove the cause, or raise %s (now %s)."
                        .formatted(
                                self,
                                electionTimes.size(),
                                cause,
                                Configuration.FAILURE_DETECTION,
                                state.configuration().failureDetectionMs()));
    }
}
