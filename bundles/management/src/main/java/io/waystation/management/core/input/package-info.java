/** The memory budget for HTTP input (docs/design/security.md#http-input). */
@org.osgi.annotation.bundle.Export
@org.osgi.annotation.versioning.Version("0.1.0")
@NullMarked
package io.waystation.management.core.input;

import org.jspecify.annotations.NullMarked;
