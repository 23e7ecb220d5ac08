package io.waystation.transport;

import io.waystation.spi.alarm.ReplicaAlarm;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The cluster secret that a container gets from its environment. A rotation cannot change it, and
 * it is all that a node with a new volume has. Thread-safe.
 */
record ProvidedSecret(Map<String, String> environment) {
    private static final String VARIABLE = "WAYSTATION_CLUSTER_SECRET";
    private static final String FILE_VARIABLE = VARIABLE + "_FILE";

    /** Returns an alarm while the value is one that a rotation has replaced. Reads the disk. */
    List<ReplicaAlarm> alarms(SecretState state) {
        if (state.retired().isEmpty() || !state.retired().contains(SecretState.hash(value()))) {
            return List.of();
        }
        return List.of(
                new ReplicaAlarm(
                        "CLUSTER_SECRET_OUTDATED",
                        "",
                        0,
                        "%s has a cluster secret that was rotated, so this node could not rejoin with a new volume."
                                .formatted(file().isEmpty() ? VARIABLE : file())));
    }

    private String value() {
        try {
            return (file().isEmpty()
                            ? environment.getOrDefault(VARIABLE, "")
                            : Files.readString(Path.of(file())))
                    .strip();
        } catch (IOException unreadable) {
            // The next start reports that.
            return "";
        }
    }

    private String file() {
        return environment.getOrDefault(FILE_VARIABLE, "");
    }
}
