package io.waystation.broker.jms.session;

import io.waystation.broker.group.alarm.DifferingRepeats;
import io.waystation.broker.jms.queue.Destination;
import io.waystation.broker.jms.queue.QueueStore;
import io.waystation.broker.jms.queue.QueuedMessage;
import io.waystation.broker.jms.queue.WorkBudget;
import io.waystation.broker.jms.store.KeyDigest;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;
import io.waystation.broker.jms.store.SentKeys;
import io.waystation.broker.jms.store.Table;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/**
 * Decides which sends are repeats, and counts them (docs/design/clients.md#duplicate-window). A key
 * counts from the commit of its send, so a transaction that is rolled back leaves none behind.
 * Where a limit or a damaged message leaves doubt, the send is stored.
 */
public final class DuplicateKeys {
    private final QueueStore store;
    private final SentKeys sent;
    private final DifferingRepeats alarms;

    /** The uncommitted sends that have a key, by serial number. */
    private final Map<Long, Keyed> uncommitted = new HashMap<>();

    private record Key(long destination, KeyDigest digest) {}

    /**
     * A send with a key.
     *
     * @param sender null if an earlier master accepted the send
     */
    private record Keyed(Key key, long windowMs, long content, @Nullable ClientConnection sender) {
        static Keyed read(Row row) {
            return new Keyed(
                    new Key(row.number(), new KeyDigest(row.number(), row.number())),
                    row.number(),
                    row.hasMore() ? row.number() : SentKeys.UNKNOWN_CONTENT,
                    null);
        }

        RowWriter toRow() {
            RowWriter row = new RowWriter().number(key.destination);
            return row.number(key.digest.high())
                    .number(key.digest.low())
                    .number(windowMs)
                    .number(content);
        }
    }

    DuplicateKeys(QueueStore store, DifferingRepeats alarms) {
        this.store = store;
        this.alarms = alarms;
        sent = new SentKeys(store.rows(), store.clock());
        store.rows()
                .forEach(
                        Table.UNCOMMITTED_KEY.key(),
                        row -> uncommitted.put(row.keyPart(0), Keyed.read(row)));
    }

    /** Notes the key of a routed message, if it has one and is stored within a window. */
    void note(
            RoutedMessage send,
            Destination destination,
            JmsFields envelope,
            ClientConnection sender) {
        long windowMs = destination.settings().duplicateWindowMs();
        KeyDigest digest =
                windowMs == 0 || send.subscriptions().length == 0 ? null : KeyDigest.of(envelope);
        if (digest != null) {
            Keyed keyed =
                    new Keyed(
                            new Key(destination.id(), digest), windowMs, content(envelope), sender);
            uncommitted.put(send.serial(), keyed);
            store.rows().insert(Table.UNCOMMITTED_KEY.key(send.serial()), keyed.toRow());
        }
    }

    /** Commits a send outside a transaction, and returns whether it is to be delivered. */
    boolean commit(RoutedMessage send) {
        Keyed keyed = take(send);
        return keyed == null || decide(send, keyed, _ -> false);
    }

    /** Returns the {@link #commit} for the sends of a transaction that consumes some messages. */
    Predicate<RoutedMessage> commitWith(List<Delivery> consumed) {
        return uncommitted.isEmpty() ? _ -> true : new Transaction(consumed)::commit;
    }

    /** Discards a send's key, and returns false. */
    boolean rollBack(RoutedMessage send) {
        take(send);
        return false;
    }

    /**
     * Begins a step of a purge, and returns what to call before each message is removed.
     *
     * @param isPartial whether a selector chooses the messages. Otherwise the keys of consumed
     *     messages are forgotten too
     */
    public Consumer<QueuedMessage> purge(Destination destination, boolean isPartial) {
        if (!sent.hasAny(destination.id())) {
            return _ -> {};
        }
        if (!isPartial) {
            sent.forgetAll(destination.id());
            return _ -> {};
        }
        WorkBudget budget = new WorkBudget();
        return message -> {
            JmsFields envelope = read(message, budget);
            KeyDigest digest = envelope == null ? null : KeyDigest.of(envelope);
            if (envelope == null) {
                sent.forgetAll(destination.id());
            } else if (digest != null) {
                sent.forget(destination.id(), digest);
            }
        };
    }

