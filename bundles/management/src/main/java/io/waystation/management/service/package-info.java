/** Assembles the management service and runs its background tasks. */
@org.osgi.annotation.bundle.Export
@org.osgi.annotation.versioning.Version("0.1.0")
@NullMarked
package io.waystation.management.service;

import org.jspecify.annotations.NullMarked;
