package io.waystation.broker.site;

import io.waystation.broker.replica.QuarantineFolder;
import io.waystation.spi.Check;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.MessageLog;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.ReplicaEra;
import io.waystation.spi.replication.AdoptedLog;
import io.waystation.spi.site.MirrorSeed;
import io.waystation.spi.store.GroupStore;
import io.waystation.spi.store.GroupStoreProvider;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;

/** Checks and performs the steps that replace a stale replica's data. Thread-safe. */
final class HostedSeed implements MirrorSeed {
    private static final Logger LOG = LoggerFactory.getLogger(HostedSeed.class);

    private final HostedSite.Options options;
    private final ReplicaAccess access;
    private final SeedDirectory directory;
    private final GroupStoreProvider stores;
    private final HostedSite.Host host;
    private final QuarantineFolder quarantine;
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
                new QuarantineFolder(
                        options.directory().resolve(QuarantineFolder.NAME),
                        options.quarantineBytesMax());
        this.marker = directory.readMarker();
    }

    @Override
    public MirrorSeed.Progress progress() {
        SeedDirectory.Marker now = marker;
        return new MirrorSeed.Progress(now.phase(), now.snapshotId());
    }

    @Override
    public Path directory() {
        return directory.incoming();
    }

    @Override
    public synchronized void begin() {
        boolean unused =
                access.withStore(
                        replica -> {
                            requireReplaceable(replica);
                            quarantine.keepWithContext(
                                    replica.engine().status().term(),
                                    replica.divergentTail(),
                                    replica.store().log());
                            return true;
                        });
        write(SeedDirectory.Marker.NONE);
        directory.clearIncoming();
    }

    @Override
    public synchronized void stage(long snapshotId) {
        requirePhase(MirrorSeed.Phase.NONE);
        directory.fsyncIncoming();
        write(new SeedDirectory.Marker(MirrorSeed.Phase.STAGED, snapshotId, Term.NONE, false));
    }

    @Override
    public synchronized void retire() {
        requirePhase(MirrorSeed.Phase.STAGED);
        OpenReplica replica = access.get();
        requireReplaceable(replica);
        Term logTerm = access.withStore(open -> open.store().log().bounds().lastTerm());
        boolean keepsOldData =
                access.withStore(
                        open -> open.state().entry().isStale() && open.firstDivergentIndex() < 0);
        ReplicaEra era = access.withStore(open -> ReplicaEra.of(open.store().log().meta()));
        era.keep(directory.savedMeta());
        // Close first: other replicas install as soon as they see the marker.
        host.closeBroker();
        Term term = Collections.max(List.of(logTerm, replica.engine().status().term()));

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
                AdoptedLog.mark(store.log(), marker.term());
                continueEra(store.log());
            }
        }
        Path replaced = directory.swap(marker);
        if (marker.keepsOldData()) {
            LOG.warn(
                    "Group {}: the previous data is kept in {}. Delete it when it is no longer"
                            + " needed",
                    options.group(),
                    replaced);
        }
        write(
                new SeedDirectory.Marker(
                        MirrorSeed.Phase.INSTALLED, marker.snapshotId(), Term.NONE, false));
        LOG.info("Group {} has been seeded from the primary site", options.group());
        host.openBroker();
    }

    /** The controller's era outlasts the seeding. All replicas found it again on the snapshot. */
    private void continueEra(MessageLog log) {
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

    /** A replica whose disk was replaced during a seeding is empty rather than stale. */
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
