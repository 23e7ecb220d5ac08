/** Routes that brokers publish and name servers serve. */
@Export
@NullMarked
package io.waystation.internal.route;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
