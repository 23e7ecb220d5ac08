/**
 * A bridge's side in Waystation. It uses the JMS wire protocol instead of the provider, because it
 * must keep the headers of a message and take over the connection of its predecessor.
 */
@NullMarked
package io.waystation.bridge.home;

import org.jspecify.annotations.NullMarked;
