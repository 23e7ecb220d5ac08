package io.waystation.launcher.home;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

class HomeTest {
    @Test
    void aNewHomeGetsTheDefaultsButNotTheStateOfANodeInTheInstallation(@TempDir Path directory)
            throws IOException {
        Installation installation = new Installation(directory.resolve("installation"));
        Files.createDirectories(installation.etc());
        for (String file :
                List.of(
                        "logback.xml",
                        "cluster.membership",
                        "access-control.enabled",
                        "site-configuration")) {
            Files.createFile(installation.etc().resolve(file));
        }
        Home home = new Home(directory.resolve("home"));

        home.create(installation);

        try (Stream<Path> files = Files.list(home.etc())) {
            assertEquals(List.of(home.etc().resolve("logback.xml")), files.toList());
        }
    }
}
