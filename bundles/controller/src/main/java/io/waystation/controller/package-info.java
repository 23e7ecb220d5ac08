/**
 * The controller's replicated state machine, and the rules for elections and master leases. The
 * controller is a Raft group of <em>voter</em> nodes. It elects the master of each broker group
 * that does not elect its own, and stores the topology, the configuration document, the consoles'
 * key-value store and the election history.
 *
 * <h2>State machine</h2>
 *
 * <p>{@link ControllerState#apply} applies one {@link ControllerCommand} and returns a {@link
 * Verdict} and the next state. It is deterministic, and must give the same result in every release
 * that can share a cluster. Commands can be lost, delayed or repeated, so most carry the version or
 * revision on which they are based and have no effect at any other.
 *
 * <p>A {@link GroupRecord} holds a group's members, master, term and in-sync set. Replicas receive
 * it as a <em>decision</em>, and its <em>version</em> increases with every change that they must
 * see. Each start of a replica is an <em>incarnation</em> with its own {@link Registration}. A
 * master that registers a new incarnation is no longer master.
 *
 * <h2>Leases</h2>
 *
 * <p>A master's {@link io.waystation.controller.lease.MasterLease MasterLease} runs from the send
 * time of a heartbeat that a majority of the voters has confirmed. With each confirmation, a voter
 * promises to refuse elections for the lease duration plus a margin for clock drift ({@link
 * io.waystation.controller.lease.VoterPromises VoterPromises}, {@link
 * io.waystation.controller.lease.LeaseTimes LeaseTimes}). Promises are not stored, so a restarted
 * voter refuses elections for that long. Each confirmation states its {@link
 * io.waystation.controller.lease.LeaseExtension LeaseExtension}, so voters and masters need not
 * agree on the configured duration.
 *
 * <h2>Elections</h2>
 *
 * <ol>
 *   <li>The controller leader polls the voters until a majority reports that its promises have
 *       expired.
 *   <li>It requests their agreement to an election at the current group version. A voter fsyncs its
 *       agreement, and confirms no more heartbeats at that version.
 *   <li>Once a majority has agreed, it proposes {@link GroupCommand.Elect} for the reachable
 *       in-sync replica with the longest log, avoiding nodes that are drained or being removed. If
 *       the master returns first, {@link GroupCommand.Reaffirm} invalidates the agreements.
 * </ol>
 *
 * <p>{@link io.waystation.controller.election.ElectionPlanner ElectionPlanner} chooses these steps,
 * and {@link io.waystation.controller.election.RecoveryWait RecoveryWait} delays an election among
 * restarted replicas. The first election of a strategy epoch needs no agreement, because no lease
 * exists yet. Neither does a hand-over, because the master releases its lease first.
 *
 * <h2>Invariants</h2>
 *
 * <ul>
 *   <li>At most one master of a group holds a valid lease: the majority that grants a lease
 *       intersects the majority that agrees to an election. Voters change one at a time, so this
 *       also holds across consecutive {@linkplain VoterSet voter sets}.
 *   <li>Each election starts a term above the group's term and those of all reported logs.
 *   <li>Only the current master, at the current group version, can request another in-sync set. A
 *       replica that registers with other data or a possibly lost tail leaves the set. If it was
 *       the last, the election waits for the former members ({@link GroupRecord.Phase}).
 *   <li>A replica outside the in-sync set is elected only with an operator's {@link
 *       GroupCommand.PermitUnclean}.
 *   <li>An election that may lose entries starts a new term generation and continues above the
 *       {@linkplain PositionLimits reserved position limit}, so that no position is reused.
 * </ul>
 *
 * <h2>Threads</h2>
 *
 * <p>This package starts no threads and performs no file or network I/O; callers supply the time.
 * States and commands are immutable.
 *
 * <h2>Packages</h2>
 *
 * <p>This package is the state machine. Its commands form one sealed type, so they share it. {@code
 * lease}, {@code election} and {@code recovery} hold the rules around it, and {@code options}
 * validates the configuration. {@code protocol} exchanges messages between replicas and voters,
 * {@code node} connects all of this to threads, Raft and files, {@code metadata} publishes the
 * state to listeners on each node, and {@code admin} has the services for other bundles.
 */
@Export
@Version("0.1.0")
@NullMarked
package io.waystation.controller;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
