package io.waystation.raft.rpc;

import com.alipay.sofa.jraft.option.NodeOptions;

/** SOFAJRaft's node options, extended with the group's channel. */
public final class MemberOptions extends NodeOptions {
    private final GroupChannel channel;

    public MemberOptions(GroupChannel channel) {
        this.channel = channel;
    }

    GroupChannel channel() {
        return channel;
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
        if (getElectionTimeoutMs() == expectedMs) {
            setElectionTimeoutMs(timeoutMs);
        }
    }
}
