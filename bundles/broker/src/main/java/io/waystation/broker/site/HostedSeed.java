package io.waystation.broker.site;

import io.waystation.broker.group.lineage.StoreLineage;
import io.waystation.broker.group.site.SiteEntry;
import io.waystation.broker.group.site.SiteState;
import io.waystation.broker.replica.LogContent;
import io.waystation.broker.replica.QuarantineDirectory;
import io.waystation.broker.replica.RetainedStore;
import io.waystation.broker.replica.RetainedStores;
import io.waystation.internal.log.Lineage;
import io.waystation.internal.mastership.ReplicaEra;
import io.waystation.internal.replication.AdoptedLog;
import io.waystation.internal.site.MirrorSeed;
import io.waystation.internal.site.SiteGroup;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.GroupStoreProvider;
import io.waystation.internal.store.SnapshotAssembly;
import io.waystation.internal.store.SnapshotLog;
import io.waystation.spi.Check;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.MessageLog;
import io.waystation.spi.mastership.LogEnd;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Replaces the data of a stale replica at a disaster-recovery site with a snapshot of the primary
 * site, and checks the preconditions of each step. Thread-safe.
 */
final class HostedSeed implements MirrorSeed {
    private static final Logger LOG = LoggerFactory.getLogger(HostedSeed.class);

    private final HostedSite.Options options;
    private final ReplicaAccess access;
    private final SeedDirectory directory;
    private final GroupStoreProvider stores;
    private final HostedSite.Host host;
    private final QuarantineDirectory quarantine;
    private volatile SeedDirectory.Marker marker;

    HostedSeed(
            HostedSite.Options options,
            ReplicaAccess access,
            SeedDirectory directory,
            GroupStoreProvider stores,
            HostedSite.Host host) {
        this.options = options;
        this.access = access;
        this.directory = directory;
        this.stores = stores;
        this.host = host;
        this.quarantine =
                new QuarantineDirectory(
                        options.directory().resolve(QuarantineDirectory.NAME),
                        options.quarantineBytesMax());
        this.marker = directory.readMarker();
    }

    @Override
    public MirrorSeed.Progress progress() {
        SeedDirectory.Marker current = marker;
        return new MirrorSeed.Progress(current.phase(), current.snapshotId());
    }

    @Override
    public Path directory() {
        return directory.incoming();
    }

    @Override
    public synchronized void begin() {
        boolean isTailKept = access.withStore(this::quarantineTail);
        write(new SeedDirectory.Marker(MirrorSeed.Phase.NONE, 0, Term.NONE, !isTailKept));
        directory.clearIncoming();
    }

    /**
     * Quarantines the log records that only this site has. Returns false if that fails; the whole
     * store must then be retained instead, which needs no extra space.
     */
    private boolean quarantineTail(OpenReplica replica) {
        requireReplaceable(replica);
        if (new LogContent(replica.store(), replica.view()).classify() == SiteGroup.Content.NONE) {
            return true;
        }
        try {
            quarantine.keepWithContext(
                    replica.role().status().term(),
                    replica.divergentTail(),
                    replica.store().log(),
                    false);
            return true;
        } catch (WaystationException e) {
            LOG.warn(
                    "Group {}: the whole store will be retained. {}",
                    options.group(),
                    e.getMessage());
            return false;
        }
    }

    @Override
    public synchronized Optional<SnapshotAssembly> assemble(
            SnapshotLog source, SnapshotAssembly.Numbering numbering) {
        requirePhase(MirrorSeed.Phase.NONE);
        SiteEntry entry = access.get().state().entry();
        long common = entry.isStale() ? entry.divergence() : -1;
        Lineage own = access.get().state().committedLineage();
        long proven =
                Math.min(
                        Math.max(common, 0),
                        own.compare(StoreLineage.applied(source)).commonPosition());
        directory.deleteOwnLog();
        if (proven > 0 || common > source.extent().startPosition()) {
            access.withStore(replica -> {
                replica.store().linkLog(directory.ownLog());
                return directory.ownLog();
            });
        }
        return stores.assemble(
                directory.incoming(),
                new SnapshotAssembly.Reusable(
                        directory.ownLog(), common, directory.earlierAttempt()),
                proven,
                source,
                numbering);
    }

    @Override
    public synchronized void discardReusable() {
        directory.deleteReusable();
    }

    @Override
    public SnapshotLog readSnapshot(Path snapshot) {
        return stores.readSnapshot(snapshot);
    }

    @Override
    public synchronized void stage(long snapshotId) {
        requirePhase(MirrorSeed.Phase.NONE);
        requireReplaceable(access.get());
        directory.fsyncIncoming();
        directory.deleteReusable();
        write(
                new SeedDirectory.Marker(
                        MirrorSeed.Phase.STAGED, snapshotId, Term.NONE, marker.keepsOldData()));
    }

