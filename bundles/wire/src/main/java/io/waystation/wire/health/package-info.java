/** The HTTP check with which a load balancer selects a server. */
@org.osgi.annotation.bundle.Export
@org.osgi.annotation.versioning.Version("0.1.0")
@NullMarked
package io.waystation.wire.health;

import io.waystation.wire.NullMarked;
