package io.waystation.transport.features;

import io.waystation.internal.file.DurableFiles;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.transport.features.FeatureState.Stage;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Records the cluster id and the peers outside the data directory, so that a node that has lost its
 * data rejoins its cluster instead of creating another. If the data directory and the record
 * disagree, the data directory wins.
 *
 * <p>{@link NodeFeatures} calls the modifying methods under its lock; the queries are thread-safe.
 */
final class Membership {
    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);
    private static final String NOT_RECORDED = "MEMBERSHIP_NOT_RECORDED";

    /**
     * The name of the marker file that is created when a member starts without its data. It is
     * deleted once the cluster's controller has responded.
     */
    private static final String REJOINING = "rejoining";

    private final NodeId self;
    private final Path marker;
    private final @Nullable Path file;
    private final ReplicaAlarms alarms;
    private volatile @Nullable MembershipRecord record;
    private volatile boolean isRejoining;
    private boolean isRecordDamaged;

    /**
     * Creates the membership of a node.
     *
     * @param file the path of the record, or null to keep no record
     */
    Membership(NodeId self, Path data, @Nullable Path file, ReplicaAlarms alarms) {
        this.self = self;
        this.marker = data.resolve(REJOINING);
        this.file = file;
        this.alarms = alarms;
    }

    /** Returns the peers that are listed in the membership record, each as {@code id@host:port}. */
    List<String> recordedPeers() {
        MembershipRecord current = record;
        return current == null ? List.of() : current.peers();
    }

    /** Returns whether this node lost its data and has not reached its cluster's controller yet. */
    boolean isRejoining() {
        return isRejoining;
    }

    /** Returns the cluster id that is stored in the membership record, if there is one. */
    Optional<ClusterId> recordedId() {
        return Optional.ofNullable(record).flatMap(each -> each.state().clusterId());
    }

    /**
     * Reads the membership record and the stored feature state. If only the state file was lost, it
     * is restored from the record. Call this method once.
     *
     * @throws WaystationException if the state file is inaccessible or was written by a newer
     *     release
     */
    Optional<FeatureState> load(FeatureFile stateFile, boolean isStandalone) {
        if (isStandalone || stateFile.isRestored()) {
            // A standalone or restored node belongs to no cluster yet, so discard any earlier
            // membership.
            delete(file);
            delete(marker);
            return readOrDiscard(stateFile);
        }
        MembershipRecord found = read();
        Optional<FeatureState> stored = readOrRepair(stateFile, found);
        boolean hadPeers = isRecordDamaged || (found != null && !found.peers().isEmpty());
        isRejoining =
                Files.exists(marker) || (stored.isEmpty() && stateFile.isNewNode() && hadPeers);
        if (isRejoining && Files.notExists(marker)) {
            writeMarker();
        }
        boolean isOutdated =
                found != null && stored.filter(found.state()::conflictsWith).isPresent();
        record = isOutdated ? null : found;
        return stored;
    }

    private @Nullable MembershipRecord read() {
        if (file == null || Files.notExists(file)) {
            return null;
        }
        try {
            MembershipRecord found = MembershipRecord.decode(Files.readString(file));
            if (found.node().equals(self)) {
                return found;
            }
            LOG.info("Ignoring {}: it was written by node {}", file, found.node());
        } catch (IOException | WaystationException e) {
            LOG.warn("Cannot read {}: {}. It will be rewritten", file, e.getMessage());
            isRecordDamaged = true;
        }
        return null;
    }

    private Optional<FeatureState> readOrRepair(
            FeatureFile stateFile, @Nullable MembershipRecord found) {
        if (found != null
                && FeatureLevel.LATEST.isAtLeast(found.state().level())
                && stateFile.isLostOrDamaged()) {
            LOG.warn("data/cluster.properties is missing or damaged; restoring it from {}", file);
            stateFile.write(found.state());
        }
        return readOrDiscard(stateFile);
    }

    private Optional<FeatureState> readOrDiscard(FeatureFile stateFile) {
        if (stateFile.setAsideIfInvalid()) {
            alarms.raise(
                    new ReplicaAlarm(
                            "FILE_DAMAGED",
                            "cluster.properties",
                            0,
                            "data/cluster.properties was damaged, and the node has lost its cluster"
                                    + " id and feature level. Check the disk, and run 'waystation"
                                    + " cluster finalize-upgrade'."),
                    TimeUnit.HOURS.toMillis(1));
        }
        return stateFile.read();
    }

    /**
     * Writes the marker file that indicates a rejoin after data loss. A write failure aborts the
     * startup, because a rejoining node must never have a state file without the marker.
     */
    private void writeMarker() {
        try {
            DurableFiles.replace(marker, "");
        } catch (IOException e) {
            throw new WaystationException(
                    WaystationException.Category.FATAL, "Cannot write " + marker + ": " + e, e);
        }
    }

    /** Records that this node is a working member of a cluster again. */
    void rejoined() {
        if (isRejoining) {
            delete(marker);
            isRejoining = false;
        }
    }

    /**
     * Rewrites the membership record if the state or the peers have changed. A write failure raises
     * an alarm; call this method again to retry.
     */
    void update(FeatureState state, List<String> peers) {
        MembershipRecord next = new MembershipRecord(self, state, peers);
        if (file == null || state.stage() == Stage.JOINING || next.equals(record)) {
            return;
        }
        try {
            DurableFiles.replace(file, next.encode());
            record = next;
            alarms.clear(NOT_RECORDED, self.value());
        } catch (IOException e) {
            alarms.raise(
                    new ReplicaAlarm(
                            NOT_RECORDED,
                            self.value(),
                            0,
                            "Node %s cannot write %s (%s). If it loses its data, it may create a second cluster. Make that directory writable."
                                    .formatted(self, file, e)));
        }
    }

    private static void delete(@Nullable Path path) {
        try {
            if (path != null && Files.exists(path)) {
                DurableFiles.delete(path);
            }
        } catch (IOException e) {
            LOG.warn("Cannot delete {}: {}", path, e.toString());
        }
    }
}
