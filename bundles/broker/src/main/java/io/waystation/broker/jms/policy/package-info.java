/**
 * The settings of JMS destinations, the policies that set them by name pattern, and the message
 * routes between them. Everything here is confined to the group's executor. See {@code
 * docs/design/jms.md#policies-and-redelivery}.
 */
@NullMarked
package io.waystation.broker.jms.policy;

import org.jspecify.annotations.NullMarked;
