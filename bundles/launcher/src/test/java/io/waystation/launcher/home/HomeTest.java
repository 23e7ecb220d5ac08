package io.waystation.launcher.home;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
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
                        "tls.enforced",
                        "site-configuration")) {
            Files.createFile(installation.etc().resolve(file));
        }
        Home home = new Home(directory.resolve("home"));

        home.create(installation);

        try (Stream<Path> files = Files.list(home.etc())) {
            assertEquals(List.of(home.etc().resolve("logback.xml")), files.toList());
        }
    }

    @Test
    void aNewDataDirectoryIsForItsOwnerOnly(@TempDir Path directory) throws IOException {
        assertEquals("rwx------", modeAfterCreation(new Home(directory.resolve("home"))));
    }

    @Test
    void aNewVolumeIsRestricted(@TempDir Path directory) throws IOException {
        assertEquals(
                "rwx------", modeAfterCreation(prepared(directory, "rwxr-xr-x", "lost+found")));
    }

    @Test
    void aUsedDataDirectoryKeepsItsMode(@TempDir Path directory) throws IOException {
        assertEquals("rwxr-xr-x", modeAfterCreation(prepared(directory, "rwxr-xr-x", "groups")));
    }

    @Test
    void aVolumeThatIsSharedWithAGroupKeepsItsMode(@TempDir Path directory) throws IOException {
        assertEquals(
                "rwxrwx---", modeAfterCreation(prepared(directory, "rwxrwx---", "lost+found")));
    }

    private static Home prepared(Path root, String mode, String content) throws IOException {
        Home home = new Home(root);
        Files.createDirectories(home.data().resolve(content));
        Files.setPosixFilePermissions(home.data(), PosixFilePermissions.fromString(mode));
        return home;
    }

    private static String modeAfterCreation(Home home) throws IOException {
        home.create(new Installation(home.root()));
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(home.data()));
    }
}
