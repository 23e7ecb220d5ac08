/**
 * Probes the broker groups through their client ports, and records outages
 * (docs/design/management.md#probes).
 */
@Export
@Version("0.1.0")
@NullMarked
package io.waystation.management.monitoring.probe;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
