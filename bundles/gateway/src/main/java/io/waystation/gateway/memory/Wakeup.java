package io.waystation.gateway.memory;

import io.netty.channel.Channel;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/** Schedules an action on a connection's thread, unless it is scheduled already. Thread-safe. */
public final class Wakeup implements Runnable {
    private final Channel channel;
    private final Runnable action;
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    public Wakeup(Channel channel, Runnable action) {
        this.channel = channel;
        this.action = action;
    }

    @Override
    public void run() {
        if (!isScheduled.compareAndSet(false, true)) {
            return;
        }
        try {
            channel.eventLoop()
                    .execute(() -> {
                        isScheduled.set(false);
                        action.run();
                    });
        } catch (RejectedExecutionException stopping) {
            // The connection ends with its thread.
        }
    }
}
