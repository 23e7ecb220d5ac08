package io.waystation.broker.group.site;

import io.waystation.internal.site.LogPoint;
import io.waystation.spi.Check;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * The committed records of a synchronous log that wait for the mirror site. Every replica at the
 * primary site applies a record only once it is released, and clients see only applied records. A
 * record is released by the link's confirmation, or by a later committed record:
 *
 * <ul>
 *   <li>a {@link SyncEntry} that confirms it, from which slaves and restarted replicas learn what
 *       the master was told;
 *   <li>a {@link SyncEntry} that waives the mirror;
 *   <li>a {@link SiteEntry}, which ends the site epoch or marks the log as stale;
 *   <li>a strategy barrier, which the master writes only when no record is held.
 * </ul>
 *
 * <p>The records themselves stay in the log. The master's write pipeline limits their number.
 * Confined to the group's executor, except where noted.
 */
public final class HeldRecords {
    private final MessageLog log;
    private final SiteState state;
    private final SiteFence fence;
    private final NodeClock clock;

    /** The committed frames that follow the applied log, without gaps. */
    private final ArrayDeque<Frame> frames = new ArrayDeque<>();

    private volatile @Nullable Frame oldest;
    private long releasedPosition;

    /**
     * A committed frame.
     *
     * @param isVisible whether applying the frame can change what clients see
     */
    private record Frame(SiteState.Tail end, boolean isVisible, long sinceNs) {}

    HeldRecords(MessageLog log, SiteState state, SiteFence fence, NodeClock clock) {
        this.log = log;
        this.state = state;
        this.fence = fence;
        this.clock = clock;
    }

    /**
     * Returns whether the next frame may be applied. If so, the caller must apply it.
     *
     * @param index the index after the last applied frame
     * @param committedIndex the highest committed index, at least {@code index}
     */
    public boolean admit(long index, long committedIndex) {
        if (frames.isEmpty() && !isHolding()) {
            return true;
        }
        // Look ahead no further than necessary: frames after a strategy barrier are invalid.
        while (!isFirstReleased()) {
            long next = index + frames.size();
            if (next > committedIndex) {
                oldest = frames.getFirst();
                state.hold(frames.getLast().end);
                return false;
            }
            frames.addLast(inspect(next));
        }
        frames.removeFirst();
        oldest = frames.peekFirst();
        return true;
    }

    /** Returns how long the oldest record has been held, or 0 if none is. Thread-safe. */
    public long heldMs() {
        Frame first = oldest;
        return first == null
                ? 0
                : TimeUnit.NANOSECONDS.toMillis(clock.monotonicNs() - first.sinceNs);
    }

    /** Returns whether no record is held. Thread-safe. */
    boolean isEmpty() {
        return oldest == null;
    }

    /** Returns whether there is a frame that {@link #admit} would now let pass. */
    boolean isFirstReleased() {
        Frame first = frames.peekFirst();
        return first != null
                && (!first.isVisible
                        || first.end.point().position() <= releasedPosition
                        || !isHolding());
    }

    /**
     * Releases the records up to the end of the mirror's log, if that is the end of a held record.
     *
     * @return whether it is
     */
    boolean confirm(LogPoint mirrored) {
        for (Frame frame : frames) {
            LogPoint end = frame.end.point();
            if (end.position() >= mirrored.position()) {
                boolean matches =
                        end.position() == mirrored.position() && end.crc() == mirrored.crc();
                if (matches) {
                    release(end.position());
                }
                return matches;
            }
        }
        return false;
    }

    /** A node that does not know its site holds records too, because it may be at the primary. */
    private boolean isHolding() {
        if (!state.isSynchronous() || state.entry().isStale()) {
            return false;
        }
        String site = fence.setup().site();
        return site.isEmpty() || site.equals(state.epoch().primary());
    }

    private Frame inspect(long index) {
        LogFrame frame = log.read(index);
        Check.that(frame != null, "frame %s is committed but not in the log", index);
        SiteState.Tail last =
                frames.isEmpty()
                        ? new SiteState.Tail(index - 1, state.point(), state.lineage(), 0)
                        : frames.getLast().end;
        long nowNs = clock.monotonicNs();
        if (Objects.requireNonNull(frame).kind() != FrameKind.RECORD) {
            return new Frame(last.afterEmptyFrame(), false, nowNs);
        }
        BatchRecord record = BatchRecord.of(frame.payload());
        SyncEntry sync = SyncEntry.in(record);
        SiteEntry site = SiteEntry.in(record);
        if (site != null && site.isStale()) {
            state.expectStale(record.endPosition());
        }
        if (sync != null) {
            release(sync.type() == SyncEntry.Type.WAIVED ? record.endPosition() : sync.position());
        } else if (site != null || record.contains(EntryKind.STRATEGY)) {
            release(record.endPosition());
        }
        return new Frame(last.after(record), sync == null, nowNs);
    }

    private void release(long position) {
        releasedPosition = Math.max(releasedPosition, position);
    }
}
