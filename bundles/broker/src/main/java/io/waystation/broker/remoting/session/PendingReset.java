package io.waystation.broker.remoting.session;

import io.waystation.spi.env.NodeClock;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.net.RemotingChannel;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * An offset reset of one queue that running consumers have not applied yet. A consumer is first
 * <em>informed</em>, by a pull response or a request, and then <em>confirms</em> by pulling or
 * committing at that offset. Until then its commits are stale. Thread-safe.
 */
public final class PendingReset {
    /**
     * The confirmation timeout. RocketMQ's clients can need ten seconds per broker group, plus a
     * rebalance.
     */
    private static final long CONFIRM_NS = TimeUnit.MINUTES.toNanos(1);

    /** The consumers to which a reset applies. */
    public enum Scope {
        /** The group member that currently reads the queue. */
        GROUP,
        /** Each member of a broadcasting group. */
        EACH_MEMBER,
        /**
         * Each member of a broadcasting group that does not already start at the offset. Used for a
         * newly added queue.
         */
        ADDED_QUEUE
    }

    private final long offset;
    private final Scope scope;
    private final NodeClock clock;
    private final Set<RemotingChannel> unconfirmed = new HashSet<>();
    private final Set<RemotingChannel> informed = new HashSet<>();
    private final Set<RemotingChannel> redirected = new HashSet<>();
    private long deadlineNs;
    private boolean isCommitted;
    private boolean isOver;
    private boolean isInherited;
    private Runnable whenEnded = () -> {};

    public PendingReset(long offset, Scope scope, List<Member> members, NodeClock clock) {
        this.offset = offset;
        this.scope = scope;
        this.clock = clock;
        members.forEach(member -> unconfirmed.add(member.channel()));
        deadlineNs = clock.monotonicNs() + CONFIRM_NS;
    }

    /**
     * Creates a reset that an earlier master started. Its members are unknown, so any connection
     * that uses a different offset is treated as a member.
     */
    static PendingReset inherited(long offset, NodeClock clock) {
        PendingReset reset = new PendingReset(offset, Scope.GROUP, List.of(), clock);
        reset.isInherited = true;
        reset.committed();
        return reset;
    }

    /**
     * Sets a non-blocking action that runs when the reset is adopted or expires, unless it was
     * cancelled.
     */
    public synchronized void whenEnded(Runnable action) {
        whenEnded = action;
    }

    public long offset() {
        return offset;
    }

    /**
     * Returns the code of a redirecting pull response. Clients drop their buffer if the offset has
     * moved.
     */
    public int responseCode() {
        return scope == Scope.ADDED_QUEUE
                ? ResponseCode.PULL_RETRY_IMMEDIATELY
                : ResponseCode.PULL_OFFSET_MOVED;
    }

    /** Allows consumers to be informed, once the offset is in the log. */
    public synchronized void committed() {
        isCommitted = true;
    }

    public synchronized void cancel() {
        isOver = true;
    }

    synchronized boolean isOver() {
        return isOver;
    }

    /** Returns whether a consumer has yet to be informed. */
    public synchronized boolean concerns(RemotingChannel channel) {
        return isCommitted
                && !isOver
                && !informed.contains(channel)
                && (scope == Scope.GROUP || unconfirmed.contains(channel));
    }

    /** Returns whether any member has been informed. */
    public synchronized boolean isDelivered() {
        return isOver || !Collections.disjoint(informed, unconfirmed);
    }

    /** Records that the caller informs a consumer; returns false if that is unnecessary. */
    public synchronized boolean inform(RemotingChannel channel) {
        if (!concerns(channel)) {
            return false;
        }
        deadlineNs = clock.monotonicNs() + CONFIRM_NS;
        return informed.add(channel);
    }

    /** Records an offset query: a consumer that starts after the reset needs no redirect. */
    public synchronized void queried(RemotingChannel channel) {
        if (!isInherited && concerns(channel) && !unconfirmed.contains(channel)) {
            informed.add(channel);
        }
    }

    /** Records a pull, and returns whether the response must redirect it. */
    public synchronized boolean redirects(RemotingChannel channel, long from) {
        recognizeMember(channel, from);
        boolean hasStaleBuffer =
                scope != Scope.ADDED_QUEUE
                        && unconfirmed.contains(channel)
                        && !informed.contains(channel);
        if (from != offset || hasStaleBuffer) {
            if (inform(channel)) {
                return redirected.add(channel);
            }
            // The first redirect may have gone to a pull that the member had abandoned.
            return !isOver && redirected.contains(channel) && unconfirmed.contains(channel);
        }
        confirm(channel);
        return false;
    }

    /** Records a commit, and returns whether it would undo the reset. */
    synchronized boolean isStale(RemotingChannel channel, long committed) {
        recognizeMember(channel, committed);
        if (isOver || !unconfirmed.contains(channel)) {
            return false;
        }
        if (committed == offset && informed.contains(channel)) {
            confirm(channel);
        }
        return committed != offset;
    }

    /**
     * Ends the reset if it has timed out, and returns whether it is over. It waits without a time
     * limit for a connected member that does not pull.
     */
    synchronized boolean expire(boolean groupHasMembers) {
        boolean awaitsMember =
                (groupHasMembers || !isInherited)
                        && !(scope == Scope.GROUP && isDelivered())
                        && unconfirmed.stream()
                                .anyMatch(
                                        channel -> channel.isOpen() && !informed.contains(channel));
        if (!awaitsMember && deadlineNs - clock.monotonicNs() < 0) {
            end();
        }
        return isOver;
    }

    private void recognizeMember(RemotingChannel channel, long usedOffset) {
        if (isInherited && usedOffset != offset) {
            unconfirmed.add(channel);
        }
    }

    private void confirm(RemotingChannel channel) {
        if (isCommitted) {
            unconfirmed.remove(channel);
            if (scope == Scope.GROUP || unconfirmed.isEmpty()) {
                end();
            }
        }
    }

    private void end() {
        if (!isOver) {
            isOver = true;
            whenEnded.run();
        }
    }
}
