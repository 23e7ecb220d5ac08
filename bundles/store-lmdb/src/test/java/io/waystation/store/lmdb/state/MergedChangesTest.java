package io.waystation.store.lmdb.state;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

final class MergedChangesTest {
    private static final byte[] ALPHABET = {0, 1, (byte) 0x80, (byte) 0xFF};

    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void yieldsTheNewestChangeOfEachKeyInUnsignedOrderAsOfTheSnapshot() {
        List<MemTable> tables = List.of(new MemTable(), new MemTable(), new MemTable());
        NavigableMap<byte[], byte[]> expected = new TreeMap<>(Arrays::compareUnsigned);
        for (int i = 0; i < 3_000; i++) {
            byte[] key = randomKey();
            byte[] value = random.nextBoolean() ? null : new byte[] {(byte) i};
            tables.get(i / 1_000).put(key, value, false);
            expected.put(key, value);
        }
        byte[] start = {1, 1};

        MergedChanges changes = new MergedChanges(tables, new byte[] {1}, start, Integer.MAX_VALUE);
        for (int i = 0; i < 1_000; i++) {
            tables.getLast().put(randomKey(), new byte[0], false);
        }

        expected.subMap(start, new byte[] {2})
                .forEach((key, value) -> {
                    Map.Entry<byte[], MemTable.Change> change = changes.next();
                    assertArrayEquals(key, change.getKey());
                    assertArrayEquals(value, change.getValue().value());
                });
        assertNull(changes.next());
    }

    /** Returns a key that is mostly ones, so that keys repeat and share long prefixes. */
    private byte[] randomKey() {
        byte[] key = new byte[random.nextInt(1, 20)];
        Arrays.fill(key, (byte) 1);
        key[random.nextInt(key.length)] = ALPHABET[random.nextInt(ALPHABET.length)];
        key[random.nextInt(key.length)] = ALPHABET[random.nextInt(ALPHABET.length)];
        return key;
    }
}
