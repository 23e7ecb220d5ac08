/** The settings that a broker group keeps in its log. */
@Export
@NullMarked
package io.waystation.internal.settings.data;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
