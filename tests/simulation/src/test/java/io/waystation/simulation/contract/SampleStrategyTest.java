package io.waystation.simulation.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.example.waystation.hold.HoldStrategy;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.LogBounds;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Tests the sample strategy in {@code plugins/sample-strategy}. */
class SampleStrategyTest extends StandaloneReplicaContract {
    private final Path holdFile;

    SampleStrategyTest(@TempDir Path directory) {
        super(new HoldStrategy(directory.resolve("hold")));
        holdFile = directory.resolve("hold");
    }

    @Test
    void refusesProposalsWhileHoldFileExists() throws IOException {
        replica.start();
        Files.createFile(holdFile);
        LogBounds before = replica.log.bounds();

        WaystationException refusal =
                assertThrows(WaystationException.class, () -> replica.propose());
        assertEquals(Category.RETRY, refusal.category());
        assertTrue(String.valueOf(refusal.getMessage()).contains(holdFile.toString()));
        assertEquals(before, replica.log.bounds());

        Files.delete(holdFile);
        replica.propose();
        assertEquals(before.lastIndex() + 1, replica.committedIndex);
    }

    @Test
    void becomesMasterWhileHoldFileExists() throws IOException {
        Files.createFile(holdFile);
        replica.start();
        assertEquals("master", replica.events.getLast());
    }
}
