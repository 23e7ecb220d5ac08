package io.waystation.broker.group.format;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.spi.GroupName;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;

final class ReadersFormatTest {
    private static final String ENTRY =
            "0002 6732 00000007 01 0001 54 0001 61 00 0001 54 0001 62".replace(" ", "");

    @Test
    void readsAndWritesTheEntryOfLevelSix() {
        ReadersEntry entry =
                new ReadersEntry(
                        new GroupName("g2"),
                        7,
                        List.of(new Subscription("T", "a")),
                        List.of(new Subscription("T", "b")));
        ByteBuffer encoded = ByteBuffer.allocate(entry.length());
        entry.encode(encoded);

        assertEquals(ENTRY, HexFormat.of().formatHex(encoded.array()));
        assertEquals(entry, ReadersEntry.decode(ByteBuffer.wrap(HexFormat.of().parseHex(ENTRY))));
    }
}
