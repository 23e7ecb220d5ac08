package io.waystation.controller.recovery;

import io.waystation.controller.Configuration;
import io.waystation.controller.ControllerState;
import io.waystation.controller.Election;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.GroupRecord.Phase;
import io.waystation.controller.ReplaceConfiguration;
import io.waystation.controller.Revision;
import io.waystation.controller.VoterSet;
import io.waystation.internal.recovery.QuorumRecovery.GroupPlan;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.Era;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.Reach;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Derives the controller state with which one voter continues after the other voters are lost.
 * Immutable.
 *
 * <p>The surviving voter's state may be older than that of the lost voters. Versions, terms and log
 * positions are therefore raised above any value that the lost voters can have reached. Each group
 * starts a new strategy epoch, in which the controller elects the surviving member with the longest
 * log. If a group that elects its own master has lost its majority, it temporarily uses the {@code
 * sync} strategy, and returns to its own strategy through an ordinary strategy change.
 *
 * @param logs the log end of each replica on this node that can be opened
 * @param initialStrategies the strategy with which each group's log begins on this node
 */
public record RecoveryRules(
        ControllerState before,
        NodeId self,
        Set<NodeId> lost,
        Map<GroupName, LogEnd> logs,
        Map<GroupName, String> initialStrategies) {
    private static final String SYNC = "sync";
    private static final String ASYNC = "async";

    /**
     * An assumed upper bound on the number of strategy changes and unclean elections that the
     * surviving voter has missed. The term's generation number is raised by this amount.
     */
    private static final int GENERATION_GAP = 16;

    /**
     * An assumed upper bound on the bytes that the lost replicas have written beyond the known
     * position.
     */
    private static final long POSITION_GAP = 1L << 40;

    /**
     * The log end assumed for a group that elects its own master (as under raft) and has no replica
     * on this node. The recovered log continues above this position. The value is chosen to exceed
     * the real log end even if the log has already skipped ranges of positions (offset gaps).
     */
    private static final long UNKNOWN_POSITION = 1L << 48;

    /** Returns the current and the desired voters. */
    public static Set<NodeId> voters(ControllerState state) {
        Set<NodeId> voters = new TreeSet<>(state.voters().nodes());
        voters.addAll(state.configuration().voters());
        return voters;
    }

    /**
     * Returns the controller state with which the surviving voter continues.
     *
     * @param member this node's new member number in the controller's Raft group
     */
    public ControllerState state(int member, long timeMs) {
        long recovery = Math.max(before.voters().recovery() + 1, timeMs / 1_000);
        long version = recovery << VoterSet.RECOVERY_SHIFT;
        Map<GroupName, GroupRecord> groups = new TreeMap<>();
        before.groups().forEach((name, group) -> groups.put(name, recover(group, version)));
        ControllerState next =
                new ControllerState(
                        groups,
                        before.configuration(),
                        before.keyValues(),
                        new VoterSet(version, Map.of(self, member)),
                        before.elections(),
                        before.topology());
        long revision = before.configuration().revision();
        return next.apply(
                        new ReplaceConfiguration(
                                version, "recovery", timeMs, revision, Revision.NONE, document()))
                .state();
    }

    /**
     * Returns the configuration values, with the current voters and group members stored as the
     * desired ones where none are set. Lost nodes are then added again when they return with an
     * empty disk.
     */
    private Map<String, String> document() {
        Map<String, String> values = new TreeMap<>(before.configuration().values());
        Set<NodeId> voters = new TreeSet<>(before.voters().nodes());
        values.putIfAbsent(Configuration.VOTERS, join(voters));
        for (GroupRecord group : before.groups().values()) {
            if (isSelfElected(group) && !keepsMajority(group)) {
                values.putIfAbsent(
                        Configuration.key(group.group(), Configuration.MEMBERS),
                        join(group.members()));
            }
        }
        return values;
    }

    private static String join(Collection<NodeId> nodes) {
        return nodes.stream().map(NodeId::value).collect(Collectors.joining("+"));
    }

    private GroupRecord recover(GroupRecord group, long version) {
        GroupRecord next = group;
        if (!keepsMajority(group)) {
            Set<NodeId> survivors = survivors(group);
            Set<NodeId> candidates = survivors.isEmpty() ? Set.copyOf(group.members()) : survivors;
            boolean isComplete = survivors.size() == group.members().size();
            next =
                    group.withStrategyEpoch(nextEpoch(group), candidates)
                            .withProvisionalInSync(
                                    isComplete ? Phase.ADOPTING : Phase.IN_DOUBT,
                                    candidates,
                                    Set.of())
                            .withReservedPositions(
                                    isComplete
                                            ? group.reservedPositions()
                                            : beyondLostReplicas(group));
        }
        return next.withVersion(Math.max(next.version(), version) + 1);
    }

    /**
     * Creates the group's next strategy epoch. Its start point has the last master's term and log
     * index 0, so a replica that returns later quarantines every entry that it truncates. The
     * epoch's first master keeps its entire log if that log ends in the last master's term or a
     * later one.
     */
    private Era nextEpoch(GroupRecord group) {
        Term last =
                Stream.of(lastKnownTerm(group), log(group).term())
                        .max(Comparator.naturalOrder())
                        .orElseThrow();
        return new Era(
                isSelfElected(group) ? SYNC : strategy(group),
                false,
                Term.of(last.promotion(), last.generation() + GENERATION_GAP, 0),
                new LogEnd(0, termOfLastMaster(group), 0),
                Map.of());
    }

    /**
     * Returns the term of the last known master. If a log ends in this term or a later one, no
     * known master has overwritten any of its entries.
     */
    private Term termOfLastMaster(GroupRecord group) {
        return wasInSync(group) && logs.containsKey(group.group())
                ? log(group).term()
                : lastKnownTerm(group);
    }

    private Reach beyondLostReplicas(GroupRecord group) {
        long used = log(group).position();
        if (group.reservedPositions().limit() != Reach.ANY.limit()) {
            used = Math.max(used, group.reservedPositions().limit());
        }
        if (isSelfElected(group) && !logs.containsKey(group.group())) {
            used = Math.max(used, UNKNOWN_POSITION);
        }
        return new Reach(used + POSITION_GAP, used + POSITION_GAP + 1);
    }

    /** Returns whether a group continues from a log on this node, in a new strategy epoch. */
    public boolean restartsFromLocalLog(GroupRecord group) {
        return !keepsMajority(group) && survivors(group).contains(self);
    }

    /**
     * Returns whether the whole local log is treated as committed. That is the case if this node
     * has the only surviving replica and no later master is known. Records beyond the known
     * committed position may have been acknowledged, so they are kept.
     */
    public boolean commitsWholeLog(GroupRecord group) {
        return survivors(group).size() == 1 && keepsWholeLog(group);
    }

    /**
     * Returns whether the group keeps the uncommitted tail of its log, which requires that the
     * elected log reaches the last master's term. Checking the local log is enough, because the
     * elected log is at least as long.
     */
    private boolean keepsWholeLog(GroupRecord group) {
        return restartsFromLocalLog(group)
                && log(group).term().compareTo(termOfLastMaster(group)) >= 0;
    }

    /** Returns a description of what the recovery does to each broker group. */
    public List<GroupPlan> plans() {
        return before.groups().values().stream()
                .map(group ->
                        new GroupPlan(
                                group.group(),
                                group.options().getOrDefault("strategy", strategy(group)),
                                survivors(group),
                                loss(group)))
                .toList();
    }

    private String loss(GroupRecord group) {
        Set<NodeId> survivors = survivors(group);
        if (survivors.isEmpty()) {
            return "ALL messages: no replica survives";
        }
        if (keepsMajority(group) || survivors.size() == group.members().size()) {
            return "nothing";
        }
        if (isSelfElected(group)) {
            return "messages that only the lost majority had";
        }
        if (survivors.stream().noneMatch(group::hasAllCommitted)) {
            return "all messages since the survivors fell out of sync";
        }
        if (!keepsWholeLog(group)) {
            return "the last messages of the lost master; those that a survivor has may move to the"
                    + " quarantine";
        }
        boolean isAsync = group.options().getOrDefault("strategy", strategy(group)).equals(ASYNC);
        return isAsync && survivors.stream().noneMatch(node -> node.equals(group.master()))
                ? "the last messages of the lost master"
                : "nothing, unless the lost nodes continued without this one";
    }

    private boolean wasInSync(GroupRecord group) {
        return !isSelfElected(group) && group.hasAllCommitted(self);
    }

    private Term lastKnownTerm(GroupRecord group) {
        return Stream.concat(
                        Stream.of(group.term()),
                        before.elections().of(group.group()).stream().map(Election::term))
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    private LogEnd log(GroupRecord group) {
        return logs.getOrDefault(group.group(), LogEnd.EMPTY);
    }

    private Set<NodeId> survivors(GroupRecord group) {
        Set<NodeId> survivors = new TreeSet<>(group.members());
        survivors.removeAll(lost);
        if (!logs.containsKey(group.group())) {
            survivors.remove(self);
        }
        return survivors;
    }

    private boolean keepsMajority(GroupRecord group) {
        return isSelfElected(group)
                && survivors(group).size() >= VoterSet.majority(group.members().size());
    }

    /**
     * Returns whether a group elects its own master, as under raft. {@link
     * GroupRecord#isSelfElected} is also true for a group that has never started, because it has no
     * registrations. This method therefore checks the strategy too.
     */
    private boolean isSelfElected(GroupRecord group) {
        return group.isSelfElected() && !Set.of(SYNC, ASYNC).contains(strategy(group));
    }

    private String strategy(GroupRecord group) {
        return group.strategyEpoch().isFirst()
                ? initialStrategies.getOrDefault(group.group(), SYNC)
                : group.strategyEpoch().strategy();
    }
}
