package io.waystation.controller;

import io.waystation.spi.NodeId;
import io.waystation.spi.Term;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * One entry of a group's election history, merged from the reports of several nodes. Immutable.
 *
 * @param term the term that the election started
 * @param master the elected node; null if no report has named it yet
 * @param votes the votes of the controller's voters; votes within a group that elects its own
 *     master are not recorded
 * @param truncated the number of messages that each replica truncated to follow the new master
 */
public record Election(
        Term term,
        @Nullable NodeId master,
        Cause cause,
        Times times,
        Votes votes,
        Map<NodeId, Long> truncated) {

    /**
     * The reason for a change of master. Later constants are more specific and take precedence when
     * reports are merged.
     */
    public enum Cause {
        UNKNOWN,
        /** The group's replicas elected the master themselves, as under raft. */
        REPLICAS,
        /** The group had no master before. */
        FIRST,
        /** The previous master became unreachable or restarted. */
        LOST,
        /**
         * The previous master was lost, and no remaining replica was known to have all committed
         * entries.
         */
        LOST_MESSAGES,
        /** The previous master handed over, and no report has said why. */
        HANDED_OVER,

        /** The previous master handed over to a replica that returned with a longer log. */
        YIELDED,

        /** The previous master handed over because its disk was slow. */
        SLOW_DISK,

        /** The previous master handed over because its client port was unreachable. */
        PORT_UNREACHABLE,

        /** The previous master handed over at an operator's request. */
        OPERATOR,
        /** The previous master handed over to rebalance masters across the nodes. */
        BALANCED,

        /** Like {@link #BALANCED}, but the cluster started the rebalancing itself. */
        AUTO_BALANCED,
        /** The previous master's node is drained, or its replica is to be removed. */
        DRAINED,
        /**
         * The previous master's node was stopped, or its replication strategy became unavailable.
         */
        STOPPED,
        /** The group changed its replication strategy. */
        STRATEGY,
        /** The replicas of a disaster-recovery mirror restarted with a snapshot of the primary. */
        SEEDED;

        /** Returns the cause that stands for this one in all releases. */
        public Cause general() {
            return switch (this) {
                case YIELDED, SLOW_DISK, PORT_UNREACHABLE, OPERATOR -> HANDED_OVER;
                case AUTO_BALANCED -> BALANCED;
                default -> this;
            };
        }
    }

    /**
     * The timestamps of an election, in milliseconds since the epoch. Each comes from the reporting
     * node's clock and is 0 if it was not reported.
     *
     * @param lost when the previous master sent its last heartbeat or began its hand-over
     * @param noticed when a majority of the voters, or the replicas of a group that elects its own
     *     master, detected the loss
     * @param elected when the controller elected the new master
     * @param served when the new master began to accept messages
     */
    public record Times(long lost, long noticed, long elected, long served) {
        static final Times UNKNOWN = new Times(0, 0, 0, 0);

        private Times merge(Times other) {
            return new Times(
                    firstKnown(lost, other.lost),
                    firstKnown(noticed, other.noticed),
                    firstKnown(elected, other.elected),
                    firstKnown(served, other.served));
        }

        private static long firstKnown(long known, long reported) {
            return known == 0 ? reported : known;
        }
    }

    /**
     * The number of voters that agreed to the election.
     *
     * @param total the total number of voters; 0 if no agreement was needed
     */
    public record Votes(int agreed, int total) {
        public static final Votes NONE = new Votes(0, 0);
    }

    public Election {
        truncated = Collections.unmodifiableMap(new TreeMap<>(truncated));
    }

    /**
     * Returns the history entry for a command that elected a master, or null for any other command.
     */
    static @Nullable Election fromCommand(
            GroupCommand command, GroupRecord before, GroupRecord after) {
        NodeId master = after.master();
        return master == null || after.term().equals(before.term())
                ? null
                : new Election(
                        after.term(),
                        master,
                        cause(command, before, after),
                        Times.UNKNOWN,
                        Votes.NONE,
                        Map.of());
    }

    private static Cause cause(GroupCommand command, GroupRecord before, GroupRecord after) {
        if (command instanceof GroupCommand.HandOver handOver) {
            return before.masterPenalty(handOver.master()) > 0 ? Cause.DRAINED : Cause.HANDED_OVER;
        }
        if (before.isBeforeFirstElection()) {
            return after.strategyEpoch().isFirst() ? Cause.FIRST : Cause.STRATEGY;
        }
        return after.term().generation() > before.term().generation()
                ? Cause.LOST_MESSAGES
                : Cause.LOST;
    }

    /**
     * Returns the cause, given the election of the previous master. Replicas that elect their own
     * master report no cause, but only a change of strategy takes them to a new generation.
     */
    public Cause causeAfter(Election previous) {
        return cause == Cause.REPLICAS
                        && term.promotion() == previous.term.promotion()
                        && term.generation() > previous.term.generation()
                ? Cause.STRATEGY
                : cause;
    }

    /** Creates the controller leader's report of an election's times and votes. */
    public static Election observed(Term term, Times times, Votes votes) {
        return new Election(term, null, Cause.UNKNOWN, times, votes, Map.of());
    }

    /** Creates a report of an election's cause. */
    public static Election causedBy(Term term, Cause cause) {
        return new Election(term, null, cause, Times.UNKNOWN, Votes.NONE, Map.of());
    }

    /** Creates a report that the new master has started to accept messages. */
    public static Election served(Term term, NodeId master, Cause cause, Times times) {
        return new Election(term, master, cause, times, Votes.NONE, Map.of());
    }

    /** Creates a report that a replica truncated messages from its log. */
    public static Election truncated(Term term, NodeId replica, long messages) {
        return new Election(
                term, null, Cause.UNKNOWN, Times.UNKNOWN, Votes.NONE, Map.of(replica, messages));
    }

    /**
     * Merges a later report into this entry. Existing values are kept, except that the more
     * specific cause wins.
     */
    Election merge(Election reported) {
        Map<NodeId, Long> all = new TreeMap<>(reported.truncated);
        all.putAll(truncated);
        return new Election(
                term,
                master == null ? reported.master : master,
                reported.cause.compareTo(cause) > 0 ? reported.cause : cause,
                times.merge(reported.times),
                votes.equals(Votes.NONE) ? reported.votes : votes,
                all);
    }
}
