package io.waystation.broker.remoting.consume;

import io.waystation.broker.filter.MessageFilter;
import io.waystation.broker.rate.Permits;
import io.waystation.internal.store.QueueIndex;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.header.PullRequestHeader;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;

/**
 * A validated pull request.
 *
 * @param queueKey the queue's internal id in the group's log
 * @param filter the subscription's filter
 * @param isHeld whether the pull has already been held for long polling
 * @param isAdmitted whether flow control has just admitted the pull
 * @param deadlineNs the monotonic time at which the long poll stops waiting for new messages
 * @param permits what the rate limit has granted; null if the pull has not passed the limit yet
 */
record Pull(
        RemotingChannel channel,
        RemotingCommand request,
        PullRequestHeader header,
        long queueKey,
        QueueIndex queue,
        MessageFilter filter,
        boolean isHeld,
        boolean isAdmitted,
        long deadlineNs,
        @Nullable Permits permits) {

    /**
     * Returns a copy of this pull that is marked as held for long polling. The copy must pass the
     * rate limit and flow control again before it is served.
     */
    Pull held() {
        returnPermits();
        return isHeld && !isAdmitted && permits == null
                ? this
                : new Pull(
                        channel,
                        request,
                        header,
                        queueKey,
                        queue,
                        filter,
                        true,
                        false,
                        deadlineNs,
                        null);
    }

    /** Returns a copy that has passed the rate limit, and possibly flow control. */
    Pull with(Permits granted, boolean passedFlowControl) {
        return new Pull(
                channel,
                request,
                header,
                queueKey,
                queue,
                filter,
                isHeld,
                passedFlowControl,
                deadlineNs,
                granted);
    }

    /** Returns the permits that this pull has not used to their rate limit. */
    void returnPermits() {
        if (permits != null) {
            permits.settle(0);
        }
    }
}
