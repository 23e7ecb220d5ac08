/**
 * Decides whether this site may write to a group. The primary site is named in the group's own log,
 * so the decision is replicated and durable under every strategy, and holds without the link
 * plugin.
 */
@NullMarked
package io.waystation.broker.group.site;

import org.jspecify.annotations.NullMarked;