    /** Forgets the key of a cancelled message, so that its sender can schedule it again. */
    public void forget(JmsFields envelope) {
        Destination destination = store.catalog().find(envelope.get(JmsField.DESTINATION));
        KeyDigest digest = KeyDigest.of(envelope);
        if (destination != null && digest != null && sent.hasAny(destination.id())) {
            sent.forget(destination.id(), digest);
        }
    }

    /** Deletes a bounded number of expired keys, and returns whether more may have expired. */
    public boolean sweep() {
        return sent.sweep();
    }

    private @Nullable Keyed take(RoutedMessage send) {
        Keyed keyed = uncommitted.isEmpty() ? null : uncommitted.remove(send.serial());
        if (keyed != null) {
            store.rows().delete(Table.UNCOMMITTED_KEY.key(send.serial()));
        }
        return keyed;
    }

    /** Records a new key, or reports a repeat. Returns whether the message is to be delivered. */
    private boolean decide(RoutedMessage send, Keyed keyed, Predicate<KeyDigest> isConsumed) {
        Key key = keyed.key;
        SentKeys.Sent original = sent.original(key.destination, key.digest, keyed.windowMs);
        if (original == null || isConsumed.test(key.digest)) {
            sent.put(key.destination, key.digest, keyed.windowMs, keyed.content);
            return true;
        }
        count(key);
        if (original.content() != keyed.content
                && original.content() != SentKeys.UNKNOWN_CONTENT
                && keyed.content != SentKeys.UNKNOWN_CONTENT) {
            reportDifference(send, keyed);
        }
        return false;
    }

    private void count(Key key) {
        Destination destination = store.catalog().destination(key.destination);
        if (destination != null) {
            store.catalog().countRepeat(destination);
        }
    }

    private void reportDifference(RoutedMessage send, Keyed keyed) {
        Destination destination = store.catalog().destination(keyed.key.destination);
        if (destination != null) {
            alarms.ofDestination(
                    destination.address().toString(),
                    () -> {
                        JmsFields envelope = read(send.message(), new WorkBudget());
                        return new DifferingRepeats.Repeat(
                                envelope == null ? "" : KeyDigest.keyOf(envelope),
                                keyed.sender == null
                                        ? "a JMS client of the previous master"
                                        : keyed.sender.describe());
                    });
        }
    }

    /** Returns null if the budget is spent or the message is damaged. */
    private @Nullable JmsFields read(QueuedMessage message, WorkBudget budget) {
        byte[] stored = budget.isSpent() ? null : store.payloads().read(message.payload());
        if (stored == null) {
            return null;
        }
        budget.spend(stored.length);
        return JmsFields.decode(stored);
    }

    /** A body that was uploaded in chunks is represented by its length alone. */
    private static long content(JmsFields envelope) {
        CRC32C crc = new CRC32C();
        crc.update(envelope.get(JmsField.BODY, new byte[0]));
        return 1 + crc.getValue() + envelope.get(JmsField.BODY_LENGTH, 0);
    }

    /** The first send of each key decides for all sends with that key. */
    private final class Transaction {
        private final Map<Key, Boolean> decisions = new HashMap<>();
        private final Set<KeyDigest> consumedKeys = new HashSet<>();
        private final WorkBudget budget = new WorkBudget();
        private final Iterator<Delivery> unread;
        private boolean isInDoubt;

        Transaction(List<Delivery> consumed) {
            unread = consumed.iterator();
        }

        boolean commit(RoutedMessage send) {
            Keyed keyed = take(send);
            if (keyed == null) {
                return true;
            }
            Boolean earlier = decisions.get(keyed.key);
            if (earlier == null) {
                boolean isDelivered = decide(send, keyed, this::mayHaveConsumed);
                decisions.put(keyed.key, isDelivered);
                return isDelivered;
            }
            if (!earlier) {
                count(keyed.key);
            }
            return earlier;
        }

        /** Reads the consumed messages only as far as an apparent repeat requires. */
        private boolean mayHaveConsumed(KeyDigest key) {
            while (!isInDoubt && !consumedKeys.contains(key) && unread.hasNext()) {
                JmsFields envelope = read(unread.next().message(), budget);
                KeyDigest digest = envelope == null ? null : KeyDigest.of(envelope);
                isInDoubt = envelope == null;
                if (digest != null) {
                    consumedKeys.add(digest);
                }
            }
            return isInDoubt || consumedKeys.contains(key);
        }
    }
}
