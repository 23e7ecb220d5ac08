package io.waystation.store.lmdb.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Set;
import java.util.function.IntConsumer;

/** Computes SHA-256 hashes of strings and files, optionally while copying a file. */
final class HashedCopy {
    private static final int BUFFER_BYTES = 1 << 20;

    /**
     * The number of bytes after which a copy is fsynced. One large fsync would delay the journal's
     * fsyncs on the same disk.
     */
    private static final int UNSYNCED_BYTES_MAX = 8 << 20;

    private HashedCopy() {}

    static String sha256(String text) {
        return hex(digest(), text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Returns the SHA-256 hash of a file.
     *
     * @param progress receives the length of each chunk that is read
     */
    static String sha256(Path file, IntConsumer progress) throws IOException {
        MessageDigest digest = digest();
        try (InputStream in = Files.newInputStream(file)) {
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                digest.update(buffer, 0, count);
                progress.accept(count);
            }
        }
        return hex(digest, new byte[0]);
    }

    /**
     * Copies a file to a new file and fsyncs the copy.
     *
     * @param progress receives the length of each chunk that is copied
     * @return the SHA-256 hash of the written data
     */
    static String copy(Path from, Path to, IntConsumer progress, FileAttribute<?>... attributes)
            throws IOException {
        MessageDigest digest = digest();
        try (InputStream in = Files.newInputStream(from);
                FileChannel out =
                        FileChannel.open(
                                to,
                                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                                attributes)) {
            long synced = 0;
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                digest.update(buffer, 0, count);
                ByteBuffer bytes = ByteBuffer.wrap(buffer, 0, count);
                while (bytes.hasRemaining()) {
                    out.write(bytes);
                }
                if (out.position() - synced >= UNSYNCED_BYTES_MAX) {
                    out.force(false);
                    synced = out.position();
                }
                progress.accept(count);
            }
            out.force(true);
        }
        return hex(digest, new byte[0]);
    }

    private static String hex(MessageDigest digest, byte[] rest) {
        return HexFormat.of().formatHex(digest.digest(rest));
    }

    private static MessageDigest digest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is unavailable", e);
        }
    }
}
