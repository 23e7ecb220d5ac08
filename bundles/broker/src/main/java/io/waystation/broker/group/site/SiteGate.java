package io.waystation.broker.group.site;

import io.waystation.internal.site.LogPoint;
import io.waystation.internal.site.SiteAuthority;
import io.waystation.internal.site.SiteRole;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.MessageLog;
import io.waystation.spi.replication.Replica;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Starts and stops a group's writers, which run only while this node is master and the {@link
 * SiteFence} allows it. On a mirror they are never started, so no feature can add a local record.
 * Confined to the group's executor, except where noted.
 */
public final class SiteGate {
    private static final String PAUSED =
            "writes are paused while the group's primary site is assigned";
    private static final String UNCONFIRMED =
            "the master is waiting for the mirror site to confirm the end of its log";

    private final SiteState state;
    private final SiteFence fence;
    private final NodeEnvironment environment;
    private final NodeClock clock;
    private final SerialExecutor executor;
    private final LocalWriters writers;
    private final HeldRecords held;
    private final SyncWriter sync;
    private final SiteAuthority authority;
    private volatile @Nullable MasterLog log;
    private volatile @Nullable Pause pause;
    private volatile boolean isWriting;
    private SiteRole reportedRole = SiteRole.UNLINKED;
    private String reportedAddress = "";
    private String reportedExternalAddress = "";
    private boolean wasReadOnly;

    private record Pause(int epoch, long untilNs, CompletableFuture<LogPoint> drained) {}

    /**
     * Creates a gate. Until it is configured, it allows writes unless the log names a primary site.
     */
    public SiteGate(
            SiteState state,
            MessageLog frames,
            NodeEnvironment environment,
            SerialExecutor executor,
            LocalWriters writers) {
        this.state = state;
        this.environment = environment;
        this.clock = environment.clock();
        this.fence = new SiteFence(state, clock, this::isMaster);
        this.executor = executor;
        this.writers = writers;
        this.held = new HeldRecords(frames, state, fence, clock);
        this.sync = new SyncWriter(this, executor, writers);
        this.authority = new SiteCommands(this, environment, executor, writers);
    }

    /** Returns the disaster-recovery state derived from the applied log. Thread-safe. */
    public SiteState state() {
        return state;
    }

    /** Returns the fence that decides whether this site may read and write. Thread-safe. */
    public SiteFence fence() {
        return fence;
    }

    /**
     * Returns the interface through which the link to the other disaster-recovery site issues
     * commands. Thread-safe.
     */
    public SiteAuthority authority() {
        return authority;
    }

    /**
     * Applies changed settings on the group's executor. Thread-safe.
     *
     * @param settings read on the executor, so that the latest settings win
     * @return completes once they are enforced; fails with {@code RETRY} if the group is busy
     */
    public CompletableFuture<?> reconfigure(Supplier<SiteSetup> settings) {
        CompletableFuture<Boolean> applied = new CompletableFuture<>();
        boolean isQueued =
                executor.execute(() -> {
                    fence.reconfigure(settings.get());
                    update();
                    applied.complete(true);
                });
        if (!isQueued) {
            applied.completeExceptionally(
                    new WaystationException(Category.RETRY, "The group is busy or stopping"));
        }
        return applied;
    }

    /** Returns the committed records that wait for the mirror site. */
    public HeldRecords held() {
        return held;
    }

    SyncWriter sync() {
        return sync;
    }

    boolean isWriting() {
        return isWriting;
    }

    /** Returns whether this node is master, and its new records may wait for the mirror site. */
    public boolean isSynchronous() {
        MasterLog current = log;
        return current != null && current.isSynchronous();
    }

    /** Returns whether this node is master, and only the mirror site delays its writes. */
    public boolean isAwaitingMirror() {
        MasterLog current = log;
        return current != null && !held.isEmpty() && current.isCommitted();
    }

    /** Returns whether writes are refused because the mirror site does not confirm records. */
    public boolean isMirrorOverdue() {
        return sync.isOverdue();
    }

    /**
     * Returns whether this master serves reads, but cannot start writing before the mirror site has
     * confirmed its log. Thread-safe.
     */
    public boolean isReadOnly() {
        return !isWriting
                && log != null
                && pause == null
                && state.isSynchronous()
                && fence.writeRefusal() == null;
    }

    /** Returns whether this node is the master within its site. Thread-safe. */
    public boolean isMaster() {
        return log != null;
    }

    /**
     * Returns whether this node is master but refuses commands, because its site may not write or
     * writes are paused. Thread-safe.
     */
    public boolean isStandby() {
        return log != null && (!isWriting || pause != null);
    }

    /** Returns why a standby master refuses commands. Thread-safe. */
    public String refusal() {
        return Objects.requireNonNullElse(
                fence.writeRefusal(), isReadOnly() ? UNCONFIRMED : PAUSED);
    }

