/** The node and broker-group settings of the appliance, one file for each feature. */
@Export
@NullMarked
package io.waystation.internal.settings.catalog;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
