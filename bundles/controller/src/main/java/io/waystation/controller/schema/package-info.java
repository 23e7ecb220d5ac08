/** Versioned schemas for the node's H2 databases. */
@Export
@Version("0.1.0")
@NullMarked
package io.waystation.controller.schema;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
