package io.waystation.internal.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

final class DurableFilesTest {
    @Test
    void aFailedWriteKeepsTheOldContentAndLeavesNothingBehind(@TempDir Path directory)
            throws IOException {
        Path file = directory.resolve("file");
        DurableFiles.replace(file, "old");
        DurableFiles.Content failing =
                channel -> {
                    channel.write(ByteBuffer.allocate(2));
                    throw new IOException("No space left on device");
                };
        assertThrows(IOException.class, () -> DurableFiles.replace(file, failing));
        assertEquals("old", Files.readString(file));
        assertFalse(Files.exists(DurableFiles.temporary(file)));
    }

    @Test
    void inheritsNothingFromATemporaryFileLeftByACrash(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("file");
        Files.writeString(DurableFiles.temporary(file), "a longer text that everyone can read");
        var ownerOnly = PosixFilePermissions.fromString("rw-------");
        DurableFiles.replace(file, "secret", PosixFilePermissions.asFileAttribute(ownerOnly));
        assertEquals("secret", Files.readString(file));
        assertEquals(ownerOnly, Files.getPosixFilePermissions(file));
    }

    @Test
    void moveIfAbsentNeverReplacesTheTarget(@TempDir Path directory) throws IOException {
        Path source = Files.writeString(directory.resolve("source"), "first");
        Path target = directory.resolve("target");
        DurableFiles.moveIfAbsent(source, target);
        assertFalse(Files.exists(source));

        Files.writeString(source, "second");
        assertThrows(
                FileAlreadyExistsException.class, () -> DurableFiles.moveIfAbsent(source, target));
        assertEquals("first", Files.readString(target));
        assertEquals("second", Files.readString(source));
    }
}
