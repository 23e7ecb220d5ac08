package io.waystation.management.security.quota;

import io.waystation.internal.status.RateLimitCounts;
import io.waystation.management.Resource;
import io.waystation.management.core.connect.Replica;
import io.waystation.management.core.connect.ReplicaFacts;

import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/**
 * A quota, with what its rate limit has done since each node started. The counts cover the replicas
 * that responded. See {@link Quota} and {@link RateLimitCounts} for the components.
 */
public record QuotaStatus(
        Quota.Kind kind,
        String name,
        String topic,
        int messagesPerSecond,
        int backlogMessages,
        int delaySeconds,
        State state,
        long delayed,
        long refused) {
    /** Whether a rate limit has affected a request in the last ten seconds. */
    public enum State {
        LIMITING,
        IDLE,
        /** The master of some broker group has not reported the limit. */
        UNKNOWN
    }

    static QuotaStatus of(Quota quota, Collection<List<ReplicaFacts>> brokerGroups) {
        RateLimitCounts sum = RateLimitCounts.NONE;
        boolean isEveryMasterKnown = !brokerGroups.isEmpty();
        for (List<ReplicaFacts> replicas : brokerGroups) {
            boolean isMasterKnown = false;
            for (ReplicaFacts replica : replicas) {
                RateLimitCounts counts = replica.statistics().rateLimits().get(quota.key());
                if (counts != null) {
                    sum = sum.plus(counts);
                    isMasterKnown |= replica.state() == Replica.State.MASTER;
                }
            }
            isEveryMasterKnown &= isMasterKnown;
        }
        boolean isKnown = isEveryMasterKnown || quota.messagesPerSecond() == 0;
        State idle = isKnown ? State.IDLE : State.UNKNOWN;
        return new QuotaStatus(
                quota.kind(),
                quota.name(),
                quota.topic(),
                quota.messagesPerSecond(),
                quota.backlogMessages(),
                quota.delaySeconds(),
                sum.isActive() ? State.LIMITING : idle,
                sum.delayed(),
                sum.refused());
    }

    public Quota quota() {
        return new Quota(kind, name, topic, messagesPerSecond, backlogMessages, delaySeconds);
    }

    QuotaStatus restrictedTo(Predicate<Resource> isPermitted) {
        boolean isVisible =
                name.equals("*")
                        || isPermitted.test(
                                kind == Quota.Kind.CONSUME
                                        ? Resource.group(name)
                                        : Resource.CLUSTER);
        return new QuotaStatus(
                kind,
                isVisible ? name : "",
                topic,
                messagesPerSecond,
                backlogMessages,
                delaySeconds,
                state,
                delayed,
                refused);
    }
}
