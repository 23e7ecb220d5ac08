package io.waystation.broker.group.site;

import io.waystation.internal.site.LogPoint;
import io.waystation.internal.site.SiteAuthority;
import io.waystation.internal.site.SiteEpoch;
import io.waystation.internal.site.SiteRole;
import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.log.BatchRecord;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Validates the commands of a disaster-recovery link and runs them on the group's executor.
 * Thread-safe.
 */
final class SiteCommands implements SiteAuthority {
    /**
     * Minimum number of log positions that a site failover skips. The former primary site cannot
     * write this much while it is isolated, so the two sites never use the same position.
     */
    static final long FAILOVER_GAP = 1L << 44;

    private static final long WRITABLE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long WRITABLE_POLL_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final SiteGate gate;
    private final SiteState state;
    private final SiteFence fence;
    private final NodeEnvironment environment;
    private final SerialExecutor executor;
    private final LocalWriters writers;

    SiteCommands(
            SiteGate gate,
            NodeEnvironment environment,
            SerialExecutor executor,
            LocalWriters writers) {
        this.gate = gate;
        this.state = gate.state();
        this.fence = gate.fence();
        this.environment = environment;
        this.executor = executor;
        this.writers = writers;
    }

    @Override
    public void observe(
            int epoch, String primaryAddress, String primaryZone, String externalAddress) {
        post(() -> fence.observe(epoch, primaryAddress, primaryZone, externalAddress));
    }

    @Override
    public void awaitOtherSite() {
        post(fence::restartWait);
    }

    @Override
    public void observeFeatureLevel(int level) {
        fence.observeFeatureLevel(level);
    }

    @Override
    public void permit(SiteAuthority.Permit permit) {
        post(() -> fence.permit(permit));
    }

    @Override
    public void permitReads(int epoch, long untilNs) {
        post(() -> fence.permitReads(epoch, untilNs));
    }

    @Override
    public void confirm(int epoch, LogPoint mirrored) {
        if (mirrored.position() > state.point().position()) {
            post(() -> gate.sync().confirm(epoch, mirrored));
        }
    }

    @Override
    public CompletableFuture<LogPoint> requireMirror(int epoch) {
        return call(result -> {
            requirePrimaryOf(epoch);
            gate.sync().require(result);
        });
    }

    @Override
    public CompletableFuture<LogPoint> waiveMirror(int epoch, long synchronousFrom) {
        return call(result -> {
            requirePrimaryOf(epoch);
            retryUnless(
                    state.synchronousFrom() == synchronousFrom,
                    "The mirroring mode has changed meanwhile");
            gate.sync().waive(result);
        });
    }

    private void requirePrimaryOf(int epoch) {
        requireRole(SiteRole.PRIMARY);
        Check.input(state.epoch().number() == epoch, "Epoch %s is not the current epoch", epoch);
        // A record that follows a site entry in flight could take effect in another epoch.
        retryUnless(
                gate.isWriting() || gate.masterLog().isCommitted(),
                "Records are still being committed");
    }

    @Override
    public void resume() {
        post(gate::resume);
    }

    @Override
    public CompletableFuture<LogPoint> pause(long durationMs) {
        return call(result -> gate.pause(durationMs, result));
    }

    @Override
    public CompletableFuture<LogPoint> assign(String primary, LogPoint end) {
        return call(result -> {
            requireRole(
                    primary.equals(fence.setup().site()) ? SiteRole.UNLINKED : SiteRole.PRIMARY);
            Check.input(
                    end.equals(state.committed()), "The log has grown since writes were paused");
            retryUnless(gate.held().isEmpty(), "The mirror site has not confirmed the whole log");
            write(nextEpoch(primary, end.position()), result);
        });
    }

    @Override
    public CompletableFuture<LogPoint> promote(int epoch) {
        return call(result -> {
            requireRole(SiteRole.MIRROR);
            Check.input(state.epoch().isLinked(), "This site has no copy of the group yet");
            takeOver(new Promotion(epoch, 0, epoch + 1, 0), result);
        });
    }

    @Override
    public CompletableFuture<LogPoint> promote(Promotion promotion) {
        return call(result -> takeOver(promotion, result));
    }

    @Override
    public CompletableFuture<LogPoint> detach() {
        return call(result -> {
            SiteSetup setup = fence.setup();
            Check.input(setup.isKnown() && !setup.hasPeer(), "The group is still mirrored");
            Check.input(!fence.isOwner(), "The group already accepts writes");
            int epoch = state.epoch().number();
            long logId = environment.random().nextLong();
            startEpoch(
                    new Promotion(epoch, logId, Math.max(epoch, fence.peerEpoch()) + 1, 0),
                    logId,
                    result);
        });
    }

    private void takeOver(Promotion promotion, CompletableFuture<LogPoint> result) {
        SiteEpoch last = state.epoch();
        startEpoch(promotion, last.isLinked() ? last.logId() : promotion.logId(), result);
    }

