package io.waystation.broker.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.waystation.internal.mastership.ReplicaIdentity;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Tests how a replica's identity is preserved across restarts. */
class ReplicaDirectoryTest {
    private final Path directory;

    ReplicaDirectoryTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void keepsIdentityAcrossRestart() {
        ReplicaIdentity first = new ReplicaDirectory(directory, true).identity();
        ReplicaIdentity second = new ReplicaDirectory(directory, true).identity();
        assertEquals(first, second);
    }

    @Test
    void getsNewIdInEmptyDirectory() throws IOException {
        ReplicaIdentity first = new ReplicaDirectory(directory, true).identity();
        Files.delete(directory.resolve("replica-id"));
        ReplicaIdentity second = new ReplicaDirectory(directory, true).identity();
        assertNotEquals(first.replicaId(), second.replicaId());
        assertEquals(first.diskId(), second.diskId());
    }

    @Test
    void remembersACleanStopUntilTheNextStart() {
        ReplicaDirectory first = new ReplicaDirectory(directory, false);
        assertEquals(false, first.identity().stoppedCleanly());
        first.stoppedCleanly();
        assertEquals(true, new ReplicaDirectory(directory, false).identity().stoppedCleanly());
        assertEquals(false, new ReplicaDirectory(directory, false).identity().stoppedCleanly());
    }
}
