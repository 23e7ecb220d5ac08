/** The sources of a node's alarms, other than its replicas. */
@Export
@NullMarked
package io.waystation.internal.alarm;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
