package io.waystation.system.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/** Runs the first command of a contributor, without the classes of any earlier build. */
@Tag("full")
@Tag("packages")
final class QuickBuildTest {

    /** Copies the sources as they would be committed. */
    private static final String CLONE =
            """
            set -o pipefail
            git clone --quiet --shared --no-checkout . "$1"
            git ls-files -coz --exclude-standard |
              tar --create --null --ignore-failed-read --files-from - | tar --extract --directory "$1"
            """;

    /** What a build leaves behind when a library is updated later. */
    private static final String FORMER_LIBRARY =
            """
            mkdir -p "$1"/bundles/raft/target/lib
            cp "$2"/lib/jrt-fs.jar "$1"/bundles/raft/target/lib/jraft-core-0.1.jar
            """;

    @Test
    void buildsAWorkingProductFromACleanClone(@TempDir Path clone) throws Exception {
        Shell.HOST.run(CLONE, clone);
        Shell.HOST.run(FORMER_LIBRARY, clone, System.getProperty("java.home"));

        // Its Maven repository has no artifact of this project that could stand in for a module.
        SdkTest.maven(clone, "package -Dquick");

        String version =
                Shell.HOST.run(
                        "JAVA_HOME=$2 \"$1\"/installer/target/waystation/bin/waystation version",
                        clone,
                        System.getProperty("java.home"));
        assertTrue(version.startsWith("waystation "), version);
        assertEquals(
                "", Shell.HOST.run("find \"$1\" -path '*/target/test-classes/*.class'", clone));
        String embedded =
                Shell.HOST.run(
                        "unzip -Z1 \"$1\"/bundles/raft/target/waystation-raft-*.jar"
                                + " 'lib/jraft-core-*'",
                        clone);
        assertEquals(1, embedded.lines().count(), embedded);
    }
}
