package io.waystation.system.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.util.List;

/** Checks the licenses of what the packages contain, and the check that guards them. */
@Tag("full")
@Tag("packages")
final class LicensesTest {
    @BeforeAll
    static void buildPackages() throws Exception {
        SignedPackages.build();
    }

    @Test
    void theNoticesHaveTheTextsThatTheJarsLack() throws Exception {
        String notices =
                Files.readString(SignedPackages.TREE.resolve("docs/THIRD-PARTY-NOTICES.txt"));
        for (String text :
                List.of(
                        "The OpenLDAP Public License",
                        "Symas Corp.\n    Text: standard/OLDAP-2.8",
                        "2008 Google Inc.\n    Text: standard/BSD-3-Clause",
                        "======== standard/BSD-3-Clause\n",
                        "Mozilla Public License Version 2.0",
                        "\nreact-dom ")) {
            assertTrue(notices.contains(text), text);
        }
    }

    @Test
    void theConsoleDefinesNoCommercialComponent() throws Exception {
        assertEquals(
                "`vaadin-button`",
                Shell.HOST.run(
                        """
                        unzip -p "$1"/bundles/*/waystation-webapp-*.jar 'META-INF/VAADIN/*.js' |
                          grep -aoE '`vaadin-(button|board|chart|crud|dashboard|grid-pro|map|rich-text-editor|spreadsheet)`' |
                          sort -u
                        """,
                        SignedPackages.TREE));
    }

    @ParameterizedTest
    @CsvSource({
        "maven/a/b, '', has no license",
        "npm/%40vaadin/crud, '', has no license",
        "maven/a/b, AGPL-3.0-only, has a license that is not allowed",
        "maven/a/b, Apache-2.0 AND SSPL-1.0, has a license that is not allowed",
        "maven/a/b, (MIT OR Apache-2.0 OR MIT-0) AND SSPL-1.0, has a license that is not allowed",
        "maven/a/b, MIT, has no copyright notice"
    })
    void theCheckRejects(String library, String license, String problem) throws Exception {
        String output =
                Shell.HOST.run(
                        """
                        cd installer/src/package
                        jq -n --arg purl "pkg:$1@1" --arg expression "$2" \\
                          '{components: [{$purl, licenses: [{$expression} | select(.expression != "")]}]}' |
                          jq -f licenses.jq --slurpfile policy licenses.json --arg with_text '' || echo exit $?
                        """,
                        library,
                        license);
        assertTrue(output.contains(library + "@1 " + problem) && output.endsWith("exit 1"), output);
    }
}
