package io.waystation.spi.replication;

import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.alarm.ReplicaAlarms;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.Set;

/**
 * Notifies the broker of a replica's events. Thread-safe and reentrant; calls take effect in order
 * on the group's executor. Never throws or blocks.
 */
@ProviderType
public interface ReplicaListener {

    /** Reports that frames up to an index are committed. A lower index than before is ignored. */
    void onCommitted(long index);

    /**
     * Allows the broker to acknowledge sends up to a log position before they are committed, for
     * asynchronous replication. All other requests still wait for the commit. Master only.
     */
    void onAcknowledged(long position);

    /**
     * Fails the requests in flight with a retryable error, because their durability guarantee
     * cannot be met. Their records stay in the log and may still commit. Master only.
     *
     * @param reason the error text for clients
     */
    void onDoubt(String reason);

    /**
     * Reports that this replica has become master. Before this call, its entire log must have been
     * committed in this term and reported through {@link #onCommitted}.
     */
    void onMaster(Term term);

    /**
     * Reports that this replica is not master. Uncommitted proposals may be truncated or commit
     * later; their producers get a retryable error.
     *
     * @param master the master, if known
     */
    void onSlave(Term term, @Nullable NodeId master);

    /**
     * Returns whether the broker has processed all calls of {@link #onMaster} and {@link #onSlave}.
     * Until it has, the broker acts on an outdated role. A record that it proposes during that time
     * is left over from when this replica was last master, even if the term has not changed.
     */
    boolean isMastershipKnown();

    /**
     * Requests that this slave be rebuilt from a snapshot, because the log frames that it needs to
     * catch up no longer exist. The broker first downloads the snapshot. If the rebuild is then
     * still needed, the broker quarantines the unapplied frames, replaces the store and opens a
     * replica with a new identity. Repeat the call for as long as the slave cannot catch up.
     *
     * @param from the node that supplies the snapshot
     */
    void onRebuild(NodeId from);

    /**
     * Reports the replicas that could take over as master, for display only. It is meant for
     * strategies that do not call {@link io.waystation.spi.mastership.Mastership#join}.
     */
    void onInSync(Set<NodeId> inSync);

    /** Reports a fatal error, which stops the group on this node. */
    void onFailure(WaystationException cause);

    /**
     * Returns the interface through which the strategy raises alarms. They are cleared when the
     * replica is closed.
     */
    ReplicaAlarms alarms();
}
