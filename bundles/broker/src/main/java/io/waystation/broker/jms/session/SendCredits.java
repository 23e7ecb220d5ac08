package io.waystation.broker.jms.session;

import io.waystation.broker.jms.queue.Destination;
import io.waystation.broker.jms.queue.DestinationStorage;
import io.waystation.broker.jms.queue.QueueStore;
import io.waystation.broker.jms.queue.Subscription;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsProtocol;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Decides whether a session may continue to send without waiting. Nothing is reserved for it:
 * credit ends while there is still room for twice its unconfirmed sends, so that it waits again
 * before it meets a limit.
 */
final class SendCredits {
    private static final long ROOM_MESSAGES = 2L * JmsProtocol.UNCONFIRMED_SENDS_MAX;
    private static final long ROOM_BYTES = 2L * JmsProtocol.UNCONFIRMED_BYTES_MAX;

    /** Limited, because the session's later sends and its close wait behind such a send. */
    private static final long WAIT_MS_MAX = 10_000;

    private final QueueStore store;
    private final DestinationStorage storage;

    SendCredits(QueueStore store, DestinationStorage storage) {
        this.store = store;
        this.storage = storage;
    }

    /** Returns whether a send on credit still waits for room whatever the policy is. */
    static boolean waitsForRoom(JmsFields send) {
        return send.is(JmsField.CREDITED) && send.get(JmsField.BLOCKED_MS, 0L) < WAIT_MS_MAX;
    }

    /** Returns whether all destinations of a send that has succeeded are far from their limits. */
    boolean grants(JmsFields send) {
        try {
            store.payloads().requireRoom(ROOM_BYTES);
        } catch (WireException full) {
            return false;
        }
        return send.get(JmsField.MESSAGES, List.<byte[]>of()).stream()
                .map(envelope -> JmsFields.peek(envelope, JmsField.DESTINATION))
                .distinct()
                .allMatch(this::hasRoom);
    }

    /** A temporary destination can vanish at any time, which its senders must learn at once. */
    private boolean hasRoom(@Nullable JmsAddress address) {
        Destination destination =
                address == null || address.isTemporary() ? null : store.catalog().find(address);
        if (destination == null) {
            return false;
        }
        for (Subscription target : store.catalog().sources().recipients(destination)) {
            // How near a linked topic is to its quota is not known here.
            if (!target.accepts(ROOM_MESSAGES, ROOM_BYTES)
                    || storage.refusalOf(target) != null
                    || target.spec().isBridge()) {
                return false;
            }
        }
        return true;
    }
}
