/**
 * The disaster-recovery link, which mirrors each broker group's log from a primary site to a mirror
 * site. Each site has its own controller and replication strategy. An optional witness node enables
 * automatic failover. A <em>site epoch</em> is a numbered period during which one site is the
 * primary of a group.
 *
 * <h2>Protocol</h2>
 *
 * <p>Every node of both sites polls all configured nodes and the witness four times a second, over
 * mutual TLS. It derives its next step from their status reports and from the durable state in its
 * broker.
 *
 * <ul>
 *   <li><b>Mirroring.</b> The primary's master streams committed records to the mirror's master,
 *       which proposes them unchanged to its own group and confirms each commit; see {@link
 *       io.waystation.drlink.stream}. Each stream begins with the position and checksum of the
 *       mirror's last record, so the primary detects divergence.
 *   <li><b>Synchronous mode.</b> A log entry makes the broker wait for the mirror's confirmations.
 *       The primary's master writes and revokes it; see {@link io.waystation.drlink.sync}.
 *   <li><b>Seeding.</b> A mirror that cannot resume from its log marks the log as stale. One
 *       replica downloads a snapshot and the others copy it. No replica replaces its old data
 *       before all have staged the same snapshot.
 *   <li><b>Switchover.</b> The primary pauses writes, waits for the mirror to catch up, compares
 *       the digests of both logs, and commits one record that names the new primary. Nothing is
 *       lost.
 *   <li><b>Site lease.</b> With a witness, the primary writes only while the witness or a majority
 *       of the mirror site's nodes grants it a lease; see {@link io.waystation.drlink.lease}.
 *   <li><b>Failover.</b> The mirror promotes itself in a new site epoch. With a witness, the voters
 *       must first revoke the old epoch, and the failover is automatic if the possible loss is
 *       within {@code dr.lag.bytesMax}, or is none for a synchronous group. Otherwise an operator
 *       requests it. Records that only the old primary has are quarantined there when it returns.
 * </ul>
 *
 * <h2>Invariants</h2>
 *
 * <ul>
 *   <li>A log entry names the primary site, and the broker enforces it. Removing the plugin never
 *       makes a mirror writable.
 *   <li>The plugin persists only lease votes, the witness's mapping from groups to log ids, and a
 *       marker file for each epoch that the other site has joined after a failover. It can be
 *       stopped or replaced at any step.
 *   <li>With a witness, every lease of an epoch expires before a failover starts the next epoch.
 *       Without one, both sites can accept writes after a manual failover across a partition, which
 *       raises an alarm when they reconnect.
 *   <li>With a witness, a primary stops waiting for its mirror only after the voters have recorded
 *       that the mirror may not take over.
 *   <li>The two sites never start different epochs of one log with the same number.
 *   <li>Equal positions and epoch numbers do not prove that two logs are equal. Only their lineages
 *       (histories of epochs) and record checksums do.
 *   <li>If a mirror diverges from the primary within one epoch, neither copy is replaced until an
 *       operator decides.
 * </ul>
 *
 * <h2>Threads</h2>
 *
 * <p>Each replica has a control thread for roles and leases and a transfer thread for records and
 * snapshots, so that a slow transfer never delays a lease. Each polled node and each inbound
 * connection has its own thread, and a few node-wide threads track replicas, isolation and
 * settings. A stream has one more thread at each end for confirmations. All use blocking I/O.
 * Worker threads are never interrupted, because an interrupt would close the store's file channels.
 * {@link io.waystation.drlink.DrLink} is thread-safe, and runs operator requests on the caller's
 * thread.
 */
@NullMarked
package io.waystation.drlink;

import org.jspecify.annotations.NullMarked;
