package io.waystation.broker.remoting.consume;

import io.waystation.broker.filter.MessageFilter;
import io.waystation.spi.store.QueueIndex;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.header.PullRequestHeader;
import io.waystation.wire.net.RemotingChannel;

/**
 * A pull whose request is in order.
 *
 * @param queueName of the queue in the group's log
 * @param filter of the subscription
 * @param isHeld whether it was held before
 * @param isAdmitted whether flow control has just given it its turn
 * @param untilNs monotonic time up to which it may wait for messages
 */
record Pull(
        RemotingChannel channel,
        RemotingCommand request,
        PullRequestHeader header,
        long queueName,
        QueueIndex queue,
        MessageFilter filter,
        boolean isHeld,
        boolean isAdmitted,
        long untilNs) {

    /** The same, now that it is held. */
    Pull held() {
        return isHeld && !isAdmitted
                ? this
                : new Pull(
                        channel, request, header, queueName, queue, filter, true, false, untilNs);
    }

    Pull admitted() {
        return new Pull(channel, request, header, queueName, queue, filter, isHeld, true, untilNs);
    }
}
