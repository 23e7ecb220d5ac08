/**
 * Typed views of the header fields of requests and responses. A view reads all fields when it is
 * created, so that a malformed header is rejected before any processing. It keeps no reference to
 * the command.
 */
@org.osgi.annotation.bundle.Export
@org.osgi.annotation.versioning.Version("0.1.0")
@NullMarked
package io.waystation.wire.header;

import io.waystation.wire.NullMarked;
