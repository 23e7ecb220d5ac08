package io.waystation.broker.jms.session;

import io.waystation.broker.jms.queue.Destination;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;
import io.waystation.broker.jms.store.Rows;
import io.waystation.broker.jms.store.Table;
import io.waystation.spi.env.NodeClock;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.message.Deduplication;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The deduplication keys that destinations have seen within their duplicate windows. A key counts
 * from the commit of its send, so a transaction that is rolled back leaves none behind.
 */
final class DuplicateKeys {
    private static final int SWEPT_MAX = 2_000;

    private final Rows rows;
    private final NodeClock clock;

    /** The keys of the uncommitted sends, by serial number. */
    private final Map<Long, Key> uncommitted = new HashMap<>();

    /** The first 128 bits of a key's SHA-256, in one destination. */
    private record Key(long destination, long high, long low, long windowMs) {}

    DuplicateKeys(Rows rows, NodeClock clock) {
        this.rows = rows;
        this.clock = clock;
        rows.forEach(
                Table.UNCOMMITTED_KEY.key(),
                row ->
                        uncommitted.put(
                                row.keyPart(0),
                                new Key(row.number(), row.number(), row.number(), row.number())));
    }

    /** Notes the key of a routed message, if it has one and its destination has a window. */
    void note(RoutedMessage send, Destination destination, JmsFields envelope) {
        long windowMs = destination.settings().duplicateWindowMs();
        String text = windowMs == 0 ? null : keyOf(envelope);
        if (text != null) {
            ByteBuffer hash = sha256(text);
            Key key = new Key(destination.id(), hash.getLong(), hash.getLong(), windowMs);
            uncommitted.put(send.serial(), key);
            rows.insert(
                    Table.UNCOMMITTED_KEY.key(send.serial()),
                    new RowWriter()
                            .number(key.destination)
                            .number(key.high)
                            .number(key.low)
                            .number(windowMs));
        }
    }

    /** Ends a send, and returns whether its message is to be delivered. */
    boolean complete(RoutedMessage send, boolean isCommitted) {
        Key key = uncommitted.isEmpty() ? null : uncommitted.remove(send.serial());
        if (key == null) {
            return isCommitted;
        }
        rows.delete(Table.UNCOMMITTED_KEY.key(send.serial()));
        return isCommitted && record(key);
    }

    /** Returns false if the key is a repeat. */
    private boolean record(Key key) {
        long nowMs = clock.wallMs();
        byte[] rowKey = Table.SENT_KEY.key(key.destination, key.high, key.low);
        Row earlier = rows.get(rowKey);
        if (earlier != null) {
            long sentMs = earlier.number();
            long expiryMs = earlier.number();
            // The window may have been shortened since.
            if (nowMs < Math.min(expiryMs, sentMs + key.windowMs)) {
                return false;
            }
            rows.delete(Table.SENT_KEY_EXPIRY.key(expiryMs, key.destination, key.high, key.low));
        }
        long expiryMs = nowMs + key.windowMs;
        rows.put(rowKey, new RowWriter().number(nowMs).number(expiryMs));
        rows.put(
                Table.SENT_KEY_EXPIRY.key(expiryMs, key.destination, key.high, key.low),
                new RowWriter());
        return true;
    }

    /** Deletes a bounded number of expired keys, and returns whether more may have expired. */
    boolean sweep() {
        long nowMs = clock.wallMs();
        byte[] prefix = Table.SENT_KEY_EXPIRY.key();
        if (rows.first(prefix, 1).stream().noneMatch(row -> row.keyPart(0) <= nowMs)) {
            return false;
        }
        List<Row> expired =
                rows.first(prefix, SWEPT_MAX).stream()
                        .filter(row -> row.keyPart(0) <= nowMs)
                        .toList();
        for (Row row : expired) {
            rows.delete(row.key());
            rows.delete(Table.SENT_KEY.key(row.keyPart(1), row.keyPart(2), row.keyPart(3)));
        }
        return expired.size() == SWEPT_MAX;
    }

    private static @Nullable String keyOf(JmsFields envelope) {
        Map<String, @Nullable Object> properties = envelope.get(JmsField.PROPERTIES, Map.of());
        Object key =
                properties.getOrDefault(
                        Deduplication.KEY, properties.get(Deduplication.ARTEMIS_KEY));
        return key == null || key.toString().isEmpty() ? null : key.toString();
    }

    private static ByteBuffer sha256(String text) {
        try {
            return ByteBuffer.wrap(
                    MessageDigest.getInstance("SHA-256")
                            .digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JDK has SHA-256", e);
        }
    }
}
