package io.waystation.management.messaging.jms;

import io.waystation.internal.access.AccessRules;

import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The rights that concern links between JMS destinations and RocketMQ topics. Thread-safe.
 *
 * @param clients returns the current permissions of the client users
 * @param mayLink returns whether the console user may currently create a link
 */
public record LinkRights(Supplier<AccessRules> clients, BooleanSupplier mayLink) {
    static final LinkRights NONE = new LinkRights(() -> AccessRules.NONE, () -> false);

    LinkAccess of(DestinationKind kind, String destination, String topic) {
        return LinkAccess.of(clients.get(), mayLink.getAsBoolean(), kind, destination, topic);
    }
}
