package io.waystation.controller;

import io.waystation.spi.NodeId;
import io.waystation.spi.mastership.LogEnd;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What the leader of the voters does about a group, from what it has last heard. First it asks
 * whether promises have run out, which binds nobody; when a majority says so it asks them to agree
 * to an end of the present decision, which does; with that of a majority it elects.
 */
public final class ElectionWatch {
    private final int majority;

    /** What to do next. */
    public sealed interface Step {}

    /** Nothing. */
    public record Wait() implements Step {}

    /** Ask the voters to agree to end the decision of this version. */
    public record AskToAgree(long version) implements Step {}

    /** Have this carried out. */
    public record Submit(GroupCommand command) implements Step {}

    /**
     * Have this carried out if nobody else comes for a while: an operator would rather have a
     * master that cannot be reached now.
     */
    public record SubmitLater(GroupCommand command) implements Step {}

    /**
     * What was heard about the present version of a group.
     *
     * @param runOut voters whose promise has run out
     * @param agreed voters that agreed to end it
     * @param ends of the logs of replicas that can be reached, in the life that is registered
     */
    public record Heard(Set<NodeId> runOut, Set<NodeId> agreed, Map<NodeId, LogEnd> ends) {}

    /**
     * @param voters how many there are
     */
    public ElectionWatch(int voters) {
        this.majority = VoterSet.majority(voters);
    }

    int majority() {
        return majority;
    }

    public Step next(GroupRecord group, Heard heard) {
        // Without a master there may be a lease still: a late report of an earlier life may have
        // hidden the one that was elected. Only before the first election can there be none.
        boolean mayElect = group.isNew() || heard.agreed().size() >= majority;
        if (mayElect) {
            NodeId candidate = candidate(group, heard.ends());
            if (candidate == null) {
                return new Wait();
            }
            GroupCommand elect = elect(group, candidate, heard);
            boolean isStandIn = group.hasAll(candidate) && !group.isElectable(candidate);
            return isStandIn ? new SubmitLater(elect) : new Submit(elect);
        }
        if (heard.runOut().size() >= majority) {
            return new AskToAgree(group.version());
        }
        // Somebody has agreed, and the master is back: it needs its beats confirmed again.
        return heard.agreed().isEmpty()
                ? new Wait()
                : new Submit(new GroupCommand.Reaffirm(group.group(), group.version()));
    }

    private static GroupCommand elect(GroupRecord group, NodeId candidate, Heard heard) {
        return new GroupCommand.Elect(
                group.group(),
                group.version(),
                candidate,
                heard.ends(),
                group.uncleanCandidate() != null);
    }

    /**
     * The longest log of those that may be elected, of equal ones the preferred; one that may lack
     * something only when that is permitted and nobody else can be reached.
     */
    public static @Nullable NodeId candidate(GroupRecord group, Map<NodeId, LogEnd> ends) {
        NodeId whole = longest(group, ends, node -> group.isElectable(node, ends.keySet()));
        if (whole != null) {
            return whole;
        }
        boolean longestWins =
                group.phase() != GroupRecord.Phase.SETTLED
                        && group.isAllBack()
                        && ends.keySet().containsAll(group.inSync());
        if (longestWins) {
            return longest(group, ends, group.inSync()::contains);
        }
        NodeId permitted = group.uncleanCandidate();
        return permitted != null && ends.containsKey(permitted) ? permitted : null;
    }

    private static @Nullable NodeId longest(
            GroupRecord group, Map<NodeId, LogEnd> ends, Predicate<NodeId> mayBe) {
        NodeId best = null;
        LogEnd bestEnd = null;
        for (NodeId node : group.members()) {
            LogEnd end = ends.get(node);
            boolean isBetter =
                    end != null
                            && mayBe.test(node)
                            && (bestEnd == null || end.compareTo(bestEnd) > 0);
            if (isBetter) {
                best = node;
                bestEnd = end;
            }
        }
        return best;
    }
}