    @Override
    public synchronized void cancel() {
        Check.input(marker.phase() != MirrorSeed.Phase.RETIRED, "The replica is being replaced");
        if (marker.phase() == MirrorSeed.Phase.STAGED) {
            write(SeedDirectory.Marker.NONE);
        }
        directory.deleteIncoming();
        directory.deleteReusable();
    }

    @Override
    public synchronized void retire() {
        requirePhase(MirrorSeed.Phase.STAGED);
        OpenReplica replica = access.get();
        requireReplaceable(replica);
        Term logTerm = access.withStore(open -> open.store().log().bounds().lastTerm());
        boolean keepsOldData =
                marker.keepsOldData() || !access.withStore(HostedSeed::hasCompleteTail);
        ReplicaEra era = access.withStore(open -> ReplicaEra.of(open.store().log().meta()));
        era.keep(directory.savedMeta());
        // Close the broker before writing the RETIRED marker, because the other replicas install
        // the snapshot as soon as they see that phase.
        host.closeBroker();
        Term term = Collections.max(List.of(logTerm, replica.role().status().term()));

        try {
            write(
                    new SeedDirectory.Marker(
                            MirrorSeed.Phase.RETIRED, marker.snapshotId(), term, keepsOldData));
        } catch (WaystationException e) {
            host.openBroker();
            throw e;
        }
    }

    @Override
    public synchronized void install() {
        requirePhase(MirrorSeed.Phase.RETIRED);
        if (Files.exists(directory.incoming())) {
            try (GroupStore store = stores.open(options.group(), directory.incoming())) {
                if (!marker.keepsOldData() && !hasCommonRecords(store)) {
                    write(
                            new SeedDirectory.Marker(
                                    marker.phase(), marker.snapshotId(), marker.term(), true));
                }
                AdoptedLog.mark(store.log(), marker.term());
                continueStrategyEpoch(store.log());
            }
        }
        Path replaced = directory.swap(marker);
        if (Files.exists(replaced)) {
            RetainedStores.beside(options.directory())
                    .retain(
                            options.group(),
                            replaced,
                            RetainedStore.Cause.RESEEDED,
                            "A snapshot of the primary site replaced this store, which may have"
                                    + " messages that the snapshot lacks");
        }
        write(
                new SeedDirectory.Marker(
                        MirrorSeed.Phase.INSTALLED, marker.snapshotId(), Term.NONE, false));
        LOG.info("Group {} has been seeded from the primary site", options.group());
        host.openBroker();
    }

    /**
     * Returns whether the log still contains every record since it diverged from the other site's
     * log.
     */
    private static boolean hasCompleteTail(OpenReplica replica) {
        SiteEntry entry = replica.state().entry();
        return !entry.isStale()
                || (entry.divergence() >= replica.store().log().bounds().startPosition()
                        && replica.firstDivergentIndex() >= 0);
    }

    /**
     * Returns whether the snapshot is known to contain all records of the old store that were not
     * quarantined. This must be checked, because the primary site may have been restored from a
     * backup since this log was marked as stale.
     */
    private boolean hasCommonRecords(GroupStore snapshot) {
        if (Files.notExists(options.directory())) {
            return false;
        }
        try (GroupStore old = stores.open(options.group(), options.directory())) {
            SiteEntry entry = new SiteState(old).entry();
            long common = entry.isStale() ? entry.divergence() : old.log().bounds().endPosition();
            return common >= 0 && StoreLineage.agreeUpTo(old, snapshot, common);
        } catch (WaystationException e) {
            LOG.warn(
                    "Group {}: cannot compare the old store with the snapshot", options.group(), e);
            return false;
        }
    }

    /**
     * Copies the replica's strategy epoch, which records the group's current replication strategy,
     * into the metadata of the snapshot's log. On all replicas, that epoch then starts at the end
     * of the snapshot.
     */
    private void continueStrategyEpoch(MessageLog log) {
        ReplicaEra era = ReplicaEra.of(directory.savedMeta());
        if (!era.isFirst()) {
            new ReplicaEra(
                            era.strategy(),
                            era.since(),
                            LogEnd.of(log.bounds()),
                            options.members().get(),
                            true,
                            log.bounds().lastIndex())
                    .keep(log.meta());
        }
    }

    /**
     * Checks that a replica's data may be replaced: the replica must be empty or marked as stale. A
     * replica is empty if its disk was replaced while this site was being reinitialized from a
     * snapshot.
     */
    private static void requireReplaceable(OpenReplica replica) {
        Check.input(
                replica.state().entry().isStale() || replica.state().point().position() == 0,
                "Only a stale or empty replica can be seeded");
    }

    private void requirePhase(MirrorSeed.Phase expected) {
        Check.input(
                marker.phase() == expected,
                "Seeding is in phase %s, not %s",
                marker.phase(),
                expected);
    }

    private void write(SeedDirectory.Marker next) {
        directory.writeMarker(next);
        marker = next;
    }
}
