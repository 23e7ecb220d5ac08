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
 * A group as the controller knows it; immutable.
 *
 * @param members of the configuration, the preferred master first
 * @param version grows with every change that replicas are told of
 * @param term of the last election
 * @param master elected in that term, while its life goes on
 * @param inSync replicas each of which has every committed entry, as far as it is {@link
 *     Registration#isWhole whole}
 * @param leftInDoubt replicas that left the set because of what they reported, since it was last
 *     decided on what the set is
 * @param registrations of members that have reported
 * @param uncleanCandidate whom an operator lets be elected though it may lack something, once; null
 *     for nobody
 * @param options by name, as the configuration document sets them
 * @param era in which one strategy writes the log
 * @param reach where its master may write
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
        Era era,
        Reach reach) {

    /** What is known of the in-sync set. */
    public enum Phase {
        /** New here: nobody is elected before all members are back; then the longest log wins. */
        ADOPTING,
        /**
         * No replica is left that is known to have all: the set waits until all of it is back; then
         * the longest log wins, in a new generation.
         */
        IN_DOUBT,
        /** Every whole replica of the set has every committed entry. */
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

    /** What replicas are told. */
    public GroupDecision decision() {
        Map<NodeId, Long> numbers = new TreeMap<>();
        for (NodeId member : members) {
            Registration registration = registrations.get(member);
            numbers.put(member, registration == null ? 0L : registration.number());
        }
        return new GroupDecision(
                group, version, term, master, inSync, numbers, options, era, reach);
    }

    /** What replicas are told that elect their master themselves. */
    public GroupWish wish() {
        return new GroupWish(
                wanted(),
                Set.copyOf(Configuration.nodes(options, Configuration.DRAINED)),
                options,
                era);
    }

    /** Who shall be members. Settings only begin a group: nodes that join later have others. */
    public List<NodeId> wanted() {
        List<NodeId> wanted = Configuration.nodes(options, Configuration.MEMBERS);
        return wanted.isEmpty() ? members : wanted;
    }

    /**
     * Whether its replicas elect their master themselves. In the first era nobody has said so; but
     * such replicas never report.
     */
    public boolean isSelfElected() {
        return era.isFirst() ? registrations.isEmpty() : era.isSelfElected();
    }

    /** Whether nobody was elected in this era yet: then nobody has a lease either. */
    public boolean isNew() {
        return term.equals(era.since());
    }

    /** Whether a replica's last start was this one. */
    public boolean isRegistered(NodeId node, long start) {
        Registration registration = registrations.get(node);
        return registration != null && registration.start() == start;
    }

    /**
     * Whether a replica may become master: it {@linkplain #hasAll has all}, and there is nobody
     * else who has and whom an operator would {@linkplain #aversion rather} have.
     */
    public boolean isElectable(NodeId node) {
        return isElectable(node, inSync);
    }

    /** The same while only some replicas can be reached. */
    boolean isElectable(NodeId node, Set<NodeId> reachable) {
        return hasAll(node)
                && reachable.stream()
                        .noneMatch(other -> hasAll(other) && aversion(other) < aversion(node));
    }

    /** How little an operator wants this group's master on a node; 0 where it may be. */
    public int aversion(NodeId node) {
        return Configuration.aversion(options, node);
    }

    /** Whether an operator wants no master at all on a node. */
    public boolean isDrained(NodeId node) {
        return Configuration.nodes(options, Configuration.DRAINED).contains(node);
    }

    /** Whether a replica has every committed entry, for all that is known. */
    public boolean hasAll(NodeId node) {
        Registration registration = registrations.get(node);
        return phase == Phase.SETTLED
                && inSync.contains(node)
                && registration != null
                && registration.isWhole();
    }

    /** Whether all of the set, and all that left it in doubt, is back with the data it had. */
    public boolean isAllBack() {
        return Stream.concat(inSync.stream(), leftInDoubt.stream())
                .allMatch(
                        node -> {
                            Registration registration = registrations.get(node);
                            return registration != null && registration.isBack();
                        });
    }

    /**
     * @param newInSync those of the set that stay members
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

    /** The same version with another set that is not yet decided on. */
    GroupRecord withDoubt(Phase newPhase, Set<NodeId> newInSync, Set<NodeId> newLeftInDoubt) {
        Draft next = new Draft(version);
        next.phase = newPhase;
        next.inSync = newInSync;
        next.leftInDoubt = newLeftInDoubt;
        return next.record();
    }

    /** Decides on the set: what its new replicas have now is what counts. */
    GroupRecord withInSync(Collection<NodeId> newInSync, Collection<NodeId> newlyTrusted) {
        Draft next = new Draft(version + 1);
        next.settle(newInSync);
        next.registrations = new TreeMap<>(registrations);
        newlyTrusted.forEach(
                node -> next.registrations.computeIfPresent(node, (key, now) -> now.trusted()));
        return next.record();
    }

    /** Elects; the version is that of the set, which is decided on at the same time. */
    GroupRecord withMaster(NodeId newMaster, Term newTerm, Reach newReach) {
        Draft next = new Draft(version);
        next.master = newMaster;
        next.term = newTerm;
        next.reach = newReach;
        return next.record();
    }

    GroupRecord withVersion(long newVersion) {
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
     * Another strategy goes on with the log. Nobody is master, and whoever wants the controller to
     * elect has to report anew.
     *
     * @param holders replicas that have the whole log, each of which could go on alone
     */
    GroupRecord withEra(Era newEra, Set<NodeId> holders) {
        Draft next = new Draft(version + 1);
        next.era = newEra;
        next.term = newEra.since();
        next.master = null;
        next.settle(holders);
        next.registrations = Map.of();
        next.reach = new Reach(reach.start(), newEra.start().position() + 1);
        return next.record();
    }

    /** Until something else is decided. */
    GroupRecord withUncleanCandidate(NodeId candidate) {
        Draft next = new Draft(version);
        next.uncleanCandidate = candidate;
        return next.record();
    }

    /** Its master may write further. */
    GroupRecord withReach(Reach newReach) {
        Draft next = new Draft(version + 1);
        next.reach = newReach;
        return next.record();
    }

    /** This record before something in it changes; whom an operator permitted is void then. */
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
        private Era era = GroupRecord.this.era;
        private Reach reach = GroupRecord.this.reach;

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
                    era,
                    reach);
        }
    }
}
