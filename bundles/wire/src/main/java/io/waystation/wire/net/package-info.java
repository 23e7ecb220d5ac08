/**
 * The TCP transport of the remoting protocol: server, client and channels, on a few I/O threads. A
 * {@link io.waystation.wire.net.RequestHandler} receives requests on an I/O thread; responses may
 * be sent from any thread and in any order.
 */
@org.osgi.annotation.bundle.Export
@org.osgi.annotation.versioning.Version("0.1.0")
@NullMarked
package io.waystation.wire.net;

import io.waystation.wire.NullMarked;