    /**
     * Returns why this node would not accept writes as master, or an empty string if it would. The
     * reason is either that this site may not write, or that the primary's writes have stalled.
     * Waiting for the mirror site is not a fault of this site. Thread-safe.
     */
    public String unwritableReason() {
        return isStandby() && !isReadOnly()
                ? refusal()
                : Objects.requireNonNullElse(fence.writeRefusal(), fault());
    }

    private String fault() {
        MasterLog current = log;
        return current == null || !state.epoch().isLinked() ? "" : current.stallReason();
    }

    /**
     * Checks whether this node's writes have stalled, if it is master. Call it about once a second.
     */
    public void checkProgress() {
        MasterLog current = log;
        if (current != null) {
            current.checkProgress();
            sync.waiveIfUnpaired();
        }
    }

    /**
     * Called when this node becomes master. Starts the local writers if this site may write. The
     * entire log must already be committed.
     */
    public void begin(Replica replica, Term term) {
        log = new MasterLog(replica, term, this, environment, executor, writers::fail);
        update();
        if (!isWriting) {
            writers.siteChanged();
        }
    }

    /** Called when this node stops being master. The caller must stop the local writers. */
    public void end() {
        MasterLog ended = log;
        log = null;
        isWriting = false;
        resume();
        if (ended != null) {
            ended.abort(new WaystationException(Category.RETRY, "This node is no longer master"));
        }
    }

    /**
     * Stops the local writers if this site may no longer write. Call it before acknowledging any
     * write to a client.
     */
    public void enforce() {
        if (isWriting && fence.writeRefusal() != null) {
            stopWriters();
        }
    }

    /**
     * Starts or stops the local writers, depending on whether this site may write. Call it after
     * applying records, and periodically.
     */
    public void update() {
        enforce();
        if (held.isFirstReleased()) {
            writers.apply(state.heldIndex());
        }
        MasterLog current = log;
        if (current != null) {
            updatePause(current);
            if (log != null
                    && !isWriting
                    && pause == null
                    && current.isIdle()
                    && fence.writeRefusal() == null) {
                startWriters(current);
            }
            current.applied();
            if (isWriting && !held.isEmpty()) {
                writers.awaitMirror(state.committed().position());
            }
            sync.update();
        }
        if (fence.role() != reportedRole
                || !fence.primaryAddress().equals(reportedAddress)
                || !fence.primaryExternalAddress().equals(reportedExternalAddress)
                || isReadOnly() != wasReadOnly) {
            wasReadOnly = isReadOnly();
            reportedRole = fence.role();
            reportedAddress = fence.primaryAddress();
            reportedExternalAddress = fence.primaryExternalAddress();
            writers.siteChanged();
        }
    }

    void pause(long durationMs, CompletableFuture<LogPoint> drained) {
        if (log == null || pause != null) {
            throw new WaystationException(
                    Category.RETRY,
                    log == null ? "This node is not master" : "The group is paused already");
        }
        long untilNs = clock.monotonicNs() + TimeUnit.MILLISECONDS.toNanos(durationMs);
        pause = new Pause(state.epoch().number(), untilNs, drained);
    }

    void resume() {
        Pause ended = pause;
        pause = null;
        if (ended != null) {
            ended.drained.completeExceptionally(
                    new WaystationException(
                            Category.RETRY, "The pause ended with writes in flight"));
        }
    }

    /**
     * Returns the master's log for exclusive use, which requires that the local writers are
     * stopped.
     */
    MasterLog exclusiveLog() {
        MasterLog current = masterLog();
        if (isWriting) {
            String fault = fault();
            throw new WaystationException(
                    Category.RETRY,
                    fault.isEmpty()
                            ? "The group is accepting writes"
                            : "The group is unavailable: " + fault);
        }
        return current;
    }

    MasterLog masterLog() {
        MasterLog current = log;
        if (current == null) {
            throw new WaystationException(Category.RETRY, "This node is not master");
        }
        return current;
    }

    private void updatePause(MasterLog current) {
        Pause active = pause;
        if (active == null) {
            return;
        }
        if (active.epoch != state.epoch().number() || clock.monotonicNs() - active.untilNs >= 0) {
            resume();
            return;
        }
        if (isWriting && (writers.drain() || sync.isOverdue())) {
            stopWriters();
        }
        if (!isWriting && current.isCommitted()) {
            active.drained.complete(state.committed());
        }
    }

    private void startWriters(MasterLog current) {
        if (state.epoch().isLinked() && current.end() < fence.positionFloor()) {
            current.submit(
                    List.of(BatchBuilder.gap(fence.positionFloor(), writers.lastTimeMs())),
                    new CompletableFuture<>());
        } else {
            isWriting = true;
            current.startEpoch();
            sync.started();
            writers.start(current, current.term());
        }
    }

    private void stopWriters() {
        isWriting = false;
        writers.stop(refusal());
    }
}
