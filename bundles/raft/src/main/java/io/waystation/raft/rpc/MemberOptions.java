package io.waystation.raft.rpc;

import com.alipay.sofa.jraft.option.NodeOptions;

import java.util.function.BooleanSupplier;

/**
 * SOFAJRaft's node options, extended with the group's channel. SOFAJRaft reads its timeouts
 * whenever it checks a peer, so they follow the {@link SilenceAllowance} without a change to its
 * timers.
 */
public final class MemberOptions extends NodeOptions {
    private final GroupChannel channel;
    private final BooleanSupplier isFollowing;

    /**
     * Creates the options.
     *
     * @param isFollowing returns whether another member is the leader and is connected
     */
    public MemberOptions(GroupChannel channel, BooleanSupplier isFollowing) {
        this.isFollowing = isFollowing;
        this.channel = channel;
    }

    GroupChannel channel() {
        return channel;
    }

    /**
     * Adds the allowance only for a follower. A first election, one after a crash and the end of a
     * failed hand-over use this timeout too, and must not be delayed.
     */
    @Override
    public int getElectionTimeoutMs() {
        return baseElectionTimeoutMs() + (isFollowing.getAsBoolean() ? channel.allowanceMs() : 0);
    }

    /** Returns the election timeout as it was set. */
    public int baseElectionTimeoutMs() {
        return super.getElectionTimeoutMs();
    }

    /** Returns how long a leader continues without responses from a majority. */
    @Override
    public int getLeaderLeaseTimeoutMs() {
        return super.getLeaderLeaseTimeoutMs() + channel.allowanceMs();
    }

    @Override
    public synchronized void setElectionTimeoutMs(int timeoutMs) {
        super.setElectionTimeoutMs(timeoutMs);
    }

    /**
     * Sets the election timeout to {@code timeoutMs} if it currently equals {@code expectedMs}.
     * This affects later reads of the option, but not timers that are already running.
     */
    public synchronized void replaceElectionTimeoutMs(int expectedMs, int timeoutMs) {
        if (baseElectionTimeoutMs() == expectedMs) {
            setElectionTimeoutMs(timeoutMs);
        }
    }
}
