/**
 * The settings of JMS destinations, and the policies that set them by name pattern. Everything here
 * is confined to the group's executor. See {@code docs/design/jms.md#policies-and-redelivery}.
 */
@NullMarked
package io.waystation.broker.jms.policy;

import org.jspecify.annotations.NullMarked;
