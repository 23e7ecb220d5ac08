package io.waystation.system.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.server.Locations;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;

/** Checks the packaging scripts and the installation guide without building a package. */
class PackageSourcesTest {
    @Test
    void theScriptsParse() throws Exception {
        assertEquals(
                "",
                Shell.HOST.run(
                        """
                        cd installer
                        for script in package.sh src/package/*.sh; do test -x $script; bash -n $script; done
                        for script in $(grep -rl '^#!/bin/sh' src/package); do sh -n $script; done
                        """));
    }

    @Test
    void anInvalidVersionIsRejectedBeforeTheBuild() throws Exception {
        String output = Shell.HOST.run("installer/package.sh --version 'v 1' || echo exit $?");
        assertTrue(output.matches("package.sh: invalid version 'v 1'.*\nexit 2"), output);
    }

    @Test
    void warnsOfAJdkWithTheBase64Bug(@TempDir Path directory) throws Exception {
        // The copy has no built tree beside it, so it ends after the checks of the JDK.
        String warned =
                Shell.HOST.run(
                        """
                        mkdir "$1/bin" "$1/installer"
                        cp installer/package.sh "$1/installer"
                        cd "$1"
                        for tool in jlink jq unzip zip; do install /dev/null bin/$tool; done
                        for version in $2; do
                          printf '%s\\n' "JAVA_RUNTIME_VERSION=\\"$version+9-LTS\\"" \\
                            "JAVA_VERSION=\\"${version%-*}\\"" 'OS_ARCH="x86_64"' 'OS_NAME="Linux"' > release
                          JAVA_HOME=$1 PATH=$1/bin:$PATH installer/package.sh --no-build --version 1 tar 2> log || true
                          grep -q 'is missing; run without --no-build' log
                          sed -n 's/.*warning: .* contain JDK \\([^,]*\\),.*/\\1/p' log
                        done | xargs
                        """,
                        directory, "25 25.0.3 25.0.5 25.0.5.1 25.0.6-ea 25.0.6 25.0.10");

        assertEquals("25 25.0.3 25.0.5 25.0.6-ea", warned);
    }

    @Test
    void theLongTestsRunEveryBlockOfTheGuide() throws Exception {
        Path tests =
                Locations.root()
                        .resolve("tests/system/src/test/java/io/waystation/system/packaging");
        String test =
                Files.readString(tests.resolve("PackagesTest.java"))
                        + Files.readString(tests.resolve("LaterNodeTest.java"));
        assertFalse(InstallGuide.blocks().isEmpty());
        InstallGuide.blocks()
                .keySet()
                .forEach(name -> assertTrue(test.contains("block(\"" + name + "\")"), name));
    }
}
