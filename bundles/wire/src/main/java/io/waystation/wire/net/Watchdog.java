package io.waystation.wire.net;

import io.netty.channel.Channel;
import io.netty.util.concurrent.ScheduledFuture;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/**
 * Closes a connection on which nothing arrives, or whose peer takes nothing; much sooner if it
 * holds memory that others are waiting for. Checks a few times per limit instead of noting the time
 * of each message. On the connection's I/O thread only.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Watchdog {

    private static final int LOOKS_PER_LIMIT = 4;
    private static final long CLOSE_MS = 1_000;

    /** While its pool is exhausted, a transfer must advance this much in each period. */
    private static final long PROGRESS_BYTES_MIN = 64 << 10;

    private static final long PROGRESS_PERIOD_MS = 2_000;

    private final Connection connection;
    private final Channel channel;
    private final RemotingOptions options;
    private final MemoryBudget budget;
    private final long periodMs;
    private @Nullable ScheduledFuture<?> timer;
    private boolean heard;
    private int silentLooks;
    private int stalledLooks;
    private long unsentBytes;
    private boolean hasSent;
    private boolean hasPartialFrame;
    private boolean isProgressCheckScheduled;

    // What the peer has yet to transfer in the current period.
    private long sendDueBytes;
    private long receiveDueBytes;

    Watchdog(Connection connection, Channel channel, RemotingOptions options, MemoryBudget budget) {
        this.budget = budget;
        this.connection = connection;
        this.channel = channel;
        this.options = options;
        periodMs = Math.max(1, Math.min(options.idleMs(), options.stallMs()) / LOOKS_PER_LIMIT);
    }

    void start() {
        timer =
                channel.eventLoop()
                        .scheduleWithFixedDelay(
                                this::look, periodMs, periodMs, TimeUnit.MILLISECONDS);
    }

    void received(int bytes, boolean endsInsideFrame) {
        heard = true;
        receiveDueBytes -= bytes;
        hasPartialFrame = endsInsideFrame;
        watchProgress();
    }

    void frameReceived() {
        receiveDueBytes = 0;
    }

    /** This side has paused reading, so the peer is not to blame for an incomplete frame. */
    void throttled() {
        receiveDueBytes = 0;
    }

    void queued(int bytes) {
        unsentBytes += bytes;
        watchProgress();
    }

    void sent(long bytes) {
        hasSent |= bytes > 0;
        unsentBytes -= bytes;
        sendDueBytes -= bytes;
    }

    private void watchProgress() {
        if (!isProgressCheckScheduled
                && (unsentBytes > 0 || hasPartialFrame)
                && connection.isOpen()) {
            isProgressCheckScheduled = true;
            sendDueBytes = Math.min(unsentBytes, PROGRESS_BYTES_MIN);
            receiveDueBytes = hasPartialFrame ? PROGRESS_BYTES_MIN : 0;
            channel.eventLoop()
                    .schedule(this::checkProgress, PROGRESS_PERIOD_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void checkProgress() {
        isProgressCheckScheduled = false;
        if (sendDueBytes > 0 && budget.responses.isExhausted()) {
            connection.reject("it does not read its responses, and the memory budget is exhausted");
        } else if (receiveDueBytes > 0
                && !connection.isPausedByOwner()
                && budget.requests.isExhausted()) {
            connection.reject(
                    "it does not complete its request, and the memory budget is exhausted");
        } else {
            watchProgress();
        }
    }

    private void look() {
        // A connection that is not read from cannot be heard.
        silentLooks = heard || connection.isPaused() ? 0 : silentLooks + 1;
        heard = false;
        stalledLooks = unsentBytes > 0 && !hasSent ? stalledLooks + 1 : 0;
        hasSent = false;
        if (silentLooks * periodMs >= options.idleMs()) {
            connection.reject("nothing received for " + options.idleMs() + " ms");
        } else if (stalledLooks * periodMs >= options.stallMs()) {
            connection.reject("it has read nothing for " + options.stallMs() + " ms");
        }
    }

    /** Closes the connection within a second, whether its peer reads or not. */
    void closeSoon() {
        channel.eventLoop().schedule(() -> channel.close(), CLOSE_MS, TimeUnit.MILLISECONDS);
    }

    void stop() {
        ScheduledFuture<?> running = timer;
        timer = null;
        if (running != null) {
            running.cancel(false);
        }
    }
}
