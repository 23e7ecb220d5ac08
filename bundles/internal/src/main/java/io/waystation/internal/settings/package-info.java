/** The owners of the appliance's settings. */
@Export
@NullMarked
package io.waystation.internal.settings;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
