/**
 * The console: a web application on an embedded web server.
 *
 * <p>{@link io.waystation.webapp.ConsoleComponent} opens the port at once and builds the rest
 * behind it, so that it keeps no node waiting; who connects earlier waits. Views call {@link
 * io.waystation.management.service.Management} and know nothing but how things look.
 */
@NullMarked
package io.waystation.webapp;

import org.jspecify.annotations.NullMarked;
