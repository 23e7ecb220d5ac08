package io.waystation.broker.group.produce;

import io.waystation.broker.group.command.CommandDispatcher;
import io.waystation.broker.group.command.Refusal;
import io.waystation.spi.env.SerialExecutor;

import java.util.concurrent.atomic.AtomicLong;

/** Queues sends for the group's executor, and limits their total size. Thread-safe. */
public final class SendQueue {
    /** Maximum total size of the sends that are queued and not yet written. */
    private static final long QUEUED_BYTES_MAX = 64L << 20;

    private final SerialExecutor executor;
    private final CommandDispatcher dispatcher;
    private final SendWriter writer;
    private final AtomicLong queuedBytes = new AtomicLong();

    public SendQueue(SerialExecutor executor, CommandDispatcher dispatcher, SendWriter writer) {
        this.executor = executor;
        this.dispatcher = dispatcher;
        this.writer = writer;
    }

    /** Stores messages. Refused immediately with {@code BUSY} if the queue is full. */
    public void send(SendCommand command) {
        long bytes = command.bytes();
        if (queuedBytes.addAndGet(bytes) > QUEUED_BYTES_MAX) {
            queuedBytes.addAndGet(-bytes);
            command.refused(Refusal.overloaded());
            return;
        }
        boolean isQueued =
                executor.execute(() -> {
                    queuedBytes.addAndGet(-bytes);
                    dispatcher.run(() -> writer.send(command), command);
                });
        if (!isQueued) {
            queuedBytes.addAndGet(-bytes);
            command.refused(Refusal.overloaded());
        }
    }

    /** Returns the size in bytes of the sends that are queued and not yet written. */
    public long queuedBytes() {
        return queuedBytes.get();
    }
}
