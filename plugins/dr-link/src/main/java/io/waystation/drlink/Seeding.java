package io.waystation.drlink;

import io.waystation.drlink.protocol.Bandwidth;
import io.waystation.drlink.protocol.RemoteNode;
import io.waystation.internal.site.MirrorSeed;
import io.waystation.internal.site.SeedingProgress;
import io.waystation.internal.site.SiteRole;
import io.waystation.internal.site.SiteStatus;
import io.waystation.internal.store.SnapshotAssembly;
import io.waystation.spi.Check;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;

/**
 * Initializes one mirror replica from a snapshot. The replica goes through the phases of a {@link
 * MirrorSeed} in step with the other replicas of its site.
 *
 * <p>The member with the lowest node id downloads the snapshot from the primary. The others copy it
 * from that member, so it is transferred between the sites only once. Each replica reuses the
 * records that it already has. Not thread-safe, except for {@link #preempt} and {@link #progress}.
 */
final class Seeding implements AutoCloseable {
    /** The number of failed downloads in a row after which the next ones reuse nothing. */
    private static final int FAILURES_MAX = 3;

    private static final Logger LOG = LoggerFactory.getLogger(Seeding.class);

    private final LinkContext context;
    private final MirrorSeed seed;
    private @Nullable SnapshotDownload download;
    private final Lock stepLock = new ReentrantLock();
    private volatile boolean isClosed;
    private boolean hasBegun;
    private int failures;
    private volatile SeedingProgress progress = SeedingProgress.NONE;

    /**
     * Whether downloaded files may exist. It is initially true, because an earlier run may have
     * left some.
     */
    private boolean mayHaveFiles = true;

    Seeding(LinkContext context) {
        this.context = context;
        this.seed = context.group().seed();
    }

    /** Returns the progress of this replica's current or last download. */
    SeedingProgress progress() {
        return progress;
    }

    /** Performs the next seeding step, if one is due. Returns whether seeding is in progress. */
    boolean step(Runnable onProgress) {
        stepLock.lock();
        try {
            return !isClosed && advance(onProgress);
        } finally {
            stepLock.unlock();
            if (isClosed) {
                close();
            }
        }
    }

    private boolean advance(Runnable onProgress) {
        MirrorSeed.Progress own = seed.progress();
        List<ReplicaView> replicas =
                context.topology().replicas(context.options().site(), context.name());
        if (own.phase() != MirrorSeed.Phase.RETIRED && isNotNeeded()) {
            if (mayHaveFiles) {
                reset();
                seed.cancel();
                mayHaveFiles = false;
            }
            return false;
        }
        mayHaveFiles = true;
        switch (own.phase()) {
            case NONE, INSTALLED -> {
                if (!needsSnapshot(replicas)) {
                    return false;
                }
                download(replicas, onProgress);
            }
            case STAGED -> {
                requireAllMembers(replicas);
                if (replicas.stream()
                        .allMatch(replica ->
                                holdsSnapshot(replica) && idOf(replica) == own.snapshotId())) {
                    seed.retire();
                } else if (holder(replicas)
                        .filter(first -> idOf(first) != own.snapshotId())
                        .isPresent()) {
                    seed.begin();
                }
            }
            case RETIRED -> installWhenAllHaveRetired(own, replicas);
        }
        return true;
    }

    /**
     * Returns whether both this replica and its master report that the log is not stale. The master
     * is consulted because a restarted replica may not have applied its entire log.
     */
    private boolean isNotNeeded() {
        return context.group().status().filter(own -> own.role() != SiteRole.STALE).isPresent()
                && context.topology()
                        .master(context.options().site(), context.name())
                        .filter(master -> master.status().role() != SiteRole.STALE)
                        .isPresent();
    }

    /**
     * Preempts seeding in order to promote this master to primary, even though its log is stale.
     * Thread-safe.
     *
     * <p>The promotion runs under this object's lock, so this replica cannot stage the snapshot
     * concurrently. That protects the old data, because no replica replaces its data until all
     * replicas have staged the snapshot.
     *
     * @throws WaystationException ({@code RETRY}) if seeding can already complete without the other
     *     site
     */
    synchronized void preempt(Runnable promotion) {
        List<ReplicaView> replicas =
                context.topology().replicas(context.options().site(), context.name());
        MirrorSeed.Phase phase = seed.progress().phase();
        if (phase == MirrorSeed.Phase.STAGED
                || phase == MirrorSeed.Phase.RETIRED
                || (holder(replicas).isPresent()
                        && replicas.size() == context.group().members().size())) {
            throw new WaystationException(
                    Category.RETRY,
                    "Site %s is installing a complete snapshot of group %s, which needs the replicas %s to run. Repeat the command afterwards"
                            .formatted(
                                    context.options().site(),
                                    context.name(),
                                    context.group().members()));
        }
        promotion.run();
    }

    private synchronized void stage(long snapshotId) {
        seed.stage(snapshotId);
    }

