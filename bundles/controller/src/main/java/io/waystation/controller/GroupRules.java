package io.waystation.controller;

import io.waystation.controller.GroupCommand.AlterInSync;
import io.waystation.controller.GroupCommand.ChangeStrategy;
import io.waystation.controller.GroupCommand.Configure;
import io.waystation.controller.GroupCommand.Elect;
import io.waystation.controller.GroupCommand.ExtendPositionLimit;
import io.waystation.controller.GroupCommand.HandOver;
import io.waystation.controller.GroupCommand.PermitUnclean;
import io.waystation.controller.GroupCommand.Reaffirm;
import io.waystation.controller.GroupCommand.Register;
import io.waystation.controller.GroupRecord.Phase;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.Era;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.NextEra;
import io.waystation.spi.mastership.Reach;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Applies group commands. The result depends only on the group and the command, so every voter
 * computes the same state.
 */
final class GroupRules {

    /**
     * The result of applying a command. The group is unchanged unless {@code verdict} is {@link
     * Verdict#CONFIRMED}.
     */
    record Result(Verdict verdict, GroupRecord group) {}

    private GroupRules() {}

    static Result apply(GroupRecord group, GroupCommand command) {
        return switch (command) {
            case Configure configure -> configure(group, configure);
            case Register register -> register(group, register);
            case AlterInSync alter -> alterInSync(group, alter);
            case Elect elect -> elect(group, elect);
            case HandOver handOver -> handOver(group, handOver);
            case ChangeStrategy change -> changeStrategy(group, change);
            case Reaffirm reaffirm ->
                    reaffirm.expectedVersion() == group.version()
                            ? confirmed(group.withNextVersion())
                            : new Result(Verdict.STALE_VERSION, group);
            case PermitUnclean permit ->
                    permit.expectedVersion() == group.version()
                            ? confirmed(group.withUncleanCandidate(permit.candidate()))
                            : new Result(Verdict.STALE_VERSION, group);
            case ExtendPositionLimit extend ->
                    extend.limit() > group.reservedPositions().limit()
                            ? confirmed(
                                    group.withReservedPositions(
                                            new Reach(
                                                    group.reservedPositions().start(),
                                                    extend.limit())))
                            : new Result(Verdict.ALREADY_APPLIED, group);
        };
    }

    private static Result configure(GroupRecord group, Configure command) {
        List<NodeId> members = command.members();
        if (members.equals(group.members())) {
            return new Result(Verdict.ALREADY_APPLIED, group);
        }
        // Skip the in-sync checks for a group that elects its own master, because its replication
        // strategy decides which members can be removed safely.
        boolean isSelfElected = group.isSelfElected();
        Set<NodeId> remaining = new TreeSet<>(isSelfElected ? members : group.inSync());
        remaining.retainAll(members);
        boolean isValid =
                new HashSet<>(members).size() == members.size()
                        && (isSelfElected
                                || remaining.equals(group.inSync())
                                || mayShrinkTo(group, remaining));
        return isValid
                ? confirmed(group.withMembers(members, remaining))
                : new Result(Verdict.INVALID, group);
    }

    /**
     * Returns whether removed members may also leave the in-sync set. This is safe because a commit
     * needs every in-sync replica, so the remaining ones have all committed entries. The master
     * must hand over before it is removed.
     */
    private static boolean mayShrinkTo(GroupRecord group, Set<NodeId> remaining) {
        NodeId master = group.master();
        return group.phase() == Phase.SETTLED && master != null && remaining.contains(master);
    }

    private static Result register(GroupRecord group, Register command) {
        NodeId node = command.node();
        if (!group.members().contains(node) || group.strategyEpoch().isSelfElected()) {
            return new Result(Verdict.NOT_A_MEMBER, group);
        }
        Registration before = group.registrations().get(node);
        if (before != null && before.incarnation() == command.incarnation()) {
            return new Result(Verdict.ALREADY_APPLIED, group);
        }
        boolean isTrusted = group.inSync().contains(node) || group.leftInDoubt().contains(node);
        long number = group.version() + 1;
        Registration registration =
                before != null && isTrusted
                        ? before.next(number, command.incarnation(), command.report())
                        : Registration.of(number, command.incarnation(), command.report())
                                .inEpoch(group.strategyEpoch());
        return confirmed(
                removeIfIncomplete(group.withRegistration(node, registration), node, registration));
    }

    /**
     * Removes a replica from the in-sync set if it may have lost entries. If it is the only in-sync
     * replica, the group enters {@link Phase#IN_DOUBT} instead.
     */
    private static GroupRecord removeIfIncomplete(
            GroupRecord group, NodeId node, Registration registration) {
        if (group.phase() != Phase.SETTLED
                || !group.inSync().contains(node)
                || registration.isComplete()) {
            return group;
        }
        Set<NodeId> rest = new TreeSet<>(group.inSync());
        rest.remove(node);
        Set<NodeId> left = new TreeSet<>(group.leftInDoubt());
        left.add(node);
        return rest.isEmpty()
                ? group.withProvisionalInSync(Phase.IN_DOUBT, left, Set.of())
                : group.withProvisionalInSync(Phase.SETTLED, rest, left);
    }

    private static Result alterInSync(GroupRecord group, AlterInSync command) {
        if (!command.master().equals(group.master()) || !command.term().equals(group.term())) {
            return new Result(Verdict.NOT_MASTER, group);
        }
        if (command.expectedVersion() != group.version()) {
            return new Result(Verdict.STALE_VERSION, group);
        }
        Set<NodeId> inSync = command.inSync();
        if (!inSync.contains(command.master())
                || !group.registrations().keySet().containsAll(inSync)) {
            return new Result(Verdict.INVALID, group);
        }
        Set<NodeId> joining = new TreeSet<>(inSync);
        joining.removeAll(group.inSync());
        return confirmed(group.withInSync(inSync, joining));
    }

