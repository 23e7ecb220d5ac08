package io.waystation.drlink.stream;

import io.waystation.drlink.net.LinkClient;
import io.waystation.drlink.protocol.Bandwidth;
import io.waystation.drlink.protocol.RecordStream;
import io.waystation.internal.site.LogPoint;
import io.waystation.internal.site.LogSource;
import io.waystation.internal.site.SiteEpoch;
import io.waystation.internal.site.SiteGroup;
import io.waystation.internal.site.SiteStatus;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The mirror's end of one record stream. The caller's thread receives the reads. A second thread
 * confirms each commit, and closes the connection when it has become obsolete, even while the
 * caller is blocked on a primary that does not respond. Not thread-safe.
 */
public final class RecordReceiver implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RecordReceiver.class);
    private static final long CHECK_INTERVAL_NS =
            TimeUnit.MILLISECONDS.toNanos(RecordStream.HEARTBEAT_MS);

    private final SiteGroup group;
    private final Primary primary;
    private final Bandwidth bandwidth;
    private final MirrorAppender appender;
    private final BooleanSupplier isCurrent;
    private final RecordStream stream;
    private final RecordStream.Request request;
    private final CountDownLatch startEnded = new CountDownLatch(1);
    private boolean isStarted;
    private volatile boolean isClosed;

    /**
     * The connection settings for the primary's master.
     *
     * @param silenceMs the time without data after which a started stream ends
     */
    public record Primary(LinkClient client, Bandwidth bandwidth, int silenceMs) {}

    /**
     * Prepares a stream, which the first call to {@link #next} connects.
     *
     * @param epoch the mirror's site epoch
     * @param appender a new appender, to which the caller passes the records
     * @param isCurrent returns false once this node should no longer follow that primary; called on
     *     another thread
     */
    public RecordReceiver(
            SiteGroup group,
            SiteEpoch epoch,
            Primary primary,
            MirrorAppender appender,
            BooleanSupplier isCurrent) {
        this.group = group;
        this.primary = primary;
        this.bandwidth = primary.bandwidth;
        this.appender = appender;
        this.isCurrent = isCurrent;
        stream = new RecordStream(primary.client.newStream());
        LogPoint start = appender.received();
        request =
                new RecordStream.Request(
                        epoch.logId(),
                        epoch.number(),
                        new RecordStream.Feedback(start, bytesLimit(start.bytes())));
    }

    /**
     * Waits briefly for the next read, which may have no records. Returns empty if the stream has
     * ended and the mirror should open another.
     */
    public Optional<LogSource.Read> next() {
        try {
            return Optional.of(
                    isStarted ? stream.receiveRead(bandwidth, primary.silenceMs) : start());
        } catch (WaystationException e) {
            // Report a failure only if a new stream cannot be started either.
            if (isClosed || (isStarted && e.category() == Category.RETRY)) {
                LOG.debug("Stopped receiving the records of group {}", group.name(), e);
                return Optional.empty();
            }
            throw e;
        }
    }

    private LogSource.Read start() {
        Thread.ofPlatform().daemon().name("dr-feedback-" + group.name()).start(this::supervise);
        LogSource.Read first = stream.start(primary.client, group.name(), request, bandwidth);
        isStarted = true;
        if (first.match() == LogSource.Match.PREFIX) {
            startEnded.countDown();
        }
        return first;
    }

    private void supervise() {
        try {
            while (!startEnded.await(CHECK_INTERVAL_NS, TimeUnit.NANOSECONDS)) {
                if (!isCurrent.getAsBoolean()) {
                    return;
                }
            }
            sendFeedback();
        } catch (WaystationException e) {
            LOG.debug("Stopped confirming the records of group {}", group.name(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            close();
        }
    }

    private void sendFeedback() {
        RecordStream.Feedback last = request.start();
        long checkedNs = System.nanoTime();
        while (!isClosed) {
            long delayMs = bandwidth.delayMs();
            LogPoint committed =
                    appender.awaitCommit(
                            last.committed(),
                            delayMs == 0
                                    ? RecordStream.HEARTBEAT_MS
                                    : Math.min(delayMs + 1, RecordStream.HEARTBEAT_MS));
            if (group.status().filter(SiteStatus::isMaster).isEmpty()) {
                return;
            }
            last = new RecordStream.Feedback(committed, bytesLimit(last.bytesLimit()));
            stream.sendFeedback(last);
            if (System.nanoTime() - checkedNs >= CHECK_INTERVAL_NS) {
                checkedNs = System.nanoTime();
                if (!isCurrent.getAsBoolean()) {
                    return;
                }
            }
        }
    }

    /**
     * Advances the window, unless the bandwidth is used up. Throttling therefore delays records,
     * but never a confirmation.
     */
    private long bytesLimit(long previous) {
        long limit = appender.received().bytes() + bandwidth.windowBytes();
        return bandwidth.delayMs() == 0 ? limit : Math.min(previous, limit);
    }

    /** Closes the connection. Thread-safe. */
    @Override
    public void close() {
        isClosed = true;
        startEnded.countDown();
        stream.close();
    }
}
