/** What the controller knows of each replica. */
@Export
@NullMarked
package io.waystation.internal.mastership;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
