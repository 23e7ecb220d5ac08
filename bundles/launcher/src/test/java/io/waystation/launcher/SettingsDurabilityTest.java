package io.waystation.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.launcher.config.SettingsEditor;
import io.waystation.launcher.home.Home;

import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Tests that the settings editor writes its files durably, by recording its fsync calls with Java
 * Flight Recorder.
 */
final class SettingsDurabilityTest {
    @Test
    void fsyncsTheFallbackThenTheSettingsAndTheirDirectory(@TempDir Path directory)
            throws IOException {
        Home home = new Home(directory);
        Files.createDirectories(directory.resolve("etc"));
        Files.writeString(home.settings(), "node.zone = east\n");
        Path events = directory.resolve("events.jfr");

        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            Map<String, String> after =
                    new SettingsEditor(home, Map.of()).apply(Map.of("node.zone", "west"));
            assertEquals("west", after.get("node.zone"));
            recording.dump(events);
        }

        assertEquals(
                List.of(
                        "etc/waystation.properties.before.new",
                        "etc",
                        "etc/waystation.properties.new",
                        "etc"),
                RecordingFile.readAllEvents(events).stream()
                        .sorted(Comparator.comparing(RecordedEvent::getStartTime))
                        .map(event -> Path.of(event.getString("path")))
                        .filter(path -> path.startsWith(directory.resolve("etc")))
                        .map(path -> directory.relativize(path).toString())
                        .toList());
    }
}
