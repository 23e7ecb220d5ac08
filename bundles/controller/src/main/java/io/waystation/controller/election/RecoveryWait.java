package io.waystation.controller.election;

import io.waystation.controller.GroupCommand.Elect;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.election.ElectionPlanner.Observation;
import io.waystation.controller.election.ElectionPlanner.Step;
import io.waystation.controller.election.ElectionPlanner.Submit;
import io.waystation.controller.election.ElectionPlanner.SubmitLater;
import io.waystation.controller.election.ElectionPlanner.Wait;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.LogEnd;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Delays an election among restarted replicas until the whole in-sync set has reported, because any
 * one of them may have restarted from an outdated copy of its disk. A restarted replica is
 * <em>unverified</em> until it has caught up with a master. An election is not delayed if at least
 * one reachable in-sync replica is verified.
 *
 * <p>This class only restricts what the controller leader proposes, so all voters apply the same
 * commands with the same results. Not thread-safe.
 */
public final class RecoveryWait {
    /**
     * The maximum delay of an election, as a multiple of the configured wait for missing replicas.
     * A voter whose own replica has not reported yet does not count towards the election's
     * majority. If no majority exists without such voters, the election is delayed up to this
     * maximum.
     */
    static final int OPENING_FACTOR = 10;

    private static final Logger LOG = LoggerFactory.getLogger(RecoveryWait.class);

    private final long waitNs;
    private final LongSupplier wallMs;
    private final Map<GroupName, Delay> delays = new HashMap<>();

    /**
     * An election that is being delayed.
     *
     * @param term the group's term before the election
     * @param sinceNs the monotonic time at which the delay began
     */
    private record Delay(Term term, long sinceNs) {}

    /**
     * The restart status of a group's replicas.
     *
     * @param unverifiedSinceNs the reachable replicas that have not caught up with a master since
     *     their start, each with the monotonic time of its first heartbeat
     * @param unavailable the replicas whose store cannot be opened
     */
    public record Reports(Map<NodeId, Long> unverifiedSinceNs, Set<NodeId> unavailable) {}

    /**
     * Creates an instance for use by one controller leader.
     *
     * @param waitNs how long to delay an election for missing in-sync replicas, counted from the
     *     most recent return of an in-sync replica
     * @param wallMs supplies the time in milliseconds since the epoch
     */
    public RecoveryWait(long waitNs, LongSupplier wallMs) {
        this.wallMs = wallMs;
        this.waitNs = waitNs;
    }

    /**
     * Returns the next step of {@link ElectionPlanner}, but replaces an election that is not yet
     * due with {@link Wait}.
     */
    public Step next(
            ElectionPlanner planner,
            GroupRecord group,
            Observation observation,
            Reports reports,
            long nowNs) {
        Map<NodeId, LogEnd> ends = withoutStaleLogs(group, observation.ends(), reports);
        Step step =
                planner.next(
                        group, new Observation(observation.expired(), observation.agreed(), ends));
        Function<Elect, Step> decide =
                elect ->
                        isDue(planner, group, observation, reports, nowNs)
                                ? withCommand(step, skipTerms(group, elect, observation))
                                : new Wait();
        return switch (step) {
            case Submit(Elect elect) when isUnverified(group, elect, reports) ->
                    decide.apply(elect);
            case SubmitLater(Elect elect) when isUnverified(group, elect, reports) ->
                    decide.apply(elect);
            default -> step;
        };
    }

    /**
     * Returns the log ends of the replicas that may be elected. It omits each replica that has not
     * caught up since its restart and whose log is shorter than the longest in-sync log. Such a
     * replica must not be elected, even if it is on a preferred node.
     */
    private static Map<NodeId, LogEnd> withoutStaleLogs(
            GroupRecord group, Map<NodeId, LogEnd> ends, Reports reports) {
        LogEnd longest =
                ends.entrySet().stream()
                        .filter(each -> group.hasAllCommitted(each.getKey()))
                        .map(Map.Entry::getValue)
                        .max(Comparator.naturalOrder())
                        .orElse(LogEnd.EMPTY);
        Map<NodeId, LogEnd> current = new TreeMap<>(ends);
        current.entrySet()
                .removeIf(each ->
                        reports.unverifiedSinceNs().containsKey(each.getKey())
                                && each.getValue().compareTo(longest) < 0);
        return current;
    }

