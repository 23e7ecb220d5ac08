package io.waystation.internal.secret;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.CompletableFuture;

/** Tests a node that has created a new key while an operator puts the lost key file back. */
final class KeyRingTest {
    @TempDir private Path home;
    @TempDir private Path elsewhere;

    private Path file;
    private Path copy;
    private KeyRing ring;
    private SecretsKey lost;
    private SecretsKey created;

    @BeforeEach
    void loseKeyFile() {
        file = home.resolve(KeyRing.FILE);
        copy = elsewhere.resolve(KeyRing.FILE);
        lost = new KeyRing(elsewhere.resolve("data")).current();
        ring = new KeyRing(home.resolve("data"));
        created = ring.current();
    }

    @Test
    void mergesACompleteCopyAndLeavesNoOtherFile() throws IOException {
        Files.write(file, Files.readAllBytes(copy));

        assertBothKeysAreStored();
        assertArrayEquals(new String[] {KeyRing.FILE}, home.toFile().list());
    }

    @Test
    void keepsACopyThatIsStillBeingWritten() throws IOException {
        try (OutputStream out = Files.newOutputStream(file)) {
            ring.reload();
            Files.copy(copy, out);
        }

        assertBothKeysAreStored();
    }

    @Test
    void keepsAFileThatArrivesWhileTheNodeWritesItsOwn() throws IOException {
        Files.delete(file);
        CompletableFuture<Void> rewrite = CompletableFuture.runAsync(ring::reload);
        while (home.toFile().list().length == 0 && !rewrite.isDone()) {
            Thread.onSpinWait();
        }
        Files.move(copy, file, StandardCopyOption.ATOMIC_MOVE);
        rewrite.join();

        assertBothKeysAreStored();
    }

    private void assertBothKeysAreStored() throws IOException {
        ring.reload();
        String stored = Files.readString(file);
        assertTrue(stored.contains(lost.export()), "the operator's key");
        assertTrue(stored.contains(created.export()), "the node's key");
        assertEquals("", ring.problem().toString());
    }
}
