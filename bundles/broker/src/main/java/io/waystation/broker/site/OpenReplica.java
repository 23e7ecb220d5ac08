package io.waystation.broker.site;

import io.waystation.broker.group.alarm.GroupAlarms;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.lifecycle.ReplicaView;
import io.waystation.broker.group.retention.TrimHolds;
import io.waystation.broker.group.site.SiteEntry;
import io.waystation.broker.group.site.SiteGate;
import io.waystation.broker.group.site.SiteState;
import io.waystation.broker.group.state.GroupView;
import io.waystation.broker.group.state.StateDigest;
import io.waystation.internal.site.LogPoint;
import io.waystation.internal.site.LogSource;
import io.waystation.internal.site.SiteEpoch;
import io.waystation.internal.site.SiteRole;
import io.waystation.internal.site.SiteStatus;
import io.waystation.internal.store.GroupStore;
import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.StreamSupport;

/**
 * The parts of an open replica that disaster-recovery mirroring uses. Thread-safe; the caller must
 * keep the store open during a call.
 *
 * @param address the {@code host:port} that clients connect to
 * @param externalAddress the same for external clients; empty if there is none
 */
public record OpenReplica(
        SiteGate site,
        ReplicaView role,
        GroupView view,
        TrimHolds trimHolds,
        GroupAlarms alarms,
        GroupStore store,
        String address,
        String externalAddress) {
    SiteState state() {
        return site.state();
    }

    SiteStatus status(int featureLevel) {

        SiteEpoch epoch;
        SiteRole role;
        do {
            epoch = state().epoch();
            role = site.fence().role();
        } while (!epoch.equals(state().epoch()));
        // Read this before the log's ends, so that a new master never reports its earlier ones.
        boolean isMaster = site.isMaster();
        String obstacle = site.unwritableReason();
        LogPoint exposed = state().point();
        return new SiteStatus(
                role,
                epoch,
                state().committed(),
                isMaster,
                obstacle,
                address,
                featureLevel,
                exposed,
                state().synchronousFrom(),
                site.held().heldMs());
    }

    LogSource.Read read(LogPoint after, int bytesMax) {
        // Read the end position before checking whether the log is stale. A stale marker record
        // that is appended concurrently then lies beyond that position, and is never sent to the
        // mirror.
        LogPoint end = state().committed();
        Check.input(
                state().epoch().isLinked() && !state().entry().isStale(),
                "This site has no current log of the group");
        if (after.position() >= end.position()) {
            return empty(after.equals(end) ? LogSource.Match.PREFIX : LogSource.Match.DIVERGED);
        }
        MessageLog log = store.log();
        if (after.position() == 0) {
            // Serve the log from its start only if the primary site has never changed, that is, in
            // the first site epoch. A mirror that replayed the records of earlier epochs could
            // briefly become a primary.
            return state().epoch().position() == 0
                    ? readFrom(1, end, bytesMax)
                    : empty(LogSource.Match.UNAVAILABLE);
        }
        long index = log.indexOf(after.position() - 1);
        LogFrame last = index < 0 ? null : log.read(index);
        if (last == null && after.position() <= log.bounds().startPosition()) {
            return empty(LogSource.Match.UNAVAILABLE);
        }
        return last != null && endsAt(last, after)
                ? readFrom(index + 1, end, bytesMax)
                : empty(LogSource.Match.DIVERGED);
    }

    private static boolean endsAt(LogFrame frame, LogPoint point) {
        BatchRecord record = BatchRecord.of(frame.payload());
        return record.endPosition() == point.position() && record.crc() == point.crc();
    }

    private LogSource.Read readFrom(long firstIndex, LogPoint end, int bytesMax) {
        List<BatchRecord> records = new ArrayList<>();
        long bytes = 0;
        long position = 0;
        for (long index = firstIndex; position < end.position() && bytes < bytesMax; index++) {
            LogFrame frame = store.log().read(index);
            if (frame == null) {
                Check.input(
                        index < store.log().bounds().firstIndex(),
                        "Frame %s cannot be read",
                        index);
                return empty(LogSource.Match.UNAVAILABLE);
            }
            if (frame.kind() == FrameKind.RECORD) {
                BatchRecord record = BatchRecord.of(frame.payload());
                SiteEntry site = SiteEntry.in(record);
                if (site != null && site.isStale()) {
                    // This is a stale marker record from before this site was promoted to primary.
                    // Do not send it, because a mirror must not apply it.
                    return empty(LogSource.Match.UNAVAILABLE);
                }
                records.add(record);
                bytes += record.length();
                position = record.endPosition();
            }
        }
        return new LogSource.Read(LogSource.Match.PREFIX, records);
    }

    /**
     * Returns the last record boundary at or before the given log position, with the checksum of
     * the record that ends there. The binary search uses frame indexes, because the given position
     * can lie in an offset gap.
     */
    Optional<LogPoint> pointAtOrBefore(long position) {
        long low = store.log().bounds().firstIndex();
        long high = Math.max(store.appliedIndex(), state().heldIndex());
        LogPoint found = null;
        while (low <= high) {
            long middle = (low + high) >>> 1;
            BatchRecord record = lastRecord(low, middle);
            if (record != null && record.endPosition() > position) {
                high = middle - 1;
            } else {
                found =
                        record == null
                                ? found
                                : new LogPoint(record.endPosition(), record.crc(), 0, 0);
                low = middle + 1;
            }
        }
        return Optional.ofNullable(found);
    }

    private @Nullable BatchRecord lastRecord(long firstIndex, long lastIndex) {
        for (long index = lastIndex; index >= firstIndex; index--) {
            LogFrame frame = store.log().read(index);
            if (frame != null && frame.kind() == FrameKind.RECORD) {
                return BatchRecord.of(frame.payload());
            }
        }
        return null;
    }

    private static LogSource.Read empty(LogSource.Match match) {
        return new LogSource.Read(match, List.of());
    }

    LogSource.Digest digest() {

        StateDigest state = view.stateDigest();
        MessageDigest offsets = sha256();
        long queues = 0;
        for (TopicSettings topic :
                view.topics().stream().sorted(Comparator.comparing(TopicSettings::name)).toList()) {
            for (int id = 0; id < topic.queues(); id++) {
                offsets.update(
                        ByteBuffer.allocate(2 * Long.BYTES)
                                .putLong(topic.queue(id))
                                .putLong(view.queue(topic, id).nextOffset())
                                .flip());
                queues++;
            }
        }
        if (state == null || state.position() != state().point().position()) {
            throw new WaystationException(
                    Category.RETRY, "The log grew while its digest was computed");
        }
        return new LogSource.Digest(
                state.position(),
                queues,
                HexFormat.of().formatHex(offsets.digest()),
                state.sha256());
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is part of every Java runtime", e);
        }
    }

    /**
     * Returns the frames of this stale log that the other site lacks. The final record, which marks
     * the log as stale, is excluded.
     */
    Iterable<LogFrame> divergentTail() {
        long first = firstDivergentIndex();
        if (first < 0) {
            return List.of();
        }
        MessageLog log = store.log();
        long marker = log.indexOf(state().point().position() - 1);
        return () ->
                StreamSupport.stream(log.behind(first - 1).spliterator(), false)
                        .limit(Math.max(0, marker - first))
                        .iterator();
    }

    /**
     * Returns the index of the first log frame that the other disaster-recovery site lacks, or -1
     * if that is not known for certain.
     */
    long firstDivergentIndex() {
        long divergence = state().entry().divergence();
        MessageLog log = store.log();
        if (divergence <= log.bounds().startPosition()) {
            return divergence < 0 ? -1 : log.bounds().firstIndex();
        }
        long index = log.indexOf(divergence - 1);
        LogFrame common = index < 0 ? null : log.read(index);
        return common != null && BatchRecord.of(common.payload()).endPosition() == divergence
                ? index + 1
                : -1;
    }
}
