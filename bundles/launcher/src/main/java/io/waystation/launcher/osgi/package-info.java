/** Support for the OSGi container, Apache Felix. */
@NullMarked
package io.waystation.launcher.osgi;

import org.jspecify.annotations.NullMarked;
