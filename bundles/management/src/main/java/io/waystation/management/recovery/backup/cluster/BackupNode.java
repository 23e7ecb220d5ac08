package io.waystation.management.recovery.backup.cluster;

import io.waystation.controller.KeyValues;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.outbound.Outbound;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.LocalBroker;
import io.waystation.management.recovery.backup.repository.BackupRepository;
import io.waystation.management.recovery.backup.repository.BackupTarget;
import io.waystation.management.recovery.backup.repository.Series;
import io.waystation.management.recovery.transfer.Attachments;

import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The parts of a node that cluster backups use. The suppliers may block and throw.
 *
 * @param data the node's data directory
 * @param groups returns the current state of all the cluster's broker groups
 * @param controllerState captures the document from which a restore rebuilds the controller
 * @param isOnDuty whether this node is elected to start scheduled backups
 * @param isRestoring whether a restore has yet to finish; no backup starts until it has
 * @param hasRestore whether the key-values show a restore of the cluster or of a topic
 * @param isOutdatedMirror whether this site's copy of a group may be far behind the other site's
 * @param audit records the end of a run that this node coordinated
 */
public record BackupNode(
        NodeTransport transport,
        NodeCalls calls,
        KeyValueCache shared,
        LocalBroker broker,
        Path data,
        String clusterName,
        Supplier<List<BrokerGroup>> groups,
        Function<BackupTarget, byte[]> controllerState,
        Attachments attachments,
        BooleanSupplier isOnDuty,
        BooleanSupplier isRestoring,
        Predicate<KeyValues> hasRestore,
        Predicate<String> isOutdatedMirror,
        Consumer<ClusterRun> audit,
        InstantSource clock,
        LongSupplier monotonicNs) {
    String id() {
        return transport.self().value();
    }

    BackupRepository open(BackupTarget target) {
        return BackupRepository.open(target, Outbound.in(shared.current()));
    }

    /** Throws CONFLICT if no backup may be deleted, because a restore may be reading it. */
    void requireNoRestore(KeyValues values) {
        if (hasRestore.test(values)) {
            throw Rejection.RESTORE_IN_PROGRESS.exception();
        }
    }

    /** Returns this cluster's series in a target, after checking that the target is mounted. */
    Series series(BackupRepository repository, Schedule schedule) {
        if (!repository.isMounted()) {
            throw Reason.FAILED.because(
                    "BACKUP_DIRECTORY_NOT_SEEN",
                    "Node {0} does not see the shared directory {1}; mount it there, or save the"
                            + " schedule again",
                    id(),
                    schedule.target().location());
        }
        Series series =
                repository.series(
                        transport
                                .features()
                                .clusterId()
                                .orElseThrow(() ->
                                        Reason.FAILED.because(
                                                "NODE_NOT_JOINED",
                                                "Node {0} has not joined its cluster yet",
                                                id()))
                                .value());
        // A directory may be full of leftovers.
        return schedule.target().inBucket() ? series.resuming() : series;
    }
}
