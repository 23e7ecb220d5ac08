/**
 * The storage interfaces of a broker group: message indexes, derived state, scrubbing and backups.
 */
@Export
@NullMarked
package io.waystation.internal.store;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
