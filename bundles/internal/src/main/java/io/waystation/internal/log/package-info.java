/** The lineage of a broker group's log, and the limits of its messages. */
@Export
@NullMarked
package io.waystation.internal.log;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
