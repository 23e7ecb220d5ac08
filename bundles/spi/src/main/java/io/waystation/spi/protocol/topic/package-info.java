/**
 * The operations on topics that a protocol plugin performs for its clients. All interfaces are
 * confined to the thread of their connection, never block, and fail as {@code ClientSession}
 * describes.
 *
 * <p>Receipts, recall handles and transaction ids are printable ASCII. They are self-contained: any
 * session on any node accepts them, and the master checks that session's permissions.
 */
@Export
@Version("0.4.0")
@NullMarked
package io.waystation.spi.protocol.topic;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