    private void installWhenAllHaveRetired(MirrorSeed.Progress own, List<ReplicaView> replicas) {
        List<MirrorSeed.Progress> all =
                replicas.stream().map(replica -> replica.group().seed()).toList();
        if (!all.contains(new MirrorSeed.Progress(MirrorSeed.Phase.INSTALLED, own.snapshotId()))) {
            requireAllMembers(replicas);
            if (!all.stream().allMatch(own::equals)) {
                return;
            }
        }
        seed.install();
    }

    private boolean needsSnapshot(List<ReplicaView> replicas) {
        return context.group()
                .status()
                .filter(own ->
                        own.role() == SiteRole.STALE
                                || (own.committed().position() == 0
                                        && holder(replicas).isPresent()))
                .isPresent();
    }

    private void download(List<ReplicaView> replicas, Runnable onProgress) {
        if (!hasBegun) {
            progress = SeedingProgress.NONE;
            seed.begin();
            hasBegun = true;
        }
        SnapshotDownload current = download == null ? startDownload(replicas) : download;
        if (current == null) {
            return;
        }
        download = current;
        Runnable report =
                () -> {
                    progress = current.progress();
                    onProgress.run();
                };
        try {
            if (current.resume(report)) {
                reset();
                stage(current.snapshotId());
                failures = 0;
                LOG.info(
                        "Group {}: the snapshot is complete; {} bytes were reused and {}"
                                + " transferred",
                        context.name(),
                        progress.reusedBytes(),
                        progress.transferredBytes());
            }
        } catch (WaystationException e) {
            if (e.category() != Category.RETRY && ++failures == FAILURES_MAX) {
                LOG.warn(
                        "Group {}: seeding has failed {} times and now copies all files",
                        context.name(),
                        failures);
            }
            if (e.category() != Category.RETRY || hasSourceBeenReplaced(current, replicas)) {
                reset();
            }
            throw e;
        }
    }

    /**
     * Returns whether the snapshot must now come from a different node. A download can resume after
     * a network partition, but only from the same source.
     */
    private boolean hasSourceBeenReplaced(SnapshotDownload current, List<ReplicaView> replicas) {
        return holder(replicas)
                .or(context::peer)
                .filter(peer -> !peer.remote().equals(current.source()))
                .isPresent();
    }

    /** Closes the files of a download, at once or when a running step returns. Thread-safe. */
    @Override
    public void close() {
        isClosed = true;
        if (stepLock.tryLock()) {
            try {
                reset();
            } finally {
                stepLock.unlock();
            }
        }
    }

    private void reset() {
        if (download != null) {
            download.close();
        }
        download = null;
        hasBegun = false;
    }

    private @Nullable SnapshotDownload startDownload(List<ReplicaView> replicas) {
        requireAllMembers(replicas);
        Optional<ReplicaView> holder = holder(replicas);
        if (holder.isPresent()) {
            RemoteNode neighbour = holder.get().remote();
            return new SnapshotDownload(
                    context,
                    neighbour,
                    neighbour.stagedSnapshot(context.name()),
                    new Bandwidth(0),
                    reuse(SnapshotAssembly.Numbering.SOURCE));
        }
        if (!Collections.min(context.group().members()).equals(context.options().node())) {
            return null;
        }
        ReplicaView primary = context.requirePeer();
        SiteStatus own = context.status();
        Check.input(
                primary.status().epoch().logId() == own.epoch().logId(),
                "Site %s has an unrelated log. Check dr.nodes, or replace the mirror with %s",
                primary.node().site(),
                Advice.reseed(context.options().site(), context.name()));
        MirrorFetcher.checkFeatureLevel(own, primary);
        return new SnapshotDownload(
                context,
                primary.remote(),
                primary.remote().createSnapshot(context.name()),
                context.bandwidth(),
                reuse(SnapshotAssembly.Numbering.LOCAL));
    }

    /** Returns null if all files must be copied. */
    private SnapshotAssembly.@Nullable Numbering reuse(SnapshotAssembly.Numbering numbering) {
        return failures < FAILURES_MAX ? numbering : null;
    }

    private void requireAllMembers(List<ReplicaView> replicas) {
        Set<NodeId> present =
                replicas.stream()
                        .map(replica -> replica.node().node())
                        .collect(Collectors.toCollection(TreeSet::new));
        if (!present.contains(context.options().node())
                || !replicas.stream()
                        .allMatch(
                                replica -> Set.copyOf(replica.group().members()).equals(present))) {
            throw new WaystationException(
                    Category.RETRY,
                    "Seeding needs the replicas %s to run, to be in dr.nodes and to agree on the members; found %s"
                            .formatted(context.group().members(), present));
        }
    }

    private static Optional<ReplicaView> holder(List<ReplicaView> replicas) {
        return replicas.stream()
                .filter(Seeding::holdsSnapshot)
                .min(Comparator.comparing(replica -> replica.node().node()));
    }

    private static boolean holdsSnapshot(ReplicaView replica) {
        MirrorSeed.Phase phase = replica.group().seed().phase();
        return phase == MirrorSeed.Phase.STAGED || phase == MirrorSeed.Phase.RETIRED;
    }

    private static long idOf(ReplicaView replica) {
        return replica.group().seed().snapshotId();
    }
}
