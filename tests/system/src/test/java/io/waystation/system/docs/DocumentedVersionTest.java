package io.waystation.system.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.system.server.Locations;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks the versions in the file names, images and dependencies that readers copy. */
final class DocumentedVersionTest {
    private static final String VERSION = "(\\d+\\.\\d+\\.\\d+)";

    /** Does not match a heading that ends in "(unreleased)", whose artifacts do not exist yet. */
    private static final Pattern RELEASE = Pattern.compile("(?m)^## " + VERSION + "$");

    private static final Pattern ARTIFACT =
            Pattern.compile("waystation[a-z-]*(?:[-_:]|</artifactId>\\s*<version>)" + VERSION);

    @Test
    void theManualNamesTheArtifactsOfTheLatestRelease() throws IOException {
        Path docs = Locations.root().resolve("docs");
        String notes = Files.readString(Locations.root().resolve("CHANGELOG.md"));
        String latest = RELEASE.matcher(notes).results().findFirst().orElseThrow().group(1);

        Map<String, List<Path>> pagesByVersion = new TreeMap<>();
        try (Stream<Path> files = Files.walk(docs)) {
            for (Path page : files.filter(file -> file.toString().endsWith(".md")).toList()) {
                for (MatchResult name :
                        ARTIFACT.matcher(Files.readString(page)).results().toList()) {
                    pagesByVersion
                            .computeIfAbsent(name.group(1), _ -> new ArrayList<>())
                            .add(docs.relativize(page));
                }
            }
        }

        assertEquals(Set.of(latest), pagesByVersion.keySet(), pagesByVersion::toString);
    }
}
