package io.waystation.broker.group.storage;

import io.waystation.broker.group.config.DataRules;
import io.waystation.broker.group.state.PendingBytes;
import io.waystation.internal.status.Holding;

import org.jspecify.annotations.Nullable;

/**
 * What one topic stores in one broker group. Immutable.
 *
 * @param holding null if the group does not have the topic
 * @param isCounted false while the pending messages are a lower bound
 * @param unimported the number of messages that a JMS link has yet to copy
 */
public record TopicUse(
        @Nullable Holding holding,
        PendingBytes.Tally pending,
        boolean isCounted,
        long unimported,
        DataRules rules) {}
