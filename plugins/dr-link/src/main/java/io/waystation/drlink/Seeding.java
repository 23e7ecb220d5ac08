package io.waystation.drlink;

import io.waystation.drlink.protocol.Bandwidth;
import io.waystation.drlink.protocol.RemoteNode;
import io.waystation.spi.Check;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.site.MirrorSeed;
import io.waystation.spi.site.SiteRole;
import io.waystation.spi.site.SiteStatus;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Initializes one mirror replica from a snapshot. The replica goes through the phases of a {@link
 * MirrorSeed} in step with the other replicas of its site.
 *
 * <p>The member with the lowest node id downloads the snapshot from the primary. The others copy it
 * from that member, so it is transferred between the sites only once. Not thread-safe, except for
 * {@link #preempt}.
 */
final class Seeding {
    private final LinkContext context;
    private final MirrorSeed seed;
    private @Nullable SnapshotDownload download;
    private boolean hasBegun;

    /**
     * Whether downloaded files may exist. It is initially true, because an earlier run may have
     * left some.
     */
    private boolean mayHaveFiles = true;

    Seeding(LinkContext context) {
        this.context = context;
        this.seed = context.group().seed();
    }

    /** Performs the next seeding step, if one is due. Returns whether seeding is in progress. */
    boolean step(Runnable onProgress) {
        MirrorSeed.Progress own = seed.progress();
        List<ReplicaView> replicas =
                context.topology().replicas(context.options().site(), context.name());
        if (own.phase() != MirrorSeed.Phase.RETIRED && isNotNeeded()) {
            if (mayHaveFiles) {
                seed.cancel();
                reset();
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
                        .allMatch(
                                replica ->
                                        holdsSnapshot(replica)
                                                && idOf(replica) == own.snapshotId())) {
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
                .filter(
                        own ->
                                own.role() == SiteRole.STALE
                                        || (own.committed().position() == 0
                                                && holder(replicas).isPresent()))
                .isPresent();
    }

    private void download(List<ReplicaView> replicas, Runnable onProgress) {
        if (!hasBegun) {
            seed.begin();
            hasBegun = true;
        }
        SnapshotDownload current = download == null ? startDownload(replicas) : download;
        if (current == null) {
            return;
        }
        download = current;
        try {
            if (current.resume(onProgress)) {
                stage(current.snapshotId());
                reset();
            }
        } catch (WaystationException e) {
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

    private void reset() {
        download = null;
        hasBegun = false;
    }

    private @Nullable SnapshotDownload startDownload(List<ReplicaView> replicas) {
        requireAllMembers(replicas);
        Optional<ReplicaView> holder = holder(replicas);
        if (holder.isPresent()) {
            RemoteNode neighbour = holder.get().remote();
            return new SnapshotDownload(
                    context, neighbour, neighbour.stagedSnapshot(context.name()), new Bandwidth(0));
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
        MirrorFetcher.checkFeatureLevel(own, primary.status());
        return new SnapshotDownload(
                context,
                primary.remote(),
                primary.remote().createSnapshot(context.name()),
                context.bandwidth());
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
