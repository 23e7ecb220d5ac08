/**
 * Carries the data settings from the nodes' files to the masters of the broker groups, which keep
 * them in their logs; see docs/design/storage.md#data-settings.
 */
@NullMarked
package io.waystation.management.cluster.rules;

import org.jspecify.annotations.NullMarked;
