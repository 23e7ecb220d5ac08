/** Limits on what HTTP clients can make the web server hold (decision 0075). */
@org.osgi.annotation.bundle.Export
@org.osgi.annotation.versioning.Version("0.1.0")
@NullMarked
package io.waystation.webapp.input;

import org.jspecify.annotations.NullMarked;
