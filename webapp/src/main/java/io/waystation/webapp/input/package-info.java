/**
 * Limits on what HTTP clients can make the web server hold (docs/design/security.md#http-input).
 */
@org.osgi.annotation.bundle.Export
@org.osgi.annotation.versioning.Version("0.1.0")
@NullMarked
package io.waystation.webapp.input;

import org.jspecify.annotations.NullMarked;
