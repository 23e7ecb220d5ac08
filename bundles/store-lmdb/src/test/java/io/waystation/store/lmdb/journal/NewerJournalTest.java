package io.waystation.store.lmdb.journal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.spi.WaystationException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/** Tests that a journal written by a newer release is reported as such and is not modified. */
final class NewerJournalTest {

    private static final int VERSION_AT = 8;

    @Test
    void refusesSingleNewerCopyOfStartRecord(@TempDir Path directory) throws IOException {
        assertRefused(directory, FileNames.START, 72, "newer release");
    }

    @Test
    void refusesNewerFileHeader(@TempDir Path directory) throws IOException {
        assertRefused(directory, FileNames.live(1), 80, "newer release");
    }

    @Test
    void versionFieldWithoutAMatchingChecksumIsDamage(@TempDir Path directory) throws IOException {
        assertRefused(directory, FileNames.live(1), 100, "damaged");
    }

    private static void assertRefused(Path directory, String name, int checksumAt, String expected)
            throws IOException {
        openAndClose(directory);
        Path file = directory.resolve(name);
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        bytes.putInt(VERSION_AT, 2).putInt(checksumAt, FileHeader.crc(bytes, checksumAt));
        Files.write(file, bytes.array());

        String message =
                assertThrows(WaystationException.class, () -> openAndClose(directory)).toString();

        assertTrue(message.contains(expected), message);
        assertArrayEquals(bytes.array(), Files.readAllBytes(file));
    }

    private static void openAndClose(Path directory) {
        Journal.open(directory, new ChannelFiles(), JournalSettings.DEFAULT, Runnable::run).close();
    }
}
