package io.waystation.store.lmdb.env;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/**
 * Tests that a normal start checks a limited number of pages, and that a start after a crash checks
 * all pages.
 */
final class StoreHealthTest {
    private static final long LARGE = 1_000_000;

    @Test
    void largeFilesAreCheckedOnlyAfterAnUncleanStop(@TempDir Path directory) {
        StoreHealth aborted = StoreHealth.open(directory);
        assertFalse(aborted.isSuspect());
        assertFalse(aborted.takeRoutinePages(LARGE));
        assertTrue(aborted.takeRoutinePages(3000));
        assertFalse(aborted.takeRoutinePages(3000));

        StoreHealth restarted = StoreHealth.open(directory);
        assertTrue(restarted.isSuspect());
        restarted.close();

        assertFalse(StoreHealth.open(directory).isSuspect());
    }
}
