package io.waystation.wire.net;

import io.netty.channel.EventLoop;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.concurrent.ScheduledFuture;
import io.waystation.wire.RemotingCommand;

import org.jspecify.annotations.Nullable;

import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The calls in flight on one connection, by correlation id (RocketMQ's {@code opaque}). Only the
 * I/O thread may access the table; reserving and unreserving slots is thread-safe. One timer tracks
 * the earliest deadline.
 */
final class PendingCalls {

    private final int max;
    private final EventLoop loop;
    private final AtomicInteger reserved = new AtomicInteger();
    private final IntObjectHashMap<PendingCall> calls = new IntObjectHashMap<>();
    private int lastOpaque;
    private @Nullable ScheduledFuture<?> timer;
    private long timerNs;

    PendingCalls(int max, EventLoop loop) {
        this.max = max;
        this.loop = loop;
    }

    /** Reserves a slot for a call. Returns false if the limit is reached. Thread-safe. */
    boolean reserve() {
        if (reserved.incrementAndGet() > max) {
            reserved.decrementAndGet();
            return false;
        }
        return true;
    }

    /** Releases a reserved slot. Thread-safe. */
    void unreserve() {
        reserved.decrementAndGet();
    }

    /** Adds a call that has a reserved slot, and returns the correlation id for its request. */
    int add(PendingCall call) {
        do {
            lastOpaque = lastOpaque == Integer.MAX_VALUE ? 1 : lastOpaque + 1;
        } while (calls.containsKey(lastOpaque));
        calls.put(lastOpaque, call);
        if (timer == null || call.deadlineNs - timerNs < 0) {
            scheduleTimer(call.deadlineNs);
        }
        return lastOpaque;
    }

    /** Completes the call that matches a response, or releases the response if there is none. */
    void complete(RemotingCommand response) {
        PendingCall call = remove(response.opaque());
        if (call == null) {
            response.release();
        } else {
            call.complete(response);
        }
    }

    @Nullable PendingCall remove(int opaque) {
        PendingCall call = calls.remove(opaque);
        if (call != null) {
            unreserve();
        }
        return call;
    }

    private void scheduleTimer(long deadlineNs) {
        stopTimer();
        timerNs = deadlineNs;
        long delayNs = Math.max(0, deadlineNs - System.nanoTime());
        timer = loop.schedule(this::expire, delayNs, TimeUnit.NANOSECONDS);
    }

    private void stopTimer() {
        ScheduledFuture<?> running = timer;
        timer = null;
        if (running != null) {
            running.cancel(false);
        }
    }

    private void expire() {
        timer = null;
        long nowNs = System.nanoTime();
        long earliestNs = Long.MAX_VALUE;
        Iterator<PendingCall> each = calls.values().iterator();
        while (each.hasNext()) {
            PendingCall call = each.next();
            long leftNs = call.deadlineNs - nowNs;
            if (leftNs > 0) {
                earliestNs = Math.min(earliestNs, leftNs);
            } else {
                each.remove();
                unreserve();
                call.fail(CallException.Reason.TIMEOUT, "the request timed out");
            }
        }
        if (!calls.isEmpty() && timer == null) {
            scheduleTimer(nowNs + earliestNs);
        }
    }

    /** Fails all calls because the connection has closed. */
    void failAll(String reason) {
        stopTimer();
        for (PendingCall call : calls.values().toArray(new PendingCall[0])) {
            unreserve();
            call.fail(CallException.Reason.CLOSED, reason);
        }
        calls.clear();
    }
}
