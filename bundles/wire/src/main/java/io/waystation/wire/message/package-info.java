/**
 * The stored-message format and its parts, encoded and decoded over {@link java.nio.ByteBuffer}.
 * The broker writes a message once; the store keeps these bytes and sends them to clients
 * unchanged.
 */
@org.osgi.annotation.bundle.Export
@org.osgi.annotation.versioning.Version("0.1.0")
@NullMarked
package io.waystation.wire.message;

import io.waystation.wire.NullMarked;
