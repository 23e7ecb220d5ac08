/**
 * Whole nodes in this process: the product's own components, with real voters, stores, sockets and
 * management API. Only the OSGi class loaders, the route exchange and the web server are left out.
 */
@NullMarked
package io.waystation.simulation.embedded;

import org.jspecify.annotations.NullMarked;
