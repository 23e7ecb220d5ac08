package io.waystation.broker.jms.session;

import io.waystation.broker.jms.queue.Destination;
import io.waystation.broker.jms.queue.DestinationStorage;
import io.waystation.broker.jms.queue.QueueStore;
import io.waystation.broker.jms.queue.Subscription;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsProtocol;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether a session may continue to send without waiting. Credit ends while a destination
 * still has room for the unconfirmed sends of all sessions that have it, so that they wait again
 * before they meet a limit.
 */
final class SendCredits {
    /** A session counts as a holder for at least this long after its last grant. */
    private static final long PERIOD_NS = TimeUnit.SECONDS.toNanos(10);

    /** Limited, because the session's later sends and its close wait behind such a send. */
    private static final long WAIT_MS_MAX = 10_000;

    private final QueueStore store;
    private final DestinationStorage storage;

    // The sessions that were granted credit in this period, and in the previous one. They count at
    // each destination that stores their messages, because routes can lead many sources to it.
    private Map<JmsAddress, Set<Holder>> holders = new HashMap<>();
    private Map<JmsAddress, Set<Holder>> formerHolders = Map.of();
    private long periodStartNs;

    private record Holder(long connection, long session) {}

    SendCredits(QueueStore store, DestinationStorage storage) {
        this.store = store;
        this.storage = storage;
        periodStartNs = store.clock().monotonicNs();
    }

    /** Returns whether a send on credit still waits for room whatever the policy is. */
    static boolean waitsForRoom(JmsFields send) {
        return send.is(JmsField.CREDITED) && send.get(JmsField.BLOCKED_MS, 0L) < WAIT_MS_MAX;
    }

    /** Returns whether all destinations of a send that has succeeded are far from their limits. */
    boolean grant(ClientConnection sender, JmsFields send) {
        Holder holder = new Holder(sender.number, send.get(JmsField.STREAM, 0L));
        JmsAddress granted = null;
        for (byte[] envelope : send.get(JmsField.MESSAGES, List.<byte[]>of())) {
            JmsAddress address = JmsFields.peek(envelope, JmsField.DESTINATION);
            if (address == null || (!address.equals(granted) && !grant(holder, address))) {
                return false;
            }
            granted = address;
        }
        return true;
    }

    /** Forgets the sessions that have stopped sending. Call it regularly. */
    void expire() {
        long nowNs = store.clock().monotonicNs();
        if (nowNs - periodStartNs >= PERIOD_NS) {
            periodStartNs = nowNs;
            formerHolders = holders;
            holders = new HashMap<>();
        }
    }

    /** A temporary destination can vanish at any time, which its senders must learn at once. */
    private boolean grant(Holder holder, JmsAddress address) {
        if (address.isTemporary()) {
            return false;
        }
        Destination destination = store.catalog().find(address);
        return destination != null
                && promiseRoom(holder, Recipients.possible(store.catalog(), destination));
    }

    private boolean promiseRoom(Holder holder, List<Subscription> targets) {
        long sessions = 1;
        for (Subscription target : targets) {
            JmsAddress address = target.destination().address();
            sessions =
                    Math.max(
                            sessions,
                            1L
                                    + holders.getOrDefault(address, Set.of()).size()
                                    + formerHolders.getOrDefault(address, Set.of()).size());
        }
        long messages = sessions * JmsProtocol.UNCONFIRMED_SENDS_MAX;
        // A session waits only after the send that has filled its window.
        long bytes = sessions * (JmsProtocol.UNCONFIRMED_BYTES_MAX + JmsProtocol.REQUEST_BYTES_MAX);
        for (Subscription target : targets) {
            // How near a linked topic is to its quota is not known here.
            if (!target.accepts(messages, bytes)
                    || storage.refusalOf(target) != null
                    || target.spec().isBridge()) {
                return false;
            }
        }
        if (!store.payloads().hasRoom(bytes)) {
            return false;
        }
        for (Subscription target : targets) {
            target.promise(messages, bytes);
            holders.computeIfAbsent(target.destination().address(), _ -> new HashSet<>())
                    .add(holder);
        }
        return true;
    }
}
