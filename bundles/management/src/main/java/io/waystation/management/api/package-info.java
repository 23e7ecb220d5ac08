/**
 * The HTTP API, independent of the web server: routing, binding, paging, forwarding and OpenAPI.
 */
@org.osgi.annotation.bundle.Export
@org.osgi.annotation.versioning.Version("0.1.0")
@NullMarked
package io.waystation.management.api;

import org.jspecify.annotations.NullMarked;
