/** The JMS service's access to the group's log and state. */
@NullMarked
package io.waystation.broker.group.jms;

import org.jspecify.annotations.NullMarked;
