package io.waystation.controller;

import io.waystation.controller.ElectionWatch.Heard;
import io.waystation.controller.ElectionWatch.Step;
import io.waystation.controller.ElectionWatch.Submit;
import io.waystation.controller.ElectionWatch.SubmitLater;
import io.waystation.controller.ElectionWatch.Wait;
import io.waystation.controller.GroupCommand.Elect;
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
 * one of them may have returned with an older disk. An election is not delayed if a reachable
 * in-sync replica has caught up with a master since its start.
 *
 * <p>This only restricts what the controller leader proposes, so voters of earlier releases apply
 * the same commands with the same results. Not thread-safe.
 */
public final class RecoveryWait {
    /** So many times longer is a replica awaited whose node's voter is needed for the quorum. */
    static final int OPENING_FACTOR = 10;

    private static final Logger LOG = LoggerFactory.getLogger(RecoveryWait.class);

    private final long waitNs;
    private final LongSupplier wallMs;
    private final Map<GroupName, Delay> delays = new HashMap<>();

    /** The election that ends a term has been delayed since this monotonic time. */
    private record Delay(Term term, long sinceNs) {}

    /**
     * What a group's replicas have reported, apart from their log ends.
     *
     * @param unverifiedSinceNs the reachable replicas that have not caught up with a master since
     *     their start, each with the monotonic time of its first heartbeat
     * @param unavailable the replicas whose store cannot be opened
     */
    public record Reports(Map<NodeId, Long> unverifiedSinceNs, Set<NodeId> unavailable) {}

    /**
     * @param waitNs how long to wait for missing in-sync replicas after the last one has reported
     * @param wallMs supplies the time in milliseconds since 1970
     */
    public RecoveryWait(long waitNs, LongSupplier wallMs) {
        this.wallMs = wallMs;
        this.waitNs = waitNs;
    }

    /** Returns the watch's next step, or {@link Wait} instead of an election that is not due. */
    public Step next(
            ElectionWatch watch, GroupRecord group, Heard heard, Reports reports, long nowNs) {
        Map<NodeId, LogEnd> ends = withoutStaleLogs(group, heard.ends(), reports);
        Step step = watch.next(group, new Heard(heard.runOut(), heard.agreed(), ends));
        Function<Elect, Step> decide =
                elect ->
                        isDue(watch, group, heard, reports, nowNs)
                                ? withCommand(step, skipTerms(group, elect, heard))
                                : new Wait();
        return switch (step) {
            case Submit(Elect elect) when isUnverified(group, elect, reports) ->
                    decide.apply(elect);
            case SubmitLater(Elect elect) when isUnverified(group, elect, reports) ->
                    decide.apply(elect);
            default -> step;
        };
    }

    /** An unverified log that is not the longest must not win, even on a preferred node. */
    private static Map<NodeId, LogEnd> withoutStaleLogs(
            GroupRecord group, Map<NodeId, LogEnd> ends, Reports reports) {
        LogEnd longest =
                ends.entrySet().stream()
                        .filter(each -> group.hasAll(each.getKey()))
                        .map(Map.Entry::getValue)
                        .max(Comparator.naturalOrder())
                        .orElse(LogEnd.EMPTY);
        Map<NodeId, LogEnd> current = new TreeMap<>(ends);
        current.entrySet()
                .removeIf(
                        each ->
                                reports.unverifiedSinceNs().containsKey(each.getKey())
                                        && each.getValue().compareTo(longest) < 0);
        return current;
    }

    /** Whether a clean election rests on restarted replicas alone. */
    private static boolean isUnverified(GroupRecord group, Elect elect, Reports reports) {
        return group.hasAll(elect.candidate())
                && elect.ends().keySet().stream()
                        .filter(group::hasAll)
                        .allMatch(reports.unverifiedSinceNs()::containsKey);
    }

    private boolean isDue(
            ElectionWatch watch, GroupRecord group, Heard heard, Reports reports, long nowNs) {
        Set<NodeId> silent = new TreeSet<>(group.members());
        silent.removeAll(heard.ends().keySet());
        silent.removeAll(reports.unavailable());
        long lastReportNs =
                reports.unverifiedSinceNs().entrySet().stream()
                        .filter(each -> group.hasAll(each.getKey()))
                        .mapToLong(Map.Entry::getValue)
                        .max()
                        .orElse(nowNs);
        boolean isSetComplete =
                Collections.disjoint(silent, group.inSync()) || nowNs - lastReportNs >= waitNs;
        long readyVoters =
                Stream.concat(heard.runOut().stream(), heard.agreed().stream())
                        .distinct()
                        .filter(voter -> !silent.contains(voter))
                        .count();
        // Voters are not asked before the first election of a strategy epoch.
        boolean hasQuorum = group.isNew() || readyVoters >= watch.majority();
        return (isSetComplete && hasQuorum)
                || nowNs - delayedSinceNs(group, silent, nowNs) >= OPENING_FACTOR * waitNs;
    }

    private long delayedSinceNs(GroupRecord group, Set<NodeId> silent, long nowNs) {
        Delay delay = delays.get(group.group());
        if (delay == null || !delay.term().equals(group.term())) {
            delay = new Delay(group.term(), nowNs);
            delays.put(group.group(), delay);
            LOG.info(
                    "Group {}: all reachable in-sync replicas have restarted. The election waits"
                            + " for the replicas on {} (controller.recoveryWaitMs={})",
                    group.group(),
                    silent,
                    TimeUnit.NANOSECONDS.toMillis(waitNs));
        }
        return delay.sinceNs();
    }

    /** A missing replica may have terms that a rolled-back controller has forgotten. */
    private Elect skipTerms(GroupRecord group, Elect elect, Heard heard) {
        if (heard.ends().keySet().containsAll(group.members())) {
            return elect;
        }
        Map<NodeId, LogEnd> ends = new TreeMap<>(elect.ends());
        // The new term follows the highest term in the command.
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
