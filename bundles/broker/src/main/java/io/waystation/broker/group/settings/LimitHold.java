package io.waystation.broker.group.settings;

import io.waystation.broker.group.config.GroupSetup;

/**
 * Keeps retention limits that nobody has confirmed from deleting messages. Immutable.
 *
 * @param limits the limits that apply in any case
 * @param position the end of the protected part of the log
 * @param awaitsNodes whether the settings of some nodes are unknown. Consumed messages are then
 *     protected too
 */
public record LimitHold(GroupSetup.Retention limits, long position, boolean awaitsNodes) {}
