package io.waystation.controller.node;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.cluster.FormatVersion;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

final class VoterDirectoryTest {
    @Test
    void recognizesANewerFormatByItsTypeNotItsWording(@TempDir Path path) {
        VoterDirectory directory = new VoterDirectory(path);
        RuntimeException newer =
                assertThrows(RuntimeException.class, () -> FormatVersion.check("A record", 2, 1));
        assertFalse(directory.isDamage(new IllegalStateException("stopped", newer)));
        assertTrue(directory.isDamage(new IllegalStateException("bad key 'by a newer release'")));
    }
}
