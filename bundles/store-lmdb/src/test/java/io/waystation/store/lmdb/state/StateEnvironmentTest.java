package io.waystation.store.lmdb.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.waystation.store.lmdb.env.ReadView;
import io.waystation.store.lmdb.env.StoreHealth;
import io.waystation.store.lmdb.segment.StoredEnd;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Tests that reopening never maps an environment twice, which LMDB forbids within one process. */
final class StateEnvironmentTest {
    @Test
    void reopeningWaitsUntilTheOldEnvironmentIsClosed(@TempDir Path directory) throws Exception {
        Path stateDirectory = directory.resolve("state");
        StateEnvironment state =
                StateEnvironment.open(stateDirectory, 1 << 20, StoreHealth.ofCopy());
        Thread reopening = new Thread(state::reopen);
        try (ReadView _ = state.read()) {
            reopening.start();
            while (reopening.isAlive() && reopening.getState() != Thread.State.TIMED_WAITING) {
                Thread.onSpinWait();
            }
            assertEquals(1, mappings(stateDirectory));
        }
        reopening.join();
        state.writeMeta(new StateMeta(new StoredEnd(1, 2, 3), 0, false));
        assertNotEquals(StateMeta.EMPTY, state.meta());
        assertEquals(1, mappings(stateDirectory));
        state.close();
        assertEquals(0, mappings(stateDirectory));
    }

    private static long mappings(Path stateDirectory) throws IOException {
        String file = stateDirectory.toRealPath().resolve("data.mdb").toString();
        return Files.readAllLines(Path.of("/proc/self/maps")).stream()
                .filter(line -> line.endsWith(file))
                .count();
    }
}
