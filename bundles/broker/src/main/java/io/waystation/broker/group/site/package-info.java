/**
 * Decides whether this disaster-recovery site may write to a group. The primary site is named in
 * the group's own log, so the decision is replicated and durable under every replication strategy.
 * It is enforced even without the plugin that links the two sites.
 */
@NullMarked
package io.waystation.broker.group.site;

import org.jspecify.annotations.NullMarked;
