package io.waystation.broker.group.state;

import io.waystation.broker.group.lineage.LineageState;
import io.waystation.internal.store.GroupStore;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * A digest of a replica's state, including topics, consumer groups, offsets, locks and pending
 * messages. Replicas that have applied the same log have equal digests.
 *
 * @param position the end of the applied log
 * @param sha256 the hexadecimal SHA-256 of all keys and values
 */
public record StateDigest(long position, String sha256) {

    /**
     * Computes the digest of a store's entire state. Returns null if the state changed during the
     * scan.
     */
    static @Nullable StateDigest of(GroupStore store) {
        long index = store.appliedIndex();
        long position = store.appliedPosition();
        MessageDigest digest = newSha256();
        byte[] all = new byte[0];
        store.state()
                .scan(
                        all,
                        all,
                        (key, value) -> {
                            // Skip the lineage, because it contains a checksum that a damaged
                            // replica may be unable to compute.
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

    /**
     * Adds bytes to the digest with a length prefix, so that different keys and values cannot
     * produce the same input.
     */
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
