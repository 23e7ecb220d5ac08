package io.waystation.wire.net;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.FastThreadLocal;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;

/**
 * What other threads have for the connections of one I/O thread. Who adds to an empty outbox wakes
 * that thread, which then writes all there is and flushes each connection once. So the answers to a
 * group commit cost one wake-up and one write per connection. Bounded by the requests that are
 * unanswered and the calls in flight.
 */
final class Outbox {

    private static final FastThreadLocal<Outbox> CURRENT = new FastThreadLocal<>();

    /** While {@link #together} runs on a thread: those whose threads it has yet to wake. */
    private static final FastThreadLocal<@Nullable List<Outbox>> ASLEEP = new FastThreadLocal<>();

    private final EventLoop loop;
    private final AtomicReference<@Nullable Outgoing> newest = new AtomicReference<>();
    private final List<Connection> touched = new ArrayList<>();

    private Outbox(EventLoop loop) {
        this.loop = loop;
    }

    /** The outbox of the current thread, which is that loop's. */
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
            List<Outbox> asleep = ASLEEP.get();
            if (asleep == null) {
                wake();
            } else {
                asleep.add(this);
            }
        }
    }

    /** Runs what sends a lot: the I/O threads are woken when it is done. */
    static void together(Runnable sending) {
        List<Outbox> asleep = new ArrayList<>();
        ASLEEP.set(asleep);
        try {
            sending.run();
        } finally {
            ASLEEP.remove();
            asleep.forEach(Outbox::wake);
        }
    }

    private void wake() {
        try {
            loop.execute(this::drain);
        } catch (RejectedExecutionException e) {
            // The threads have ended: nobody will write any more.
            for (Outgoing lost = newest.getAndSet(null); lost != null; lost = lost.next) {
                Connection.drop(lost.command, lost.call);
            }
        }
    }

    private void drain() {
        Outgoing outgoing = oldestFirst(newest.getAndSet(null));
        for (; outgoing != null; outgoing = outgoing.next) {
            int queuedBytes = outgoing.command.bodyLength();
            if (outgoing.connection.write(outgoing.command, outgoing.call)) {
                touched.add(outgoing.connection);
            }
            outgoing.connection.flow().addResponseBytes(-queuedBytes);
        }
        for (Connection connection : touched) {
            connection.flush();
        }
        touched.clear();
    }

    private static @Nullable Outgoing oldestFirst(@Nullable Outgoing newest) {
        Outgoing oldest = null;
        Outgoing rest = newest;
        while (rest != null) {
            Outgoing next = rest.next;
            rest.next = oldest;
            oldest = rest;
            rest = next;
        }
        return oldest;
    }
}
