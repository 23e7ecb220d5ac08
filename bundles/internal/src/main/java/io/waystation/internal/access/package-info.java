/** Client permissions on topics and consumer groups. */
@Export
@NullMarked
package io.waystation.internal.access;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
