package io.waystation.system.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;

/** An installation directory that is upgraded like that of a package. */
public final class PackagedTree {
    private PackagedTree() {}

    /**
     * Installs a version as a package manager does. Replaces every file in the installation
     * directory, and then runs the {@code publish-release} script, so that nodes use the new
     * version at their next start.
     */
    public static void install(Path source, Path tree, String version) throws Exception {
        String script =
                "rm -rf \"$2\"; cp -a \"$1\" \"$2\"; echo $3 > \"$2/VERSION\"; \"$0\" \"$2\"";
        Path publish = Locations.root().resolve("installer/src/package/linux/publish-release");
        assertEquals(
                0,
                new ProcessBuilder(
                                "sh",
                                "-ec",
                                script,
                                publish.toString(),
                                source.toString(),
                                tree.toString(),
                                version)
                        .start()
                        .waitFor());
    }
}
