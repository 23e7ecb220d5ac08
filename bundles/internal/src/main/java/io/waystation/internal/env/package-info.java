/** The production environment and its executors. */
@Export
@NullMarked
package io.waystation.internal.env;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
