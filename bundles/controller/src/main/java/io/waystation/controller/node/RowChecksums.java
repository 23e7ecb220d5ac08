package io.waystation.controller.node;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * The checksum of each row of a database, and one checksum over all of them, which also reveals a
 * missing row. Not thread-safe.
 */
final class RowChecksums {
    private final Map<String, Long> byRow = new TreeMap<>();

    void put(String row, byte[] content) {
        CRC32C checksum = new CRC32C();
        checksum.update(content);
        byRow.put(row, checksum.getValue());
    }

    void remove(String row) {
        byRow.remove(row);
    }

    void clear() {
        byRow.clear();
    }

    /**
     * Returns one checksum that covers both the rows and the Raft log index at which they are
     * valid.
     */
    long total(long index) {
        return checksum(index, byRow);
    }

    /** Returns an unsigned 32-bit checksum of a number and a sorted map. */
    static long checksum(long first, Map<?, Long> rows) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes(first));
        rows.forEach((name, value) -> {
            checksum.update(name.toString().getBytes(StandardCharsets.UTF_8));
            checksum.update(bytes(value));
        });
        return checksum.getValue();
    }

    private static byte[] bytes(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }
}
