/** What the plugins for OpenWire, AMQP and STOMP share. */
@Export
@NullMarked
package io.waystation.internal.queue;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