    /**
     * Returns whether the election relies only on restarted replicas. That is the case if the
     * candidate is recorded as having all committed entries, but no reachable in-sync replica has
     * caught up with a master since its restart.
     */
    private static boolean isUnverified(GroupRecord group, Elect elect, Reports reports) {
        return group.hasAllCommitted(elect.candidate())
                && elect.ends().keySet().stream()
                        .filter(group::hasAllCommitted)
                        .allMatch(reports.unverifiedSinceNs()::containsKey);
    }

    private boolean isDue(
            ElectionPlanner planner,
            GroupRecord group,
            Observation observation,
            Reports reports,
            long nowNs) {
        Set<NodeId> unreachable = new TreeSet<>(group.members());
        unreachable.removeAll(observation.ends().keySet());
        unreachable.removeAll(reports.unavailable());
        long lastReportNs =
                reports.unverifiedSinceNs().entrySet().stream()
                        .filter(each -> group.hasAllCommitted(each.getKey()))
                        .mapToLong(Map.Entry::getValue)
                        .max()
                        .orElse(nowNs);
        boolean isSetComplete =
                Collections.disjoint(unreachable, group.inSync()) || nowNs - lastReportNs >= waitNs;
        long readyVoters =
                Stream.concat(observation.expired().stream(), observation.agreed().stream())
                        .distinct()
                        .filter(voter -> !unreachable.contains(voter))
                        .count();
        // The first election of a strategy epoch needs no agreement from the voters.
        boolean hasQuorum = group.isBeforeFirstElection() || readyVoters >= planner.majority();
        return (isSetComplete && hasQuorum)
                || nowNs - delayedSinceNs(group, unreachable, nowNs) >= OPENING_FACTOR * waitNs;
    }

    private long delayedSinceNs(GroupRecord group, Set<NodeId> unreachable, long nowNs) {
        Delay delay = delays.get(group.group());
        if (delay == null || !delay.term().equals(group.term())) {
            delay = new Delay(group.term(), nowNs);
            delays.put(group.group(), delay);
            LOG.info(
                    "Group {}: all reachable in-sync replicas have restarted. The election waits"
                            + " for the replicas on {} (controller.recoveryWaitMs={})",
                    group.group(),
                    unreachable,
                    TimeUnit.NANOSECONDS.toMillis(waitNs));
        }
        return delay.sinceNs();
    }

    /**
     * Returns the election command, changed to skip ahead to a much higher term if a replica is
     * unreachable. If the controller's state was rolled back, that replica may have seen terms of
     * which the controller has no record.
     */
    private Elect skipTerms(GroupRecord group, Elect elect, Observation observation) {
        if (observation.ends().keySet().containsAll(group.members())) {
            return elect;
        }
        Map<NodeId, LogEnd> ends = new TreeMap<>(elect.ends());
        // Raise the term of the candidate's log end, because the new term is derived from the
        // highest term in the command.
        ends.computeIfPresent(
                elect.candidate(),
                (node, end) -> {
                    Term last = end.term().compareTo(group.term()) > 0 ? end.term() : group.term();
                    return new LogEnd(end.index(), last.skip(wallMs.getAsLong()), end.position());
                });
        return new Elect(
                elect.group(), elect.expectedVersion(), elect.candidate(), ends, elect.isUnclean());
    }

    private static Step withCommand(Step step, Elect elect) {
        return step instanceof SubmitLater ? new SubmitLater(elect) : new Submit(elect);
    }
}
