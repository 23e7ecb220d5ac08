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
 * The calls in flight on one connection, by opaque. The table belongs to the I/O thread; only
 * {@link #reserve} is for all. One timer watches the earliest deadline.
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

    /** Takes a place for one more call; false if all are taken. Any thread. */
    boolean reserve() {
        if (reserved.incrementAndGet() > max) {
            reserved.decrementAndGet();
            return false;
        }
        return true;
    }

    /** Gives a place back that no call was added for. Any thread. */
    void unreserve() {
        reserved.decrementAndGet();
    }

    /** Adds a call that has its place and returns the opaque to send it with. */
    int add(PendingCall call) {
        do {
            lastOpaque = lastOpaque == Integer.MAX_VALUE ? 1 : lastOpaque + 1;
        } while (calls.containsKey(lastOpaque));
        calls.put(lastOpaque, call);
        if (timer == null || call.deadlineNs - timerNs < 0) {
            watch(call.deadlineNs);
        }
        return lastOpaque;
    }

    /** Finds the call of a response; a response that nobody waits for is released. */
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

    private void watch(long deadlineNs) {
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
            watch(nowNs + earliestNs);
        }
    }

    /** The connection is gone: no call gets a response. */
    void failAll(String reason) {
        stopTimer();
        for (PendingCall call : calls.values().toArray(new PendingCall[0])) {
            unreserve();
            call.fail(CallException.Reason.CLOSED, reason);
        }
        calls.clear();
    }
}
