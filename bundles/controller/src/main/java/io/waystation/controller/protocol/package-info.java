/**
 * The protocol between cluster nodes and the controller's voters. {@link NodeMastership} is a
 * node's side and {@link Voter} a voter's; they exchange {@linkplain Message messages}. The package
 * {@code io.waystation.controller} defines the state machine and the rules for leases and
 * elections.
 *
 * <h2>Protocol</h2>
 *
 * <ul>
 *   <li><b>Heartbeats.</b> A node sends one {@link Message.HeartbeatRequest} for its replicas to
 *       every voter, every 100 ms. The leader registers new replica incarnations from it. A voter's
 *       {@link Message.HeartbeatResponse} confirms a master's lease and carries any decision that a
 *       replica lacks. Voters also send new decisions as soon as they apply them.
 *   <li><b>Elections.</b> The leader polls the voters with {@link Message.VoteRequest}. Once a
 *       majority of the lease promises has expired, the same message requests a binding agreement.
 *       With a majority of agreements, the leader proposes the election to Raft.
 *   <li><b>Commands.</b> A node sends a {@link Message.CommandRequest} to every voter, and
 *       followers forward it once to the leader. Only election reports are acknowledged. Otherwise
 *       the sender retries until a decision or a {@link Message.StateResponse} shows the outcome.
 *   <li><b>Hand-over.</b> On a {@link Message.HandOverRequest}, the master releases its lease and
 *       submits its log end. The leader proposes the hand-over once the candidate has reached that
 *       end. After two seconds the master requests a new group version instead, and resumes.
 *   <li><b>Groups that elect their own master.</b> Their replicas send a {@link
 *       Message.DesiredStateRequest} twice a second instead of heartbeats. The controller publishes
 *       the desired members and records the actual ones, but elects no master.
 *   <li><b>Voter changes.</b> The leader sends every node a {@link Message.VoterSetUpdate} and a
 *       {@link Message.MembershipRequest}. A new voter becomes a Raft learner, then a Raft voter,
 *       and only then counts for leases.
 * </ul>
 *
 * <h2>Invariants</h2>
 *
 * <ul>
 *   <li>Messages and proposals may be lost, and retries duplicate them. Every command must
 *       therefore be idempotent.
 *   <li>A voter makes its agreement to an election durable before it responds.
 *   <li>A voter confirms a heartbeat only for the registered incarnation, only while it belongs to
 *       its own voter set, and never if the master counts against an older set.
 *   <li>A replica ignores responses for another incarnation, and applies decisions in ascending
 *       version order.
 *   <li>A master that has released its lease does not regain it at the same group version.
 *   <li>A voter change starts only after a majority has known the current set for longer than a
 *       lease promise lasts.
 * </ul>
 *
 * <h2>Formats</h2>
 *
 * <p>{@link MessageCodec} encodes messages, {@link CommandCodec} the entries of the Raft log, and
 * {@link RecordCodec} and {@link TopologyCodec} the stored state. Each format starts with a version
 * byte. Kinds are numeric tags and fields are positional, so neither may change after a release.
 * The names of election causes and group origins are stored as text.
 *
 * <h2>Threads</h2>
 *
 * <p>This package opens no files or sockets. It gets the network, storage and clocks from {@link
 * NodePorts} and {@link VoterPorts}, and its executor from the node's environment, so a simulator
 * can run it deterministically.
 *
 * <p>{@link NodeMastership} is thread-safe. It runs on one serial executor, which also delivers the
 * replicas' callbacks. Leases are guarded by a lock, so that any thread can read them. {@link
 * Voter} is not thread-safe: its host calls it serially, and it blocks only to store an agreement
 * or its lease extension.
 */
@NullMarked
package io.waystation.controller.protocol;

import org.jspecify.annotations.NullMarked;
