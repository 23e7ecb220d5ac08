package io.waystation.broker.remoting.consume;

import io.waystation.broker.filter.MessageFilter;
import io.waystation.spi.store.QueueIndex;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.header.PullRequestHeader;
import io.waystation.wire.net.RemotingChannel;

/**
 * A validated pull request.
 *
 * @param queueKey the queue's internal id in the group's log
 * @param filter the subscription's filter
 * @param isHeld whether the pull has already been held for long polling
 * @param isAdmitted whether flow control has just admitted the pull
 * @param deadlineNs the monotonic time at which the long poll stops waiting for new messages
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
        long deadlineNs) {

    /**
     * Returns a copy of this pull that is marked as held for long polling. The copy must pass flow
     * control again before it is served.
     */
    Pull held() {
        return isHeld && !isAdmitted
                ? this
                : new Pull(
                        channel, request, header, queueKey, queue, filter, true, false, deadlineNs);
    }

    Pull admitted() {
        return new Pull(
                channel, request, header, queueKey, queue, filter, isHeld, true, deadlineNs);
    }
}
