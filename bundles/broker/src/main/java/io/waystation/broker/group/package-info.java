/**
 * The deterministic core of the broker. A node runs one {@link
 * io.waystation.broker.group.GroupEngine} per broker group. Every state change is an entry in the
 * group's replicated log. The engine gets threads, clocks and randomness from {@link
 * io.waystation.spi.env.NodeEnvironment} and storage from {@link
 * io.waystation.internal.store.GroupStore}, so a simulator can run a whole group in one thread.
 *
 * <h2>Protocol</h2>
 *
 * <ol>
 *   <li><b>Command.</b> A caller posts a command through a feature's interface, such as {@code
 *       TopicCommands}. It is refused unless this replica is master at the site that may write.
 *   <li><b>Decision.</b> The feature validates it against the {@code Overlay}, which is the applied
 *       state plus the master's unapplied writes, and assigns offsets, positions and times.
 *   <li><b>Batch.</b> The feature adds entries to the open batch. {@code BatchPipeline} proposes
 *       the batch to the replication strategy as one record.
 *   <li><b>Commit.</b> The strategy replicates the record and reports when it is committed.
 *   <li><b>Apply.</b> On every replica, {@code Applier} applies it to the state and the store. On a
 *       synchronous link to a mirror site, {@code HeldRecords} delays this step until that site has
 *       committed the record too.
 *   <li><b>Response.</b> The master completes the record's commands, then wakes long polls. A send
 *       under {@code async} and an unordered POP can complete before the commit, unless the link is
 *       synchronous.
 * </ol>
 *
 * <h2>Invariants</h2>
 *
 * <ul>
 *   <li>The state is a function of the committed log. Only the master's decisions use the clock.
 *   <li>Readers see only applied records, so truncating an uncommitted tail needs no rollback.
 *   <li>On a synchronous link, the primary site's replicas apply only what the mirror site has. A
 *       feature that responds or delivers only after the apply needs no further code for this.
 *   <li>A master starts its features only when its whole log is applied.
 *   <li>A record is atomic. Entries that must take effect together are written to one batch.
 *   <li>Each command completes exactly once. When mastership ends, the overlay is discarded, the
 *       open batch is refused, and proposed batches are reported as {@code IN_DOUBT}.
 *   <li>A replica stops at a committed entry whose kind or version it does not know.
 * </ul>
 *
 * <h2>Threads</h2>
 *
 * <p>Only the group's serial executor changes state. The command interfaces, {@code GroupView} and
 * {@code ReplicaView} may be used on any thread. Listeners and completions run on the executor and
 * must not block; an immediate refusal is reported on the caller's thread.
 *
 * <h2>Subpackages</h2>
 *
 * <ul>
 *   <li>{@code format}: the encodings of log entries and state keys.
 *   <li>{@code command}, {@code feature}, {@code config}: the contracts that features share.
 *   <li>{@code state}, {@code batch}: the applied state with its overlay, and the batch pipeline.
 *   <li>{@code lifecycle}, {@code site}: the replica's role and strategy, and the site's role.
 *   <li>{@code metadata}, {@code produce}, {@code pop}, {@code pending}, {@code retention}, {@code
 *       undelete}, {@code jms}: the features. {@code pending} holds scheduled and half messages.
 *   <li>{@code alarm}, {@code health}, {@code lineage}: alarms, the disk, and the log's history.
 * </ul>
 *
 * <h2>Adding a feature</h2>
 *
 * <p>Implement {@link io.waystation.broker.group.feature.GroupFeature} for start, stop, apply and
 * periodic work, and create the instance in {@code MetadataFeatures}, {@code MessageFeatures} or
 * {@code TimedFeatures}, and add it to the engine's list. Give callers a small command interface,
 * and the host a listener in {@link io.waystation.broker.group.GroupListeners}. A new entry kind
 * also needs an encoding in {@code format} and a case in {@code GroupState}, because the log is
 * also replayed without features.
 *
 * <p>The JMS service is not in the list. The host starts and stops it from its {@code
 * RoleListener}, in order with the client sessions and the routes.
 */
@NullMarked
package io.waystation.broker.group;

import org.jspecify.annotations.NullMarked;
