package io.waystation.management.state;

import io.waystation.controller.KeyValues;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * Stores accounts, tokens, client users and console settings in one checksummed file that is
 * replaced atomically. The H2 database alone is not sufficient: it has no checksums for values, and
 * a power failure can damage even rows that were fsynced. Not thread-safe.
 *
 * <p>The format is big-endian: version (int8, currently 1), revision (int64), entry count (int32),
 * each key and value in modified UTF-8, and the CRC-32C of all preceding bytes (int32).
 */
record KeyValueFile(Path path) {
    private static final int VERSION = 1;

    /**
     * Returns the content, or empty if there is no file.
     *
     * @throws IOException if the file is unreadable or damaged
     */
    Optional<KeyValues> read() throws IOException {
        if (Files.notExists(path)) {
            return Optional.empty();
        }
        byte[] bytes = Files.readAllBytes(path);
        int length = bytes.length - Integer.BYTES;
        if (length <= 0 || ByteBuffer.wrap(bytes).getInt(length) != checksum(bytes, length)) {
            throw new IOException("the checksum does not match");
        }
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        if (in.readByte() != VERSION) {
            throw new IOException("it was written by a newer release");
        }
        long revision = in.readLong();
        Map<String, String> values = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            values.put(in.readUTF(), in.readUTF());
        }
        return Optional.of(new KeyValues(revision, values, List.of()));
    }

    /** Replaces the file durably. */
    void write(KeyValues content) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeByte(VERSION);
        out.writeLong(content.revision());
        out.writeInt(content.values().size());
        for (Map.Entry<String, String> value : content.values().entrySet()) {
            out.writeUTF(value.getKey());
            out.writeUTF(value.getValue());
        }
        out.writeInt(checksum(bytes.toByteArray(), bytes.size()));
        SecretFile.write(path, bytes.toByteArray());
    }

    private static int checksum(byte[] bytes, int length) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, 0, length);
        return (int) checksum.getValue();
    }
}
