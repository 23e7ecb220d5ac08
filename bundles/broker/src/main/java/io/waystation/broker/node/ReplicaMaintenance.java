package io.waystation.broker.node;

import io.waystation.broker.group.lifecycle.ReplicaView;
import io.waystation.broker.group.site.SiteGate;
import io.waystation.broker.remoting.BrokerOptions;
import io.waystation.broker.replica.scrub.ScrubTarget;
import io.waystation.broker.replica.verify.CatchUpResult;
import io.waystation.broker.replica.verify.ReplicaVerifier;
import io.waystation.internal.store.BackupOrigin;
import io.waystation.internal.store.BackupProgress;
import io.waystation.internal.store.BackupSink;
import io.waystation.internal.store.BackupSummary;
import io.waystation.internal.store.GroupStore;
import io.waystation.spi.Check;
import io.waystation.spi.env.NodeClock;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;

/** Backups and scrubbing of one open replica. Thread-safe. */
public final class ReplicaMaintenance {
    private static final long CATCH_UP_TIMEOUT_MS = 30_000;

    /** How long a backup waits for a master to respond. This is longer than a normal failover. */
    private static final long MASTER_TIMEOUT_MS = 10_000;

    private final BrokerOptions options;
    private final SiteGate site;
    private final ReplicaView replica;
    private final GroupStore store;
    private final NodeClock clock;

    /**
     * The verifier that compares this replica with its peers, or null if the group has only one
     * replica.
     */
    private final @Nullable ReplicaVerifier verifier;

    ReplicaMaintenance(
            BrokerOptions options,
            SiteGate site,
            ReplicaView replica,
            GroupStore store,
            NodeClock clock,
            @Nullable ReplicaResources home) {
        this.options = options;
        this.site = site;
        this.replica = replica;
        this.store = store;
        this.clock = clock;
        this.verifier = home == null ? null : home.verifier();
    }

    /**
     * Writes a backup of everything that the group has committed. If no master responds, the backup
     * contains this replica's whole log instead. Blocks.
     *
     * @param base an earlier backup of this replica; null for a full backup
     */
    public BackupSummary backup(Path directory, @Nullable Path base, BackupProgress progress) {
        BackupOrigin origin = catchUp();
        return base == null
                ? store.backup(directory, origin, progress)
                : store.backup(directory, base, origin, progress);
    }

    /** Passes a backup to a sink instead of writing it to a directory. Blocks. */
    BackupSink.Result backup(BackupSink sink, BackupProgress progress) {
        return store.backup(sink, catchUp(), progress);
    }

    /** Waits until this replica has caught up with its master, and describes it for a backup. */
    private BackupOrigin catchUp() {
        long startedMs = clock.wallMs();
        Check.input(
                !site.state().entry().isStale(),
                "Group %s is being seeded at this site; back it up at the primary",
                options.group());
        CatchUpResult catchUp =
                verifier == null
                        ? CatchUpResult.CAUGHT_UP
                        : verifier.awaitCaughtUp(MASTER_TIMEOUT_MS, CATCH_UP_TIMEOUT_MS);
        Check.input(
                catchUp != CatchUpResult.IN_REPAIR,
                "The replica of group %s on node %s is being repaired; back up another replica",
                options.group(),
                options.node());
        Check.input(
                catchUp != CatchUpResult.BEHIND,
                "The replica of group %s on node %s did not catch up with its master within %s ms;"
                        + " back up the master instead",
                options.group(),
                options.node(),
                CATCH_UP_TIMEOUT_MS);
        return new BackupOrigin(
                options.node(),
                options.group(),
                replica.strategy(options.strategy()),
                startedMs,
                catchUp == CatchUpResult.CAUGHT_UP);
    }

    /**
     * Wraps a backup's progress callback, so that the backup runs only for the given percentage of
     * the time while the group is being written to.
     */
    BackupProgress throttled(BackupProgress progress, int dutyPercent) {
        return new BackupThrottle(
                progress,
                dutyPercent,
                () -> site.state().point().position(),
                clock::monotonicNs,
                LockSupport::parkNanos);
    }

    /** Returns the group, store and directory that the scrubber needs to verify this replica. */
    public ScrubTarget scrubTarget() {
        return new ScrubTarget(options.group(), store, options.directory());
    }
}
