package io.waystation.management.cluster;

import io.waystation.controller.Election;

import java.time.Instant;

/** A master change, together with the name of its broker group. Immutable. */
public record MasterChange(String group, RoleChange change) {

    /** What happened to the group's master. */
    public enum Kind {
        FAILOVER,
        HANDOVER,
        /** The same node became the master again. */
        REELECTION,
        /**
         * Another node became the master after a change of strategy, a seeding or an unknown event.
         */
        OTHER
    }

    /** Classifies the change. One that may have lost messages is always a failover. */
    public Kind kind() {
        Election.Cause cause = Election.Cause.valueOf(change.cause());
        if (cause != Election.Cause.LOST_MESSAGES
                && !change.master().isEmpty()
                && change.master().equals(change.before())) {
            return Kind.REELECTION;
        }
        return switch (cause) {
            case HANDED_OVER,
                    YIELDED,
                    SLOW_DISK,
                    PORT_UNREACHABLE,
                    OPERATOR,
                    BALANCED,
                    AUTO_BALANCED,
                    DRAINED,
                    STOPPED ->
                    Kind.HANDOVER;
            case UNKNOWN, REPLICAS, FIRST, LOST, LOST_MESSAGES, STRATEGY, SEEDED ->
                    isFailover() ? Kind.FAILOVER : Kind.OTHER;
        };
    }

    /** Returns the time of the change in epoch milliseconds; 0 if it was not reported. */
    public long atMs() {
        String at = change.electedAt().isEmpty() ? change.servedAt() : change.electedAt();
        return at.isEmpty() ? 0 : Instant.parse(at).toEpochMilli();
    }

    /** Returns whether a master was replaced without a handover. */
    public boolean isFailover() {
        return switch (Election.Cause.valueOf(change.cause())) {
            case LOST, LOST_MESSAGES -> true;
            case REPLICAS -> !change.before().isEmpty() && !change.before().equals(change.master());
            default -> false;
        };
    }
}
