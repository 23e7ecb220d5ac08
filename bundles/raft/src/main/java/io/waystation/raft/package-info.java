/**
 * Raft consensus between the nodes of a cluster. SOFAJRaft implements the algorithm, on
 * Waystation's transport and log; this API exposes none of its types.
 *
 * <h2>Two kinds of group</h2>
 *
 * <ul>
 *   <li>A {@link io.waystation.raft.RaftGroup} replicates commands to a {@link
 *       io.waystation.raft.RaftStateMachine}. It owns its log, compacts it with snapshots, and
 *       sends a snapshot to a member that is too far behind. The controller uses it.
 *   <li>A {@link io.waystation.raft.RaftLog} replicates batch records in a log that the caller
 *       owns, applies and trims, so each record is written once. It has no snapshots: a member that
 *       cannot catch up is reported to its {@link io.waystation.raft.RaftLogListener} and must be
 *       rebuilt. The {@code raft} replication strategy uses it.
 * </ul>
 *
 * <h2>Protocol</h2>
 *
 * <ul>
 *   <li><b>Transport.</b> Each group sends SOFAJRaft's protobuf messages over one channel of the
 *       node transport, which authenticates the peers. Members have no port of their own.
 *   <li><b>Elections.</b> A follower starts a pre-vote after the election timeout ({@link
 *       io.waystation.raft.RaftTimes}), or sooner if its connection to the leader closes. Members
 *       that still receive heartbeats reject the pre-vote, so one broken connection does not depose
 *       a leader.
 *   <li><b>Restarts.</b> A restarted member's disk may be an outdated copy. The member therefore
 *       votes only if the candidate has what a leader has since reported as committed, or if all
 *       other voters have reported their logs and none is longer. After {@code
 *       controller.recoveryWaitMs} it votes without the missing voters, and the election skips
 *       terms.
 *   <li><b>Membership.</b> The leader changes one member at a time. A new member joins as a learner
 *       and is then promoted to a voter.
 *   <li><b>Leadership transfer.</b> The leader stops accepting proposals, and the target starts an
 *       election once it has the entire log. If the transfer times out, the leader resumes in the
 *       same term.
 * </ul>
 *
 * <h2>Invariants</h2>
 *
 * <ul>
 *   <li>A member fsyncs entries before it acknowledges them, and its term and vote before it
 *       responds to a vote request.
 *   <li>A node that has lost its log must rejoin as a new {@link io.waystation.raft.RaftMember},
 *       because it has lost its votes.
 *   <li>A leader is announced only after all entries of earlier terms are committed and reported.
 *   <li>Leadership notifications are not a fence, and there is no lease. A deposed leader commits
 *       nothing, but may learn late that it was deposed.
 *   <li>A {@code RaftLog} reports an index as committed only when it is also durable in the local
 *       log.
 *   <li>A record whose position does not continue the log is stored as a no-op on every member. A
 *       failed record ends the leader's proposals for that term.
 *   <li>Frames that a member has applied are never overwritten. If they conflict with the leader's
 *       log, the listener can quarantine them, and the member must be rebuilt.
 * </ul>
 *
 * <h2>Threads</h2>
 *
 * <p>Groups, logs and their factories are thread-safe. Proposing never blocks; opening and closing
 * block on disk I/O. A state machine is called sequentially on one thread of its group. A log
 * listener is called on several of the group's threads, and commit and leadership events are
 * serialized by a lock. A {@link io.waystation.raft.ProposalListener} is called on any thread.
 * Listeners must not block unless their method says so. Requests from peers are processed on a
 * bounded worker pool, never on the transport's threads.
 */
@Export
@Version("0.1.0")
@NullMarked
package io.waystation.raft;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
