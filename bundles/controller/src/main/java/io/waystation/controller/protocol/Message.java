package io.waystation.controller.protocol;

import io.waystation.controller.ControllerCommand;
import io.waystation.controller.ControllerState;
import io.waystation.controller.LastWord;
import io.waystation.controller.NoteElection;
import io.waystation.controller.ReplicaView;
import io.waystation.controller.VoterSet;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.GroupWish;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.Placement;
import io.waystation.spi.mastership.ReplicaReport;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What nodes and voters tell each other. {@link MessageCodec} gives the bytes. */
public sealed interface Message {

    /** What a voter is told. */
    sealed interface ToVoter extends Message {}

    /** What a node is told, voter or not. */
    sealed interface ToNode extends Message {}

    /**
     * From a node to every voter, again and again: one for all of its replicas.
     *
     * @param number in the order of the beats of this life of the node
     * @param voters version of the set of voters by which it counts the answers
     */
    record Beats(long number, long voters, List<ReplicaBeat> replicas) implements ToVoter {}

    /**
     * Of one replica.
     *
     * @param start tells this life of the replica from others
     * @param report to register with, until it is known to be
     * @param masterIn the term in which it is master and wants to be confirmed; null when it is not
     * @param version of the decision that it knows, 0 for none
     * @param end of its log now
     * @param options that it obeys, by name
     * @param limit up to which it answers producers alone, once a majority has confirmed this
     */
    record ReplicaBeat(
            GroupName group,
            long start,
            ReplicaReport report,
            @Nullable Term masterIn,
            long version,
            LogEnd end,
            Map<String, String> options,
            long limit) {
        /**
         * A key of {@code options} while the replica has not caught up with a master since its
         * start. It is no option; earlier releases ignore it there.
         */
        static final String UNVERIFIED = "unverified";

        boolean isUnverified() {
            return options.containsKey(UNVERIFIED);
        }
    }

    /**
     * From a voter to a node: its answer to a beat, or what was decided just now.
     *
     * @param number of the beat, 0 without one
     */
    record Told(long number, List<Answer> answers) implements ToNode {}

    /**
     * About one replica of the node.
     *
     * @param start of the replica, as it is registered
     * @param confirmedIn the term in which the beat is confirmed; null when it is not
     * @param news a decision that the replica does not know; null without one
     */
    record Answer(
            GroupName group,
            long start,
            @Nullable Term confirmedIn,
            @Nullable GroupDecision news) {}

    /**
     * Asks for a command.
     *
     * @param isPassedOn whether a voter sent it to the one that leads
     */
    record Request(ControllerCommand command, boolean isPassedOn) implements ToVoter {}

    /** From the voter that leads to a node that asked for it: everybody knows this by now. */
    record Noted(NoteElection note) implements ToNode {}

    /** From the voter that leads to every voter: has your promise run out? */
    record Questions(List<Question> questions) implements ToVoter {}

    /**
     * @param toAgree version of a decision that the voter shall agree to end; 0 for none
     */
    record Question(GroupName group, long toAgree) {}

    /** A voter's answer to {@link Questions}. */
    record Opinions(List<Opinion> opinions) implements ToVoter {}

    /**
     * @param version of the decision that the voter knows, which this is about
     * @param hasRunOut whether no promise of its stands in the way of an election
     * @param hasAgreed whether it has agreed, durably, to end that decision
     */
    record Opinion(GroupName group, long version, boolean hasRunOut, boolean hasAgreed) {}

    /** From a voter to a node: these vote now. */
    record Electorate(VoterSet voters) implements ToNode {}

    /**
     * From the voter that leads to every node, again and again.
     *
     * @param hasPart whether it votes or shall vote
     */
    record RollCall(boolean hasPart) implements ToVoter {}

    /**
     * The answer to {@link RollCall} of a node that has a member of the voters' consensus.
     *
     * @param number of the member
     * @param version of the set of voters that it knows, durably
     * @param isSettled whether it has known that for longer than a promise lasts
     */
    record Enrolled(int number, long version, boolean isSettled) implements ToVoter {}

    /**
     * From a node that shall vote and knows of no decision yet to the others with which the
     * controller is begun.
     */
    record Newcomer() implements ToVoter {}

    /**
     * From a node to every voter, repeatedly: its replica of a group cannot be opened. Sent from
     * feature level 3 on.
     */
    record Unavailable(GroupName group) implements ToVoter {}

    /** From a node to every voter: what do you know? */
    record Inquiry(long number) implements ToVoter {}

    /**
     * A voter's answer to an {@link Inquiry}.
     *
     * @param leader of the voters, as it knows; null for none
     * @param replicas that it hears of
     * @param lastWords of those and of others
     */
    record Knowledge(
            long number,
            @Nullable NodeId leader,
            ControllerState state,
            List<ReplicaView> replicas,
            List<LastWord> lastWords)
            implements ToNode {}

    /**
     * From the node where an operator is to that of a master: give your mastership to another.
     *
     * @param version of the decision that it is meant for; 0 where the strategy elects by itself
     */
    record HandOverOrder(GroupName group, long version, NodeId candidate) implements ToNode {}

    /**
     * From a node to every voter, again and again: it has a replica that elects by itself, and asks
     * what is wanted of it.
     *
     * @param members of the group, as its master tells; nobody where it is not
     * @param options that it obeys, as in {@link ReplicaView}
     */
    record SelfElected(GroupName group, List<NodeId> members, Map<String, String> options)
            implements ToVoter {
        /** Key of the log end among the options. It is no option; earlier releases ignore it. */
        private static final String END = "logEnd";

        SelfElected withEnd(LogEnd end) {
            Map<String, String> all = new TreeMap<>(options);
            all.put(END, end.index() + " " + end.term().value() + " " + end.position());
            return new SelfElected(group, members, all);
        }

        /** Returns the end of the replica's log; an earlier release reports an empty one. */
        LogEnd end() {
            String[] parts = options.getOrDefault(END, "0 0 0").split(" ", -1);
            return new LogEnd(
                    Long.parseLong(parts[0]),
                    new Term(Long.parseLong(parts[1])),
                    Long.parseLong(parts[2]));
        }

        /** Returns the options without the log end. */
        Map<String, String> obeyed() {
            Map<String, String> obeyed = new TreeMap<>(options);
            obeyed.remove(END);
            return obeyed;
        }
    }

    /** The answer of the voter that leads to {@link SelfElected}. */
    record Wished(GroupName group, GroupWish wish) implements ToNode {}

    /**
     * From the voter that leads to a node that should have a replica and is not heard of, or has
     * one and should not.
     */
    record Placed(Placement placement) implements ToNode {}
}
