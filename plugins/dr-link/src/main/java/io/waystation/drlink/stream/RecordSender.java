package io.waystation.drlink.stream;

import io.waystation.drlink.net.LinkStream;
import io.waystation.drlink.net.PacketReader;
import io.waystation.drlink.net.PacketWriter;
import io.waystation.drlink.protocol.LinkCodec;
import io.waystation.drlink.protocol.RecordStream;
import io.waystation.internal.site.LogPoint;
import io.waystation.internal.site.LogSource;
import io.waystation.internal.site.SiteAuthority;
import io.waystation.internal.site.SiteGroup;
import io.waystation.internal.site.SiteStatus;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The primary's end of one record stream. The connection's thread sends each record as soon as this
 * site has committed it, and a second thread passes the mirror's confirmations to the broker. After
 * a failure it only closes the connection: the mirror reconnects, and the response to its new
 * request carries the cause.
 */
public final class RecordSender {
    private static final Logger LOG = LoggerFactory.getLogger(RecordSender.class);
    private static final long LINGER_MS = 5;
    private static final int LINGER_BYTES_MAX = 256 << 10;
    private static final LogSource.Read HEARTBEAT =
            new LogSource.Read(LogSource.Match.PREFIX, List.of());

    private final SiteGroup group;
    private final MirrorProgress progress;
    private final BooleanSupplier isRunning;
    private final RecordStream.Request request;
    private final SendWindow window;

    /** Never replaced, because a reopened replica may not contain the records that were sent. */
    private final SiteAuthority authority;

    private RecordSender(
            SiteGroup group,
            MirrorProgress progress,
            BooleanSupplier isRunning,
            RecordStream.Request request) {
        this.group = group;
        this.progress = progress;
        this.isRunning = isRunning;
        this.request = request;
        window = new SendWindow(request.start());
        authority = group.authority();
    }

    /**
     * Responds to a mirror's request, and continues with a stream if the mirror's log is a prefix
     * of this one. Fails with {@code RETRY} unless the replica is master.
     *
     * @param isRunning returns false once the group's link has been stopped
     */
    public static void serve(
            SiteGroup group,
            MirrorProgress progress,
            BooleanSupplier isRunning,
            PacketReader in,
            PacketWriter out) {
        new RecordSender(group, progress, isRunning, RecordStream.Request.of(in)).respond(out);
    }

    private void respond(PacketWriter out) {
        requireMaster();
        // Read even if the window is closed, because the read verifies the mirror's position.
        int room = window.room();
        LogSource.Read read = group.source().read(window.end(), Math.max(1, room), 0);
        if (read.match() != LogSource.Match.PREFIX) {
            LinkCodec.putRead(out, read);
            return;
        }
        LogSource.Read first = room == 0 ? HEARTBEAT : read;
        window.add(first.records());
        LinkCodec.putRead(out, first);
        out.continueWith(this::run);
    }

    private void run(LinkStream connection) {
        try (RecordStream stream = new RecordStream(connection)) {
            Thread.ofPlatform()
                    .daemon()
                    .name("dr-confirm-" + group.name())
                    .start(() -> receiveConfirmations(stream));
            for (LogSource.Read read = next();
                    read.match() == LogSource.Match.PREFIX;
                    read = next()) {
                window.add(read.records());
                stream.sendRead(read);
                lingerIfAsynchronous();
            }
        } catch (WaystationException e) {
            LOG.debug("Stopped sending the records of group {}", group.name(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private LogSource.Read next() throws InterruptedException {
        int room = window.awaitRoom(RecordStream.HEARTBEAT_MS);
        return room == 0
                ? HEARTBEAT
                : group.source().read(window.end(), room, RecordStream.HEARTBEAT_MS);
    }

    /**
     * Lets the next records accumulate if no client waits for them. One packet for each commit
     * costs both sites more CPU, and compresses worse.
     */
    private void lingerIfAsynchronous() throws InterruptedException {
        SiteStatus own = requireMaster();
        long backlogBytes = own.committed().bytes() - window.end().bytes();
        if (!own.isSynchronous() && backlogBytes < LINGER_BYTES_MAX) {
            Thread.sleep(LINGER_MS);
        }
    }

    private void receiveConfirmations(RecordStream stream) {
        try (stream) {
            confirm(request.start().committed());
            while (isRunning.getAsBoolean()) {
                RecordStream.Feedback feedback = stream.receiveFeedback();
                window.update(feedback);
                confirm(feedback.committed());
            }
        } catch (WaystationException e) {
            if (e.category() != Category.RETRY) {
                LOG.warn("DR link of group {}: {}", group.name(), e.getMessage());
            }
        }
    }

    private void confirm(LogPoint committed) {
        SiteStatus own = requireMaster();
        // A mirror in another epoch reconnects when it has applied the record that starts this one.
        if (request.isIn(own.epoch())) {
            authority.confirm(own.epoch().number(), committed);
            progress.update(new Confirmation(own.epoch(), committed, System.nanoTime()));
        }
    }

    private SiteStatus requireMaster() {
        return group.status()
                .filter(SiteStatus::isMaster)
                .orElseThrow(() ->
                        new WaystationException(
                                Category.RETRY,
                                "The primary's master of group %s has changed"
                                        .formatted(group.name())));
    }
}
