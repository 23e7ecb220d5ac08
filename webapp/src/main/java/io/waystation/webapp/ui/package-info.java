/** The layout, texts and components that views share. */
@org.osgi.annotation.bundle.Export
@org.osgi.annotation.versioning.Version("0.1.0")
@NullMarked
package io.waystation.webapp.ui;

import org.jspecify.annotations.NullMarked;
