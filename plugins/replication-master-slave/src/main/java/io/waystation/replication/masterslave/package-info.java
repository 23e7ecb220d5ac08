/**
 * The replication strategies {@code sync} and {@code async}. They share one master-slave protocol
 * and differ only in when a producer is acknowledged. The controller elects the master, grants its
 * lease, and owns the in-sync set.
 *
 * <h2>Protocol</h2>
 *
 * <p>{@link io.waystation.replication.masterslave.Message} defines the messages.
 *
 * <ol>
 *   <li><b>Term start.</b> An elected master invites the other members and appends a no-op frame.
 *       It serves only after that frame, and with it the whole log, is committed. If a lost master
 *       may have used later positions, it also writes an offset gap.
 *   <li><b>Log matching.</b> A slave starts a session, and exchanges indexes and terms with the
 *       master until they find their last common frame. The slave quarantines and truncates the
 *       frames after it. It must be rebuilt if it has applied any of them, or if the master has
 *       trimmed frames that it needs.
 *   <li><b>Replication.</b> The master streams frames, with at most 8 MiB in flight per slave, and
 *       fsyncs its own log in parallel. Slaves acknowledge their durable index. A gap, a disconnect
 *       or 500 ms without a message starts a new session.
 *   <li><b>Acknowledgement.</b> {@code sync} acknowledges a record at its commit. {@code async}
 *       acknowledges it once it is durable on the master, while the lease is valid.
 *   <li><b>In-sync set.</b> The master proposes to remove a slave that disconnects or lags for more
 *       than {@code inSyncLagMs}, and to add one that has caught up.
 *   <li><b>Late replicas.</b> A master that may have restarted from an outdated disk hands over to
 *       a replica that has all of its records and more.
 * </ol>
 *
 * <h2>Invariants</h2>
 *
 * <ul>
 *   <li>A frame is committed only when it is durable on every in-sync replica. While a change of
 *       the set is in flight, that means both the old and the new set.
 *   <li>Frames of earlier terms commit only together with a frame of the current term.
 *   <li>Applied frames are never truncated, and other frames are quarantined before they are
 *       truncated.
 *   <li>A master without a valid lease acknowledges nothing under {@code async}, and commits
 *       nothing as the only in-sync replica. Once it is serving, it removes no slave without a
 *       lease, because it may be the partitioned node.
 *   <li>A master writes no message beyond the position limit that the controller has reserved, so a
 *       successor can skip every position that was used.
 *   <li>If the strategy changes while records are in flight, the stricter acknowledgement applies
 *       to them.
 *   <li>Messages from another term or session are ignored.
 * </ul>
 *
 * <h2>Threads</h2>
 *
 * <p>All protocol state is confined to the group's executor. Controller decisions and fsync
 * completions arrive on other threads, which store them and post a task. A tick every 50 ms picks
 * them up if the executor's queue was full, and drives heartbeats, timeouts and retries. The
 * package opens no files or sockets, and takes its clock and randomness from its context, so it can
 * run in a deterministic simulation.
 */
@NullMarked
package io.waystation.replication.masterslave;

import org.jspecify.annotations.NullMarked;
