/**
 * The link between two sites. Every node polls all others, and derives its next step from their
 * reports and from the durable state in the broker. Apart from its votes the plugin stores nothing,
 * so it can be stopped or replaced at any step.
 */
@NullMarked
package io.waystation.drlink;

import org.jspecify.annotations.NullMarked;
