package io.waystation.broker.group;

import io.waystation.broker.group.lineage.LineageState;
import io.waystation.spi.store.GroupStore;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * What a replica's state amounts to: topics, groups, offsets, locks, and all that waits. Replicas
 * that have applied the same log have the same.
 *
 * @param position end of what was applied
 * @param sha256 over all keys and values, in hexadecimal
 */
public record StateDigest(long position, String sha256) {

    /** Reads all of the state; null when it has changed meanwhile. */
    static @Nullable StateDigest of(GroupStore store) {
        long index = store.appliedIndex();
        long position = store.status().appliedPosition();
        MessageDigest digest = newSha256();
        byte[] all = new byte[0];
        store.state()
                .scan(
                        all,
                        all,
                        (key, value) -> {
                            // The lineage has a checksum that a damaged replica may not know.
                            if (!LineageState.isKey(key)) {
                                add(digest, key);
                                add(digest, value);
                            }
                            return true;
                        });
        return store.appliedIndex() == index
                ? new StateDigest(position, HexFormat.of().formatHex(digest.digest()))
                : null;
    }

    /** With its length, so that no other keys and values give the same bytes. */
    private static void add(MessageDigest digest, byte[] bytes) {
        digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(bytes.length).flip());
        digest.update(bytes);
    }

    private static MessageDigest newSha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java has SHA-256", e);
        }
    }
}
