package io.waystation.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Tests the alarm for a container whose variable has a rotated secret. */
final class ProvidedSecretTest {
    private static final SecretState ROTATED = SecretState.of("first").startingWith("second");

    @Test
    void theAlarmLastsUntilTheMountedFileChanges(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("secret"), "first\n");
        ProvidedSecret secret =
                new ProvidedSecret(Map.of("WAYSTATION_CLUSTER_SECRET_FILE", file.toString()));
        assertEquals(List.of(), secret.alarms(SecretState.of("first")));
        assertEquals("CLUSTER_SECRET_OUTDATED", secret.alarms(ROTATED).getFirst().kind());
        Files.writeString(file, "second\n");
        assertEquals(List.of(), secret.alarms(ROTATED));
    }

    @Test
    void onlyANodeWithTheVariableRaisesIt() {
        assertEquals(
                1,
                new ProvidedSecret(Map.of("WAYSTATION_CLUSTER_SECRET", "first"))
                        .alarms(ROTATED)
                        .size());
        assertEquals(List.of(), new ProvidedSecret(Map.of()).alarms(ROTATED));
    }
}
