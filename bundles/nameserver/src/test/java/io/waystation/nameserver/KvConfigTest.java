package io.waystation.nameserver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.spi.WaystationException;
import io.waystation.wire.WireException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

final class KvConfigTest {
    @TempDir Path directory;

    @Test
    void keepsEntriesAcrossARestart() {
        Path file = directory.resolve("kv");
        KvConfig config = new KvConfig(file);
        config.put("a b", "k=%", "订单\n+");
        config.put("a b", "deleted", "v");
        config.delete("a b", "deleted");
        assertEquals(Map.of("k=%", "订单\n+"), new KvConfig(file).entries("a b"));
    }

    @Test
    void readsVersion1AndRejectsOtherContent() throws IOException {
        Path file =
                Files.writeString(directory.resolve("kv"), "waystation-kv 1\nn T broker-a%3A8\n");
        assertEquals("broker-a:8", new KvConfig(file).get("n", "T"));
        for (String text :
                List.of(
                        "",
                        "waystation-kv 2\n",
                        "waystation-kv 1\nn T\n",
                        "waystation-kv 1\nn T %")) {
            Files.writeString(file, text);
            assertThrows(WaystationException.class, () -> new KvConfig(file));
        }
    }

    @Test
    void discardsAChangeThatCannotBeStored() {
        KvConfig config = new KvConfig(directory.resolve("missing/kv"));
        assertThrows(WireException.class, () -> config.put("n", "k", "v"));
        assertNull(config.get("n", "k"));
    }
}
