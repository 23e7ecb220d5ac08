/**
 * The JSON bodies of requests and responses. Decoding has size limits and is lenient: unknown
 * fields are skipped, missing ones get the protocol's defaults, and RocketMQ's non-standard keys
 * (objects and unquoted numbers) are accepted. Encoding uses a fixed field order, so equal content
 * yields equal bytes.
 */
@org.osgi.annotation.bundle.Export
@org.osgi.annotation.versioning.Version("0.1.0")
@NullMarked
package io.waystation.wire.body;

import io.waystation.wire.NullMarked;
