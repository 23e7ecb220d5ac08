package io.waystation.launcher.cli.lifecycle.setup;

import static io.waystation.launcher.cli.lifecycle.setup.InitialValues.FAILURE_DETECTION;
import static io.waystation.launcher.cli.lifecycle.setup.InitialValues.TRUSTED_PROXIES;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.launcher.home.Home;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Tests successive starts of a container whose cluster refuses every trusted proxy. */
final class ChangedValuesTest {
    private static final Map<String, String> INSTALLED = Map.of(FAILURE_DETECTION, "2000");
    private static final Map<String, String> PARTLY_INVALID =
            Map.of(FAILURE_DETECTION, "5000", TRUSTED_PROXIES, "invalid");

    private final List<Map<String, String>> configured = new ArrayList<>();

    @Test
    void aChangeIsAppliedOnce(@TempDir Path root) throws IOException {
        Map<String, String> changed = Map.of(FAILURE_DETECTION, "5000");
        start(root, INSTALLED);
        start(root, changed);
        start(root, changed);
        assertEquals(List.of(changed), configured);
    }

    @Test
    void aRollbackUndoesTheAppliedPartOfAFailedChange(@TempDir Path root) throws IOException {
        start(root, INSTALLED);
        assertThrows(IOException.class, () -> start(root, PARTLY_INVALID));
        start(root, INSTALLED);
        assertEquals(List.of(PARTLY_INVALID, INSTALLED), configured);
    }

    @Test
    void theRefusedPartIsTriedAtEachStart(@TempDir Path root) throws IOException {
        start(root, INSTALLED);
        assertThrows(IOException.class, () -> start(root, PARTLY_INVALID));
        assertThrows(IOException.class, () -> start(root, PARTLY_INVALID));
    }

    private void start(Path root, Map<String, String> answers) throws IOException {
        Home home = new Home(root);
        Files.createDirectories(home.data());
        new ChangedValues(home, answers, Duration.ZERO)
                .apply(
                        changes -> configured.add(changes.answers()),
                        _ -> {
                            throw new IOException("refused");
                        });
    }
}
