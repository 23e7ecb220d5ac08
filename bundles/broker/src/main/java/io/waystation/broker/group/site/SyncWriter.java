package io.waystation.broker.group.site;

import io.waystation.internal.site.LogPoint;
import io.waystation.internal.site.SiteRole;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.spi.env.SerialExecutor;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The master's part in synchronous mirroring. It writes the {@link SyncEntry} records, and limits
 * how long clients wait for the mirror site. Confined to the group's executor.
 */
final class SyncWriter {
    /** Why new writes are refused while the mirror site is unresponsive. */
    static final String OVERDUE =
            "the mirror site has not confirmed earlier writes, and the link is synchronous";

    /** The interval of confirmation records, and so the time by which slaves lag behind. */
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Confirmed bytes that cause a confirmation record at once, to limit a slave's backlog. */
    private static final long UNRECORDED_BYTES_MAX = 8 << 20;

    private final SiteGate gate;
    private final SiteState state;
    private final HeldRecords held;

    private final SerialExecutor executor;
    private final LocalWriters writers;
    private boolean hasUnrecordedConfirmation;
    private long recordedBytes;
    private boolean isScheduled;

    SyncWriter(SiteGate gate, SerialExecutor executor, LocalWriters writers) {

        this.gate = gate;
        this.state = gate.state();
        this.held = gate.held();

        this.executor = executor;
        this.writers = writers;
    }

    /** Returns whether a record has waited for the mirror site for longer than clients do. */
    boolean isOverdue() {
        return held.heldMs() >= gate.fence().setup().mirrorWaitMs();
    }

    void confirm(int epoch, LogPoint mirrored) {
        if (epoch == state.epoch().number() && held.confirm(mirrored)) {
            hasUnrecordedConfirmation = true;
        }
    }

    /** Called when the writers start. The last master may not have recorded its confirmations. */
    void started() {
        hasUnrecordedConfirmation = state.isSynchronous();
    }

    void require(CompletableFuture<LogPoint> result) {
        if (!gate.fence().setup().hasPeer() || !gate.fence().peerSupports(FeatureLevel.BASE)) {
            throw new WaystationException(
                    Category.RETRY, "A synchronous DR link needs a mirror site. Connect that site");
        }
        write(SyncEntry.REQUIRED, result);
    }

    void waive(CompletableFuture<LogPoint> result) {
        write(SyncEntry.WAIVED, result);
    }

    /** Ends synchronous mirroring if the group is no longer configured to have a mirror site. */
    void waiveIfUnpaired() {
        SiteFence fence = gate.fence();
        if (state.isSynchronous()
                && !fence.setup().hasPeer()
                && fence.role() == SiteRole.PRIMARY
                && fence.writeRefusal() == null
                && !gate.masterLog().hasSubmissions()) {
            try {
                write(SyncEntry.WAIVED, new CompletableFuture<>());
            } catch (WaystationException e) {
                if (e.category() != Category.RETRY) {
                    throw e;
                }
            }
        }
    }

    private void write(SyncEntry entry, CompletableFuture<LogPoint> result) {
        MasterLog log = gate.masterLog();
        if (!gate.isWriting()) {
            long timeMs = Math.max(writers.lastTimeMs(), state.heldTimeMs());
            log.submit(List.of(entry.toRecord(log.end(), timeMs, log.epochId())), result);
            return;
        }
        String refusal = writers.write(entry);
        if (refusal != null) {
            throw new WaystationException(Category.RETRY, refusal);
        }
        log.whenApplied(result);
    }

    /** Starts the work that is due. Call it after records were committed or confirmed. */
    void update() {
        if (!gate.isWriting() || !state.isSynchronous()) {
            return;
        }
        if (state.point().bytes() - recordedBytes >= UNRECORDED_BYTES_MAX) {
            recordConfirmation();
        }
        if (!isScheduled && (hasUnrecordedConfirmation || !held.isEmpty())) {
            isScheduled = true;
            executor.schedule(INTERVAL_NS, this::tick);
        }
    }

    private void tick() {
        isScheduled = false;
        if (gate.isWriting() && state.isSynchronous()) {
            recordConfirmation();
            if (isOverdue()) {
                // Repeated, because commands that write nothing also wait for the held records.
                writers.failInFlight(OVERDUE);
            }
            gate.update();
        }
    }

    private void recordConfirmation() {
        if (hasUnrecordedConfirmation && !gate.isStandby() && !writers.isHandingOver()) {
            LogPoint applied = state.point();
            recordedBytes = applied.bytes();
            hasUnrecordedConfirmation =
                    writers.write(SyncEntry.confirmed(applied.position())) != null;
        }
    }
}
