package io.waystation.bridge.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.waystation.bridge.home.StateRecord;
import io.waystation.management.core.state.Sha256;
import io.waystation.wire.jms.JmsBodyType;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Makes inbound transfers exactly once. A <em>receipt</em> lists the messages of a batch. It is
 * stored atomically with them, and deleted once the source has committed their consumption. The
 * receipts that a transfer inherits thus name all stored messages that can arrive again. Each entry
 * stands for one message, because several can have the same id
 * (docs/design/plugins.md#evidence-for-skipping-a-message). Thread-safe.
 */
final class Receipts {
    static final String TYPE = "receipt";

    /** If only the response to a commit was lost, nothing shows that its receipt is obsolete. */
    static final int INHERITED_MAX = 64;

    /** Each queue of a pattern can leave a receipt. */
    static final int PATTERN_INHERITED_MAX = 10_000;

    /** Begins the value that follows an id. */
    private static final String FINGERPRINT = "#";

    private static final int FINGERPRINT_CHARS = 16;

    /**
     * Identifies a message at its source.
     *
     * @param fingerprint a hash of its content; empty for any message with the id
     */
    record Key(String id, String fingerprint) {
        /** Returns the key of a message, before the bridge has changed its envelope. */
        static Key of(String id, JmsFields envelope) {
            Map<String, String> properties = new TreeMap<>();
            Marks.properties(envelope)
                    .forEach((name, value) ->
                            properties.put(name, Arrays.deepToString(new Object[] {value})));
            // The provider's own properties can differ between two deliveries.
            properties.keySet().removeIf(name -> name.startsWith("JMS"));
            List<?> headers =
                    List.of(
                            envelope.get(JmsField.TIMESTAMP, 0L),
                            envelope.get(JmsField.CORRELATION_ID, ""),
                            envelope.get(JmsField.TYPE, ""),
                            properties);
            // Serializing an object again need not yield the same bytes.
            byte[] body =
                    envelope.get(JmsField.BODY_TYPE, JmsBodyType.NONE) == JmsBodyType.OBJECT
                            ? new byte[0]
                            : envelope.get(JmsField.BODY, new byte[0]);
            String hash = Sha256.hex(headers.toString().getBytes(UTF_8), body);
            return new Key(id, hash.substring(0, FINGERPRINT_CHARS));
        }
    }

    private final Consumer<String> deleteRecord;

    /** How many more messages with each key may be skipped. */
    private final Map<Key, Integer> inDoubt = new HashMap<>();

    /** The entries whose consumption the source has not committed, by the id of their receipt. */
    private final Map<String, Map<Key, Integer>> unsettled = new HashMap<>();

    /** Takes over the receipts of earlier transfers, which are given oldest first. */
    Receipts(List<StateRecord> inherited, int inheritedMax, Consumer<String> deleteRecord) {
        this.deleteRecord = deleteRecord;
        for (StateRecord receipt : inherited.reversed()) {
            Map<Key, Integer> entries = entriesOf(receipt);
            // Not the sum: a later receipt repeats the entries of the same transaction.
            entries.forEach((key, count) -> inDoubt.merge(key, count, Math::max));
            if (unsettled.size() < inheritedMax) {
                unsettled.put(receipt.id(), entries);
            } else {
                deleteRecord.accept(receipt.id());
            }
        }
    }

    static StateRecord of(Collection<Key> keys) {
        List<String> values = new ArrayList<>();
        for (Key key : keys) {
            values.add(key.id);
            if (!key.fingerprint.isEmpty()) {
                values.add(FINGERPRINT + key.fingerprint);
            }
        }
        return StateRecord.of(TYPE, values);
    }

    private static Map<Key, Integer> entriesOf(StateRecord receipt) {
        List<Key> keys = new ArrayList<>();
        for (String value : receipt.values()) {
            keys.add(
                    value.startsWith(FINGERPRINT) && !keys.isEmpty()
                            ? new Key(keys.removeLast().id, value.substring(FINGERPRINT.length()))
                            : new Key(value, ""));
        }
        Map<Key, Integer> entries = new HashMap<>();
        keys.forEach(key -> entries.merge(key, 1, Integer::sum));
        return entries;
    }

    /** Uses up and returns the entry which shows that a message is stored, if there is one. */
    synchronized Optional<Key> claim(Key key) {
        Optional<Key> entry =
                Stream.of(key, new Key(key.id, "")).filter(inDoubt::containsKey).findFirst();
        entry.ifPresent(each -> decrement(inDoubt, each));
        return entry;
    }

    /** Notes that the source has committed claimed entries, and deletes the completed receipts. */
    synchronized void settle(Collection<Key> claimed) {
        for (String id : List.copyOf(unsettled.keySet())) {
            Map<Key, Integer> entries = unsettled.getOrDefault(id, Map.of());
            claimed.forEach(key -> decrement(entries, key));
            if (entries.isEmpty()) {
                unsettled.remove(id);
                deleteRecord.accept(id);
            }
        }
    }

    private static void decrement(Map<Key, Integer> counts, Key key) {
        counts.computeIfPresent(key, (_, count) -> count == 1 ? null : count - 1);
    }
}
