package io.waystation.controller.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.internal.store.BackupSettings;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Tests the file that names the first voters of a restored cluster. */
final class InitialVotersTest {
    @TempDir Path data;

    @Test
    void aDamagedFileStopsTheNodeOnlyUntilTheControllerExists() throws IOException {
        InitialVoters voters = new InitialVoters(data);
        Path file = Files.writeString(data.resolve("initial-voters"), "1 n2\n1 n2\n");
        assertEquals(Optional.of(List.of(new NodeId("n2"))), voters.read());

        Files.writeString(file, "1 n3\n1 n2\n");
        assertEquals(Optional.empty(), voters.read());
        Files.createFile(data.resolve(BackupSettings.PENDING));
        assertThrows(WaystationException.class, voters::read);
    }
}
