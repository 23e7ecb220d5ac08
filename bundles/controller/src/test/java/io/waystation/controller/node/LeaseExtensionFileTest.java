package io.waystation.controller.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;

/** Tests the format of the stored lease extension, and what a voter assumes without it. */
class LeaseExtensionFileTest {
    @Test
    void keepsItsFormatAndAssumesTheMaximumAfterDamage(@TempDir Path directory) throws IOException {
        LeaseExtensionFile file = new VoterDirectory(directory).leaseExtension();
        assertEquals(0, file.read());

        file.write(1_000_000_000);
        byte[] bytes = Files.readAllBytes(file.path());
        assertEquals("000000003b9aca00ffffffffc46535ff", HexFormat.of().formatHex(bytes));
        assertEquals(1_000_000_000, file.read());

        bytes[4] = 0;
        Files.write(file.path(), bytes);
        assertEquals(9_500_000_000L, file.read());
        Files.write(file.path(), new byte[0]);
        assertEquals(9_500_000_000L, file.read());
    }
}
