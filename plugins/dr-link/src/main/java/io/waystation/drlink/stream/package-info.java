/**
 * The transfer of log records from the primary's master to the mirror's master, and of the mirror's
 * confirmations in the opposite direction.
 */
@NullMarked
package io.waystation.drlink.stream;

import org.jspecify.annotations.NullMarked;
