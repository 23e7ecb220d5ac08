package io.waystation.system.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.server.Locations;

import org.junit.jupiter.api.Test;

import java.nio.file.Files;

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
    void thePackageTestRunsEveryBlockOfTheGuide() throws Exception {
        String test =
                Files.readString(
                        Locations.root()
                                .resolve(
                                        "tests/system/src/test/java/io/waystation/system/packaging/PackagesTest.java"));
        assertFalse(InstallGuide.blocks().isEmpty());
        InstallGuide.blocks()
                .keySet()
                .forEach(name -> assertTrue(test.contains("block(\"" + name + "\")"), name));
    }
}
