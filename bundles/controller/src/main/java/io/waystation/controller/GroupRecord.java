package io.waystation.controller;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.Era;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.GroupWish;
import io.waystation.spi.mastership.Reach;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The controller's state of one broker group. Immutable.
 *
 * @param members the nodes that host a replica, preferred master first
 * @param version increases with every change that must be sent to the replicas
 * @param term the term of the last election
 * @param master the replica elected in that term; null if there is none or it has restarted since
 * @param inSync the in-sync set; each member has every committed entry, provided that its data is
 *     {@linkplain Registration#isComplete complete}
 * @param leftInDoubt the replicas that were removed from the in-sync set because they registered
 *     with possible data loss. Cleared when a new in-sync set is decided
 * @param registrations the last registration of each member that has registered
 * @param uncleanCandidate the replica that an operator has permitted to win one unclean election,
 *     or null
 * @param options the group's options from the configuration document, by name
 * @param strategyEpoch the current strategy epoch
 * @param reservedPositions the log positions reserved for the master
 */
public record GroupRecord(
        GroupName group,
        List<NodeId> members,
        long version,
        Term term,
        @Nullable NodeId master,
        Phase phase,
        Set<NodeId> inSync,
        Set<NodeId> leftInDoubt,
        Map<NodeId, Registration> registrations,
        @Nullable NodeId uncleanCandidate,
        Map<String, String> options,
        Era strategyEpoch,
        Reach reservedPositions) {

    /**
     * Indicates how reliable the in-sync set is, which determines how the next master is elected.
     */
    public enum Phase {
        /**
         * The group is new to the controller. The election waits for all members, and then elects
         * the replica with the longest log.
         */
        ADOPTING,
        /**
         * No replica is known to have every committed entry. The election waits for the whole
         * in-sync set, and then elects the replica with the longest log. Entries may have been
         * lost, which the new term indicates with a higher generation number.
         */
        IN_DOUBT,
        /** Every in-sync replica whose data is complete has every committed entry. */
        SETTLED
    }

    public GroupRecord {
        members = List.copyOf(members);
        inSync = Collections.unmodifiableSet(new TreeSet<>(inSync));
        leftInDoubt = Collections.unmodifiableSet(new TreeSet<>(leftInDoubt));
        registrations = Collections.unmodifiableMap(new TreeMap<>(registrations));
        options = Collections.unmodifiableMap(new TreeMap<>(options));
    }

    static GroupRecord of(GroupName group, List<NodeId> members, Map<String, String> options) {
        return new GroupRecord(
                group,
                members,
                1,
                Term.NONE,
                null,
                Phase.ADOPTING,
                new TreeSet<>(members),
                Set.of(),
                Map.of(),
                null,
                options,
                Era.FIRST,
                Reach.ANY);
    }

    /** Returns the part of this record that is sent to the replicas. */
    public GroupDecision decision() {
        Map<NodeId, Long> numbers = new TreeMap<>();
        for (NodeId member : members) {
            Registration registration = registrations.get(member);
            numbers.put(member, registration == null ? 0L : registration.number());
        }
        return new GroupDecision(
                group,
                version,
                term,
                master,
                inSync,
                numbers,
                options,
                strategyEpoch,
                reservedPositions);
    }

    /**
     * Returns the group's desired state, which is sent to the replicas if they elect their master
     * themselves.
     */
    public GroupWish desiredState() {
        return new GroupWish(
                desiredMembers(),
                Set.copyOf(Configuration.nodes(options, Configuration.DRAINED)),
                options,
                strategyEpoch);
    }

    /**
     * Returns the members listed in the configuration document, or the current members if it lists
     * none. The member list in the node settings applies only when the group is created, because it
     * can differ on nodes that join later.
     */
    public List<NodeId> desiredMembers() {
        List<NodeId> configured = Configuration.nodes(options, Configuration.MEMBERS);
        return configured.isEmpty() ? members : configured;
    }

    /**
     * Returns whether the replicas elect their master themselves, without the controller. Only
     * strategy epochs after the first store this flag. In the first epoch, a group without
     * registrations is assumed to elect its own master, because the replicas of such a group never
     * register.
     */
    public boolean isSelfElected() {
        return strategyEpoch.isFirst() ? registrations.isEmpty() : strategyEpoch.isSelfElected();
    }

    /**
     * Returns whether no master has been elected in this strategy epoch yet, in which case no lease
     * exists.
     */
    public boolean isBeforeFirstElection() {
        return term.equals(strategyEpoch.since());
    }

    /**
     * Returns whether the given incarnation id, which identifies one start of a replica, is the one
     * that the node's replica registered last.
     */
    public boolean isRegistered(NodeId node, long start) {
        Registration registration = registrations.get(node);
        return registration != null && registration.incarnation() == start;
    }

    /**
     * Returns whether a replica may become master: it {@linkplain #hasAllCommitted has all
     * committed entries}, and no other such replica has a lower {@linkplain #masterPenalty
     * penalty}.
     */
    public boolean isElectable(NodeId node) {
        return isElectable(node, inSync);
    }

    /**
     * Returns whether a replica may become master, comparing its election penalty only with those
     * of the reachable replicas.
     */
    public boolean isElectable(NodeId node, Set<NodeId> reachable) {
        return hasAllCommitted(node)
                && reachable.stream()
                        .noneMatch(other ->
                                hasAllCommitted(other)
                                        && masterPenalty(other) < masterPenalty(node));
    }

    /**
     * Returns a node's penalty in this group's master elections, as defined by {@link
     * Configuration#masterPenalty}. Lower is better, and 0 means no penalty.
     */
    public int masterPenalty(NodeId node) {
        return Configuration.masterPenalty(options, node);
    }

    /** Returns whether a node is drained, which means that it should host no master. */
    public boolean isDrained(NodeId node) {
        return Configuration.nodes(options, Configuration.DRAINED).contains(node);
    }

    /** Returns whether a replica is known to have every committed entry. */
    public boolean hasAllCommitted(NodeId node) {
        Registration registration = registrations.get(node);
        return phase == Phase.SETTLED
                && inSync.contains(node)
                && registration != null
                && registration.isComplete();
    }

    /**
     * Returns whether all replicas in {@link #inSync} and {@link #leftInDoubt} have registered with
     * their original data directories.
     */
    public boolean haveAllReturned() {
        return Stream.concat(inSync.stream(), leftInDoubt.stream())
                .allMatch(node -> {
                    Registration registration = registrations.get(node);
                    return registration != null && registration.hasSameData();
                });
    }

    /**
     * Returns the next version of this record, with the given members.
     *
     * @param newInSync the in-sync replicas that remain members
     */
    GroupRecord withMembers(List<NodeId> newMembers, Set<NodeId> newInSync) {
        Draft next = new Draft(version + 1);
        next.members = newMembers;
        next.inSync = newInSync;
        next.leftInDoubt = new TreeSet<>(leftInDoubt);
        next.leftInDoubt.retainAll(newMembers);
        next.registrations = new TreeMap<>(registrations);
        next.registrations.keySet().retainAll(newMembers);
        return next.record();
    }

    GroupRecord withRegistration(NodeId node, Registration registration) {
        Draft next = new Draft(version + 1);
        next.master = node.equals(master) ? null : master;
        next.registrations = new TreeMap<>(registrations);
        next.registrations.put(node, registration);
        return next.record();
    }

    /**
     * Returns a copy with the given phase, in-sync set and {@link #leftInDoubt} replicas. The
     * version is not incremented.
     */
    public GroupRecord withProvisionalInSync(
            Phase newPhase, Set<NodeId> newInSync, Set<NodeId> newLeftInDoubt) {
        Draft next = new Draft(version);
        next.phase = newPhase;
        next.inSync = newInSync;
        next.leftInDoubt = newLeftInDoubt;
        return next.record();
    }

    /**
     * Returns the next version of this record, with the given in-sync set and the phase {@link
     * Phase#SETTLED}. From now on, the data of the replicas in {@code newlyTrusted} counts as
     * {@linkplain Registration#isComplete complete}.
     */
    GroupRecord withInSync(Collection<NodeId> newInSync, Collection<NodeId> newlyTrusted) {
        Draft next = new Draft(version + 1);
        next.settle(newInSync);
        next.registrations = new TreeMap<>(registrations);
        newlyTrusted.forEach(node ->
                next.registrations.computeIfPresent(node, (key, current) -> current.trusted()));
        return next.record();
    }

    /**
     * Returns a copy with a new master. The version is unchanged, because the same command has
     * already incremented it for the in-sync set.
     */
    GroupRecord withMaster(NodeId newMaster, Term newTerm, Reach newReservation) {
        Draft next = new Draft(version);
        next.master = newMaster;
        next.term = newTerm;
        next.reservedPositions = newReservation;
        return next.record();
    }

    public GroupRecord withVersion(long newVersion) {
        return new Draft(newVersion).record();
    }

    GroupRecord withNextVersion() {
        return new Draft(version + 1).record();
    }

    GroupRecord withOptions(Map<String, String> newOptions) {
        if (newOptions.equals(options)) {
            return this;
        }
        Draft next = new Draft(version + 1);
        next.options = newOptions;
        return next.record();
    }

    /**
     * Returns the next version of this record, which starts a new strategy epoch. The group then
     * has no master, and its replicas must register again before the controller can elect one.
     *
     * @param holders the replicas that have the whole log; they form the new in-sync set
     */
    public GroupRecord withStrategyEpoch(Era newEpoch, Set<NodeId> holders) {
        Draft next = new Draft(version + 1);
        next.strategyEpoch = newEpoch;
        next.term = newEpoch.since();
        next.master = null;
        next.settle(holders);
        next.registrations = Map.of();
        next.reservedPositions =
                new Reach(reservedPositions.start(), newEpoch.start().position() + 1);
        return next.record();
    }

    /**
     * Returns a copy that permits an unclean election of the candidate until the record next
     * changes.
     */
    GroupRecord withUncleanCandidate(NodeId candidate) {
        Draft next = new Draft(version);
        next.uncleanCandidate = candidate;
        return next.record();
    }

    /**
     * Returns the next version of this record, with the given log positions reserved for the
     * master.
     */
    public GroupRecord withReservedPositions(Reach newReservation) {
        Draft next = new Draft(version + 1);
        next.reservedPositions = newReservation;
        return next.record();
    }

    /**
     * A mutable copy from which a changed record is built. It omits the unclean candidate, so any
     * change revokes that permission.
     */
    private final class Draft {
        private final long version;
        private List<NodeId> members = GroupRecord.this.members;
        private Term term = GroupRecord.this.term;
        private @Nullable NodeId master = GroupRecord.this.master;
        private Phase phase = GroupRecord.this.phase;
        private Set<NodeId> inSync = GroupRecord.this.inSync;
        private Set<NodeId> leftInDoubt = GroupRecord.this.leftInDoubt;
        private Map<NodeId, Registration> registrations = GroupRecord.this.registrations;
        private @Nullable NodeId uncleanCandidate;
        private Map<String, String> options = GroupRecord.this.options;
        private Era strategyEpoch = GroupRecord.this.strategyEpoch;
        private Reach reservedPositions = GroupRecord.this.reservedPositions;

        Draft(long version) {
            this.version = version;
        }

        void settle(Collection<NodeId> decided) {
            phase = Phase.SETTLED;
            inSync = new TreeSet<>(decided);
            leftInDoubt = Set.of();
        }

        GroupRecord record() {
            return new GroupRecord(
                    group,
                    members,
                    version,
                    term,
                    master,
                    phase,
                    inSync,
                    leftInDoubt,
                    registrations,
                    uncleanCandidate,
                    options,
                    strategyEpoch,
                    reservedPositions);
        }
    }
}
