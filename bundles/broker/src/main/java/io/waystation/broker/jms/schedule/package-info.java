/**
 * Lists and cancels the JMS messages that their senders have scheduled. See {@code
 * docs/design/jms.md#scheduled-messages}.
 */
@NullMarked
package io.waystation.broker.jms.schedule;

import org.jspecify.annotations.NullMarked;