    private void startEpoch(Promotion promotion, long logId, CompletableFuture<LogPoint> result) {
        SiteEpoch last = state.epoch();
        Check.input(
                last.number() == promotion.epoch(),
                "Epoch %s has ended already",
                promotion.epoch());
        Check.input(
                promotion.nextEpoch() > last.number(), "The new epoch must have a higher number");
        long end = state.committed().position();
        // Find the highest log position known to be in use. This can be the start of the last site
        // epoch: a log that is marked as stale stores the other site's epoch, which starts beyond
        // the end of this log.
        long used = Math.max(end, Math.max(last.position(), promotion.knownPosition()));
        // Skip FAILOVER_GAP positions for the new site epoch. Skip as many again for each epoch
        // that this log has missed, because each of those may have started with a gap too.
        long gaps =
                used == 0 && promotion.nextEpoch() == 1 ? 0 : promotion.nextEpoch() - last.number();
        Check.input(gaps < (Long.MAX_VALUE - used) / FAILOVER_GAP, "The log has no positions left");
        write(
                SiteEntry.starting(
                        new SiteEpoch(
                                logId,
                                promotion.nextEpoch(),
                                fence.setup().site(),
                                used + gaps * FAILOVER_GAP,
                                end,
                                last.position())),
                result);
        fence.endStartupWait();
    }

    @Override
    public CompletableFuture<LogPoint> awaitWritable() {
        long deadlineNs = environment.clock().monotonicNs() + WRITABLE_TIMEOUT_NS;
        return call(result -> pollWritable(deadlineNs, result));
    }

    private void pollWritable(long deadlineNs, CompletableFuture<LogPoint> result) {
        String refusal = gate.isMaster() ? gate.masterLog().refusal() : "this node is not master";
        if (refusal.isEmpty()) {
            result.complete(state.committed());
        } else if (gate.isMaster() && environment.clock().monotonicNs() - deadlineNs < 0) {
            executor.schedule(WRITABLE_POLL_NS, () -> pollWritable(deadlineNs, result));
        } else {
            result.completeExceptionally(
                    new WaystationException(
                            Category.RETRY, "The group refuses writes: " + refusal));
        }
    }

    @Override
    public CompletableFuture<LogPoint> invalidate(SiteEpoch primary, long divergence) {
        return call(result -> {
            Check.input(
                    primary.isLinked() && !primary.primary().equals(fence.setup().site()),
                    "The other site is not the primary");
            write(new SiteEntry(primary, true, divergence), result);
        });
    }

    @Override
    public CompletableFuture<LogPoint> append(LogPoint after, List<BatchRecord> records) {
        Check.input(!records.isEmpty(), "There are no records to append");
        long end = after.position();
        for (BatchRecord record : records) {
            Check.input(record.isIntact(), "The %s is damaged", record);
            Check.input(record.follows(end), "The %s does not follow position %s", record, end);
            end = record.endPosition();
        }
        long bytes = records.stream().mapToLong(BatchRecord::length).sum();
        return call(result -> {
            requireRole(SiteRole.MIRROR, SiteRole.FENCED);
            MasterLog log = gate.exclusiveLog();
            retryUnless(log.end() == after.position(), "The mirror's log ends at another position");
            retryUnless(!writers.isDiskFullFor(bytes), "The mirror's disk is almost full");
            if (log.isCommitted()
                    && (fence.role() == SiteRole.FENCED || !state.epoch().isLinked())) {
                requireForeignEpoch(records.getFirst());
            }
            log.submit(records, result);
        });
    }

    /**
     * Checks that the first mirrored record names the other site as primary. Once that record is in
     * the log, this site stays fenced even if its settings change.
     */
    private void requireForeignEpoch(BatchRecord first) {
        SiteEntry entry = SiteEntry.in(first);
        Check.input(
                entry != null && !entry.epoch().primary().equals(fence.setup().site()),
                "The first mirrored record must name the other site as primary");
    }

    private SiteEntry nextEpoch(String primary, long position) {
        SiteEpoch last = state.epoch();
        long logId = last.isLinked() ? last.logId() : environment.random().nextLong();
        return SiteEntry.starting(
                new SiteEpoch(
                        logId,
                        last.number() + 1,
                        primary,
                        position,
                        state.point().position(),
                        last.position()));
    }

    private void write(SiteEntry entry, CompletableFuture<LogPoint> result) {
        MasterLog log = gate.exclusiveLog();
        retryUnless(log.isCommitted(), "Records are still being committed");
        long lastTimeMs = Math.max(writers.lastTimeMs(), state.heldTimeMs());
        long timeMs = lastTimeMs > 0 ? lastTimeMs : environment.clock().wallMs();
        log.startEpoch();
        log.submit(List.of(entry.toRecord(log.end(), timeMs, log.epochId())), result);
    }

    private void requireRole(SiteRole... allowed) {
        SiteRole role = fence.role();
        Check.input(
                List.of(allowed).contains(role),
                "The group is %s at site %s, not %s",
                role,
                fence.setup().site(),
                allowed[0]);
    }

    private static void retryUnless(boolean condition, String message) {
        if (!condition) {
            throw new WaystationException(Category.RETRY, message);
        }
    }

    private CompletableFuture<LogPoint> call(Consumer<CompletableFuture<LogPoint>> command) {
        CompletableFuture<LogPoint> result = new CompletableFuture<>();
        boolean isQueued =
                post(() -> {
                    try {
                        command.accept(result);
                    } catch (WaystationException e) {
                        result.completeExceptionally(e);
                    }
                });
        if (!isQueued) {
            result.completeExceptionally(
                    new WaystationException(Category.RETRY, "The group is busy or stopping"));
        }
        return result;
    }

    private boolean post(Runnable change) {
        return executor.execute(() -> {
            change.run();
            gate.update();
        });
    }
}
