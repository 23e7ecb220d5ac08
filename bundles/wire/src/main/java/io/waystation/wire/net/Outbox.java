package io.waystation.wire.net;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.FastThreadLocal;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The queue through which other threads pass outgoing commands to one I/O thread. Adding to an
 * empty outbox wakes that thread, which writes all commands and flushes each connection once. The
 * responses to a group commit therefore cost one wake-up and one write per connection. The queue's
 * size is bounded by the number of pending requests and calls in flight.
 *
 * <p>A single call, or the few responses of a small group commit to one connection, are instead
 * written by their sender, if the connection permits; see {@link DirectWriter}.
 */
final class Outbox {

    private static final FastThreadLocal<Outbox> CURRENT = new FastThreadLocal<>();

    /**
     * The outboxes whose wake-up is deferred while {@link #together} runs on the current thread.
     * Applications' threads read it too, and on them a Netty thread local would prevent the
     * unloading of this library.
     */
    private static final ThreadLocal<@Nullable List<Outbox>> DEFERRED_WAKE_UPS =
            new ThreadLocal<>();

    private final EventLoop loop;
    private final AtomicReference<@Nullable Outgoing> newest = new AtomicReference<>();
    private final List<FrameSender> touched = new ArrayList<>();

    /** Whether the I/O thread has taken commands that a direct write could overtake. */
    private volatile boolean isDraining;

    private Outbox(EventLoop loop) {
        this.loop = loop;
    }

    /** Returns the outbox of an event loop. Must be called on that loop's thread. */
    static Outbox of(EventLoop loop) {
        Outbox outbox = CURRENT.get();
        if (outbox == null) {
            outbox = new Outbox(loop);
            CURRENT.set(outbox);
        }
        return outbox;
    }

    void add(Outgoing outgoing) {
        Outgoing before;
        do {
            before = newest.get();
            outgoing.next = before;
        } while (!newest.compareAndSet(before, outgoing));
        if (before == null) {
            List<Outbox> deferred = DEFERRED_WAKE_UPS.get();
            if (deferred != null) {
                deferred.add(this);
            } else if (outgoing.call != null) {
                writeOrWake();
            } else {
                // More may follow at once, and direct writes would cost a system call for each.
                wake();
            }
        }
    }

    /** Runs a task, and defers waking the I/O threads for its sends until it has finished. */
    static void together(Runnable sending) {
        List<Outbox> deferred = new ArrayList<>();
        DEFERRED_WAKE_UPS.set(deferred);
        try {
            sending.run();
        } finally {
            // Cheaper than remove(), after which each commit would allocate a new entry.
            DEFERRED_WAKE_UPS.set(null);
            deferred.forEach(Outbox::writeOrWake);
        }
    }

    private void writeOrWake() {
        Outgoing last = newest.get();
        boolean isWritten =
                last != null
                        && !isDraining
                        && last.sender.writeDirectly(last, () -> newest.compareAndSet(last, null));
        if (!isWritten) {
            wake();
        }
    }

    private void wake() {
        try {
            loop.execute(this::drain);
        } catch (RejectedExecutionException e) {
            // The event loop has shut down, so the queued commands can never be written.
            for (Outgoing lost = newest.getAndSet(null); lost != null; lost = lost.next) {
                FrameSender.drop(lost.command, lost.call);
            }
        }
    }

    private void drain() {
        isDraining = true;
        Outgoing outgoing = Outgoing.oldestFirst(newest.getAndSet(null));
        for (; outgoing != null; outgoing = outgoing.next) {
            if (outgoing.sender.writeQueued(outgoing)) {
                touched.add(outgoing.sender);
            }
        }
        for (FrameSender sender : touched) {
            sender.flush();
        }
        touched.clear();
        isDraining = false;
    }
}
