/**
 * The proxy and the TLS of all connections to outside services
 * (docs/design/management.md#outside-services).
 */
@org.osgi.annotation.bundle.Export
@org.osgi.annotation.versioning.Version("0.1.0")
@NullMarked
package io.waystation.management.core.outbound;

import org.jspecify.annotations.NullMarked;
