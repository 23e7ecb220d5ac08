package io.waystation.broker.site;

import io.waystation.broker.group.retention.TrimHold;
import io.waystation.internal.log.Lineage;
import io.waystation.internal.site.LogPoint;
import io.waystation.internal.site.LogSource;
import io.waystation.internal.site.SiteRole;
import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Reads a replica's log for the disaster-recovery link, and keeps retention from deleting records
 * that the mirror still needs. Thread-safe.
 */
final class HostedLogSource implements LogSource, TrimHold {
    private final ReplicaAccess access;
    private final SeedDirectory directory;

    /**
     * The oldest log position that the disaster-recovery mirror needs. It is 0, which keeps the
     * whole log, until the mirror's position is known.
     */
    private volatile long retainedPosition;

    HostedLogSource(ReplicaAccess access, SeedDirectory directory) {
        this.access = access;
        this.directory = directory;
    }

    @Override
    public LogSource.Read read(LogPoint after, int bytesMax, long waitMs) {
        try {
            access.get().state().whenMovedFrom(after.position()).get(waitMs, TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException noRecord) {
            // No new record arrived. Read the log anyway, because the read also verifies that the
            // mirror's position matches this log.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new WaystationException(
                    Category.RETRY, "Interrupted while waiting for records", e);
        }
        return access.withStore(replica -> replica.read(after, bytesMax));
    }

    @Override
    public Lineage lineage() {
        return access.get().state().committedLineage();
    }

    @Override
    public Optional<LogPoint> pointAtOrBefore(long position) {
        return access.withStore(replica -> replica.pointAtOrBefore(position));
    }

    @Override
    public LogSource.Digest digest() {
        return access.withStore(OpenReplica::digest);
    }

    @Override
    public void retain(LogPoint after) {
        // Also retain the last record that the mirror has received. It is needed to verify that the
        // mirror's log matches this one before mirroring resumes.
        retainedPosition = Math.max(0, after.position() - 1);
    }

    @Override
    public long firstNeeded(long trimPosition, boolean isDiskPressure) {
        boolean isLinked =
                access.find()
                        .filter(replica ->
                                replica.site().fence().setup().hasPeer()
                                        && replica.state().epoch().isLinked())
                        .isPresent();
        return isLinked && !isDiskPressure ? retainedPosition : trimPosition;
    }

    @Override
    public synchronized Path createSnapshot() {
        Path target = directory.clearOutgoing();
        return access.withStore(replica -> {
            Check.input(
                    replica.site().fence().role() == SiteRole.PRIMARY,
                    "Only the primary provides snapshots");
            replica.store().snapshot(target);
            return target;
        });
    }

    @Override
    public synchronized void deleteSnapshot() {
        directory.clearOutgoing();
    }
}
