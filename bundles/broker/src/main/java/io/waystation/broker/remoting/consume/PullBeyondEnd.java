package io.waystation.broker.remoting.consume;

import io.waystation.broker.group.Refusal;
import io.waystation.broker.group.Reply;
import io.waystation.broker.remoting.BrokerContext;

import java.util.function.LongConsumer;

/**
 * A pull beyond the end of a queue as the master has applied it. A slave can apply and deliver a
 * message first, so the offset is out of range only if the master has not proposed that many
 * messages either. The actions run on a reader thread.
 *
 * @param await lets the pull wait for messages
 * @param outOfRange redirects the pull to the given offset
 */
record PullBeyondEnd(
        BrokerContext context, Pull pull, long from, Runnable await, LongConsumer outOfRange)
        implements Reply<Long> {

    void check() {
        context.engine().control().proposedEnd(pull.queueName(), this);
    }

    @Override
    public void done(Long proposedEnd) {
        long appliedEnd = pull.queue().nextOffset();
        run(from <= proposedEnd ? await : () -> outOfRange.accept(appliedEnd));
    }

    /** The end is unknown. The pull is checked again when the next message arrives. */
    @Override
    public void refused(Refusal refusal) {
        run(await);
    }

    private void run(Runnable action) {
        context.read(pull.channel(), pull.request(), action);
    }
}
