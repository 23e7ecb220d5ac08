/**
 * The console: a Vaadin web application on an embedded Jetty server.
 *
 * <p>{@link io.waystation.webapp.ConsoleComponent} opens the port immediately and starts the
 * application in the background, so it does not delay the node's start. Early connections wait in
 * the backlog. Views call {@link io.waystation.management.service.Management} and contain only
 * presentation logic.
 */
@NullMarked
package io.waystation.webapp;

import org.jspecify.annotations.NullMarked;
