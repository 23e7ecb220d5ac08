/**
 * Decides whether this disaster-recovery site may write to a group. The primary site is named in
 * the group's own log, so the decision is replicated and durable under every replication strategy.
 * It is enforced even without the plugin that links the two sites.
 *
 * <p>The log also records whether it is mirrored synchronously. If so, {@link
 * io.waystation.broker.group.site.HeldRecords} keeps committed records from being applied until the
 * mirror site confirms them. Stopping the plugin therefore stops writes, and never ends the
 * guarantee.
 */
@NullMarked
package io.waystation.broker.group.site;

import org.jspecify.annotations.NullMarked;
