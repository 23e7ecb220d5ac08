package io.waystation.broker.jms.store;

import io.waystation.spi.env.NodeClock;
import io.waystation.wire.message.Deduplication;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.TimeUnit;

/** The {@link Table#SENT_KEY} rows: the keys that destinations have seen within their windows. */
public record SentKeys(Rows rows, NodeClock clock) {
    /** The content hash of a key that release 1.1.0 has stored. */
    public static final long UNKNOWN_CONTENT = 0;

    private static final int SWEPT_MAX = 2_000;

    /** This key records a destination's last purge. No message has it. */
    private static final KeyDigest PURGE = new KeyDigest(0, 0);

    /**
     * A stored key.
     *
     * @param serial orders it among the purges, which a clock could not do reliably
     */
    public record Sent(long sentMs, long expiryMs, long serial, long content) {}

    /** Returns the send that a key would repeat, or null. */
    public @Nullable Sent original(long destination, KeyDigest key, long windowMs) {
        Sent sent = read(destination, key);
        // The window may have been shortened since.
        if (sent == null || clock.wallMs() >= Math.min(sent.expiryMs, sent.sentMs + windowMs)) {
            return null;
        }
        Sent purge = read(destination, PURGE);
        return purge == null || purge.serial < sent.serial ? sent : null;
    }

    public void put(long destination, KeyDigest key, long windowMs, long content) {
        forget(destination, key);
        long nowMs = clock.wallMs();
        long expiryMs = nowMs + windowMs;
        rows.put(
                Table.SENT_KEY.key(destination, key.high(), key.low()),
                new RowWriter()
                        .number(nowMs)
                        .number(expiryMs)
                        .number(rows.nextId())
                        .number(content));
        rows.put(expiryKey(expiryMs, destination, key), new RowWriter());
    }

    public boolean hasAny(long destination) {
        return !rows.first(Table.SENT_KEY.key(destination), 1).isEmpty();
    }

    public void forget(long destination, KeyDigest key) {
        Sent earlier = read(destination, key);
        if (earlier != null) {
            rows.delete(expiryKey(earlier.expiryMs, destination, key));
            rows.delete(Table.SENT_KEY.key(destination, key.high(), key.low()));
        }
    }

    /** Voids all keys of a destination with one row, which outlasts them. */
    public void forgetAll(long destination) {
        put(
                destination,
                PURGE,
                TimeUnit.SECONDS.toMillis(Deduplication.WINDOW_SECONDS_MAX),
                UNKNOWN_CONTENT);
    }

    /** Deletes a bounded number of expired keys, and returns whether more may have expired. */
    public boolean sweep() {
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

    private @Nullable Sent read(long destination, KeyDigest key) {
        Row row = rows.get(Table.SENT_KEY.key(destination, key.high(), key.low()));
        return row == null
                ? null
                : new Sent(
                        row.number(),
                        row.number(),
                        row.hasMore() ? row.number() : 0,
                        row.hasMore() ? row.number() : UNKNOWN_CONTENT);
    }

    private static byte[] expiryKey(long expiryMs, long destination, KeyDigest key) {
        return Table.SENT_KEY_EXPIRY.key(expiryMs, destination, key.high(), key.low());
    }
}
