package io.waystation.controller.protocol;

import io.waystation.controller.GroupCommand.Reaffirm;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.ReplicaView;
import io.waystation.spi.GroupName;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Lets a controller leader catch up with running replicas that know later decisions than it does,
 * as after the only voter has returned with an older disk. They ignore it until its version passes
 * theirs, and its term must pass theirs first. Not thread-safe.
 */
final class ForgottenDecisions {
    /** A replica can learn a decision from another voter just before the leader applies it. */
    private static final long CERTAIN_NS = 1_000_000_000;

    private final Map<GroupName, Long> behindSinceNs = new HashMap<>();
    private final Set<GroupName> staleTerms = new HashSet<>();

    /** Returns the command that raises the group's version, or null if none is due. */
    @Nullable Reaffirm check(GroupRecord group, List<ReplicaView> replicas, long nowNs) {
        staleTerms.remove(group.group());
        if (replicas.stream().noneMatch(replica -> isAhead(group, replica))) {
            behindSinceNs.remove(group.group());
            return null;
        }
        if (nowNs - behindSinceNs.computeIfAbsent(group.group(), key -> nowNs) < CERTAIN_NS) {
            return null;
        }
        if (replicas.stream().anyMatch(replica -> hasLaterTerm(group, replica))) {
            staleTerms.add(group.group());
            return null;
        }
        return new Reaffirm(group.group(), group.version());
    }

    /** Whether the master's lease must expire, so that an election passes the replicas' terms. */
    boolean needsElection(GroupName group) {
        return staleTerms.contains(group);
    }

    private static boolean isAhead(GroupRecord group, ReplicaView replica) {
        return replica.version() > group.version()
                || (replica.node().equals(group.master()) && hasLaterTerm(group, replica));
    }

    private static boolean hasLaterTerm(GroupRecord group, ReplicaView replica) {
        return replica.end().term().compareTo(group.term()) > 0;
    }
}
