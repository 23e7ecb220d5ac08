/**
 * Merges the settings of two sites by key, without I/O. See
 * docs/design/sites.md#merging-users-and-settings.
 */
@NullMarked
package io.waystation.management.core.merge;

import org.jspecify.annotations.NullMarked;
