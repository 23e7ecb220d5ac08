package io.waystation.wire.jms;

import org.jspecify.annotations.Nullable;

/**
 * Names that look like temporary queues, but whose messages the broker stores in one durable queue.
 * A bridge gives one to each requester at another broker. As with any temporary queue, whoever
 * knows the name may send to it. The stored envelope keeps the alias as its destination.
 */
public final class ReplyAliases {
    private static final String PREFIX = "waystation-temp:via:";

    private ReplyAliases() {}

    /** Returns the queue behind the aliases of a token, which must be secret and have no colon. */
    public static JmsAddress queue(String token) {
        return JmsAddress.queue("waystation.replies." + token);
    }

    /** Returns the text with which the names of a token's aliases begin. */
    public static String prefix(String token) {
        return PREFIX + token + ':';
    }

    /** Returns the queue behind an alias, or null if the address is no alias. */
    public static @Nullable JmsAddress queueOf(JmsAddress address) {
        String name = address.name();
        int end =
                address.isTemporary() && name.startsWith(PREFIX)
                        ? name.indexOf(':', PREFIX.length())
                        : -1;
        return end < 0 ? null : queue(name.substring(PREFIX.length(), end));
    }
}
