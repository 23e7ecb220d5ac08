package io.waystation.broker.remoting.consume;

import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.lifecycle.MasterQueries;
import io.waystation.broker.remoting.BrokerContext;

import java.util.function.LongConsumer;

/**
 * Handles a pull whose offset is beyond the last message that the master has applied to the queue.
 * Such an offset can be valid, because a slave can apply and deliver a message before the master
 * applies it. The offset is out of range only if it is also beyond the messages that the master has
 * proposed for replication. Both callbacks run on a reader thread.
 *
 * @param await holds the pull until messages arrive
 * @param outOfRange redirects the pull to the given offset
 */
record PullBeyondEnd(
        BrokerContext context,
        MasterQueries masterQueries,
        Pull pull,
        long from,
        Runnable await,
        LongConsumer outOfRange)
        implements Reply<Long> {

    void check() {
        masterQueries.proposedEnd(pull.queueKey(), this);
    }

    @Override
    public void done(Long proposedEnd) {
        long appliedEnd = pull.queue().nextOffset();
        run(from <= proposedEnd ? await : () -> outOfRange.accept(appliedEnd));
    }

    /**
     * Holds the pull, because the query for the queue's end offset was refused. The pull is checked
     * again when the next message arrives.
     */
    @Override
    public void refused(Refusal refusal) {
        run(await);
    }

    private void run(Runnable action) {
        context.read(pull.channel(), pull.request(), action);
    }
}
