/**
 * Describes the load balancer that gives clients stable addresses
 * (docs/design/clients.md#floating-addresses-and-load-balancers).
 */
@Export
@Version("0.1.0")
@NullMarked
package io.waystation.management.lifecycle.balancer;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
