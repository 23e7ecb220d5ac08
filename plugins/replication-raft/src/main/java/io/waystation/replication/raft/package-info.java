/**
 * The replication strategy {@code raft}. The replicas of a broker group form a Raft group whose log
 * is the message log, through {@link io.waystation.raft.RaftLog}. The Raft leader is the master,
 * and the Raft term is its term. The replicas elect it without the controller, and there is no
 * lease.
 *
 * <h2>Protocol</h2>
 *
 * <ul>
 *   <li><b>Commit.</b> A record is committed when it is durable on a majority of the voters, and is
 *       then acknowledged. With {@code minZones} above 1, the leader delays the acknowledgement
 *       until enough zones have the record. If they lag for more than {@code inSyncLagMs}, it
 *       raises an alarm and either refuses writes or continues without them.
 *   <li><b>Forming the group.</b> A replica without Raft state queries the others, outside Raft. If
 *       all of them are new, they found the group. If any has voted, the replica joins under a new,
 *       random member number. After a change of strategy, the strategy epoch names the founders
 *       instead.
 *   <li><b>Membership.</b> The controller publishes the desired nodes, and a replica without a
 *       leader announces its member number. The leader converges on them one change at a time. It
 *       adds a new replica as a learner, promotes it when it has caught up, and removes obsolete
 *       members.
 *   <li><b>Hand-over.</b> A leader that is drained or being removed transfers its leadership to a
 *       caught-up voter. A drained node becomes a candidate only after 3 s without a leader.
 *   <li><b>Rebuild.</b> A replica that needs trimmed frames, or whose applied frames conflict with
 *       the leader's, is rebuilt from a copy and returns as a new member.
 * </ul>
 *
 * <h2>Invariants</h2>
 *
 * <ul>
 *   <li>The strategy requires {@code store.flush=sync}, because a majority's acknowledgement must
 *       survive a power failure.
 *   <li>A replica that has lost its disk never votes under its old member number.
 *   <li>A new master serves only after its whole log is committed in its term.
 *   <li>A membership change starts only if a majority of the resulting voters is caught up, and a
 *       leader never removes itself.
 *   <li>The leader changes the membership only after four identical updates of the desired nodes,
 *       because a deposed controller leader can briefly publish stale ones.
 *   <li>Frames that may have been acknowledged are quarantined before they are truncated. An
 *       ordinary uncommitted tail was never acknowledged, and is discarded.
 *   <li>Each strategy epoch is a separate Raft group, and messages from another epoch are ignored.
 * </ul>
 *
 * <h2>Threads</h2>
 *
 * <p>Raft reports commits and leadership changes on its own threads, and the replica forwards them
 * to the broker from there. Proposals, join messages, the controller's requests and a tick every
 * 200 ms run on the group's executor. The two sides share only volatile fields and the zone gate,
 * which has a lock. Raft is never queried under that lock, because Raft calls the gate with its own
 * locks held.
 */
@NullMarked
package io.waystation.replication.raft;

import org.jspecify.annotations.NullMarked;
