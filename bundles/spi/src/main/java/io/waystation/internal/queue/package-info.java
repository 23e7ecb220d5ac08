/**
 * What the plugins for OpenWire, AMQP and STOMP share. It is no part of the SPI, and may change in
 * any release.
 */
@Export
@Version("0.1.0")
@NullMarked
package io.waystation.internal.queue;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