    private static Result elect(GroupRecord group, Elect command) {
        if (command.expectedVersion() != group.version()) {
            return new Result(Verdict.STALE_VERSION, group);
        }
        NodeId candidate = command.candidate();
        if (!group.registrations().containsKey(candidate)) {
            return new Result(Verdict.NOT_A_MEMBER, group);
        }
        if (group.isElectable(candidate, command.ends().keySet())) {
            return elected(
                    group.withInSync(group.inSync(), List.of()),
                    candidate,
                    command.ends().values(),
                    false);
        }
        boolean isLongest = isLongestOfAll(group, command);
        boolean isPermitted = command.isUnclean() && candidate.equals(group.uncleanCandidate());
        if (!isLongest && !isPermitted) {
            return new Result(Verdict.NOT_ELECTABLE, group);
        }
        boolean isLossy = !isLongest || group.phase() == Phase.IN_DOUBT;
        List<NodeId> onlyCandidate = List.of(candidate);
        return elected(
                group.withInSync(onlyCandidate, onlyCandidate),
                candidate,
                command.ends().values(),
                isLossy);
    }

    private static Result handOver(GroupRecord group, HandOver command) {
        if (!command.master().equals(group.master()) || !command.term().equals(group.term())) {
            return new Result(Verdict.NOT_MASTER, group);
        }
        if (command.expectedVersion() != group.version()) {
            return new Result(Verdict.STALE_VERSION, group);
        }
        NodeId candidate = command.candidate();
        if (candidate.equals(group.master())) {
            return new Result(Verdict.ALREADY_APPLIED, group);
        }
        return group.isElectable(candidate)
                ? elected(
                        group.withInSync(group.inSync(), List.of()),
                        candidate,
                        List.of(command.end()),
                        false)
                : new Result(Verdict.NOT_ELECTABLE, group);
    }

    /**
     * Starts a new strategy epoch. A request made in an earlier epoch is rejected as stale. If the
     * controller elects the group's master, the request must also carry the current group version.
     * That proves that no other master has been elected, and that every in-sync replica has the
     * whole log.
     */
    private static Result changeStrategy(GroupRecord group, ChangeStrategy command) {
        NextEra next = command.next();
        if (next.before().compareTo(group.strategyEpoch().since()) < 0) {
            return new Result(Verdict.STALE_VERSION, group);
        }
        if (group.isSelfElected()) {
            return confirmed(
                    group.withStrategyEpoch(
                            nextEpoch(group, next, next.holders()), next.holders()));
        }
        if (!command.master().equals(group.master()) || !next.term().equals(group.term())) {
            return new Result(Verdict.NOT_MASTER, group);
        }
        return command.expectedVersion() == group.version()
                ? confirmed(
                        group.withStrategyEpoch(
                                nextEpoch(group, next, group.inSync()), group.inSync()))
                : new Result(Verdict.STALE_VERSION, group);
    }

    /**
     * Creates the next strategy epoch. A majority of its initial members determines the log's
     * content, so that majority must have the whole log. All registered replicas become initial
     * members if this condition holds for them. Otherwise only the replicas with the whole log are
     * included.
     */
    private static Era nextEpoch(GroupRecord group, NextEra next, Set<NodeId> holders) {
        Term last = later(next.term(), group.term());
        Map<NodeId, String> initialMembers = new TreeMap<>();
        group.registrations()
                .forEach((node, registration) ->
                        initialMembers.put(node, registration.report().identity().replicaId()));
        if (holders.size() <= initialMembers.size() / 2) {
            initialMembers.keySet().retainAll(holders);
        }
        return new Era(
                next.strategy(),
                next.isSelfElected(),
                Term.of(last.promotion(), last.generation() + 1, 0),
                next.end(),
                initialMembers);
    }

    private static boolean isLongestOfAll(GroupRecord group, Elect command) {
        LogEnd end = command.ends().get(command.candidate());
        return group.phase() != Phase.SETTLED
                && end != null
                && group.inSync().contains(command.candidate())
                && group.haveAllReturned()
                && command.ends().keySet().containsAll(group.inSync())
                && group.inSync().stream()
                        .allMatch(node -> end.compareTo(endOf(command.ends(), node)) >= 0);
    }

    private static LogEnd endOf(Map<NodeId, LogEnd> ends, NodeId node) {
        return ends.getOrDefault(node, LogEnd.EMPTY);
    }

    private static Result elected(
            GroupRecord group, NodeId candidate, Collection<LogEnd> ends, boolean isLossy) {
        List<LogEnd> all = new ArrayList<>(ends);
        group.registrations().values().forEach(each -> all.add(each.report().end()));
        Term last = group.term();
        long longest = 0;
        for (LogEnd end : all) {
            last = later(last, end.term());
            longest = Math.max(longest, end.position());
        }
        Term next =
                isLossy
                        ? Term.of(last.promotion(), last.generation() + 1, last.number() + 1)
                        : last.next();
        return confirmed(
                group.withMaster(
                        candidate,
                        next,
                        PositionLimits.forNewMaster(group.reservedPositions(), longest, isLossy)));
    }

    private static Term later(Term first, Term second) {
        return first.compareTo(second) >= 0 ? first : second;
    }

    private static Result confirmed(GroupRecord group) {
        return new Result(Verdict.CONFIRMED, group);
    }
}
