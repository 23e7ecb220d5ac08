/**
 * Runs complete nodes in the test JVM from the production components, with real voters, stores,
 * sockets and management API. Only the OSGi class loaders, the route exchange and the web server
 * are omitted.
 */
@NullMarked
package io.waystation.simulation.embedded;

import org.jspecify.annotations.NullMarked;
