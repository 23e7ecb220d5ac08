package io.waystation.controller.protocol;

import io.waystation.controller.GroupCommand.Reaffirm;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.admin.ReplicaView;
import io.waystation.spi.GroupName;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Detects that running replicas have applied later decisions than the controller leader has stored.
 * This happens, for example, when the only voter restarts from an outdated copy of its disk. The
 * replicas then ignore the controller until its group version exceeds theirs. To recover, the
 * leader first forces an election if a replica has a later term, and then raises the group version.
 * Not thread-safe.
 */
final class RollbackDetector {
    /**
     * How long a replica must stay ahead of the leader's stored decision before the leader assumes
     * a rollback. Being ahead briefly is normal, because a replica can receive a decision from
     * another voter just before the leader applies it.
     */
    private static final long GRACE_PERIOD_NS = 1_000_000_000;

    private final Map<GroupName, Long> behindSinceNs = new HashMap<>();
    private final Set<GroupName> staleTerms = new HashSet<>();

    /**
     * Returns the command that raises the group's version towards that of its replicas, or null if
     * no such command is needed now.
     */
    @Nullable Reaffirm check(GroupRecord group, List<ReplicaView> replicas, long nowNs) {
        staleTerms.remove(group.group());
        if (replicas.stream().noneMatch(replica -> isAhead(group, replica))) {
            behindSinceNs.remove(group.group());
            return null;
        }
        if (nowNs - behindSinceNs.computeIfAbsent(group.group(), key -> nowNs) < GRACE_PERIOD_NS) {
            return null;
        }
        if (replicas.stream().anyMatch(replica -> hasLaterTerm(group, replica))) {
            staleTerms.add(group.group());
            return null;
        }
        return new Reaffirm(group.group(), group.version());
    }

    /**
     * Returns whether the group needs an election to raise its term above the replicas' terms. If
     * so, the leader must let the master's lease expire.
     */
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
